/** Strings as numbers. */

import {
  STRING_ADD_NOT_AN_INTEGER,
  STRING_ADD_OVERFLOW,
  TYPE_STRING,
} from "../../../core/mod.ts";
import {
  needSum,
  NUMBER_TEXT_BYTES_MAX,
} from "../../../framework/long_double.ts";
import type { Call } from "../../../framework/call.ts";
import * as errors from "../../../framework/errors.ts";
import {
  type CommandSpec,
  double,
  integer,
  key,
  keyAt,
} from "../../../framework/spec.ts";
import { KEEP_EXPIRY, notifyStored } from "./_values.ts";

const I64_MIN = -0x8000000000000000n;

const INCREMENT = {
  group: "string",
  complexity: "O(1)",
  flags: ["write", "denyoom", "fast"],
  keys: [keyAt(1, "RW", "access", "update")],
} as const;

/** `INCR` */
export const incr: CommandSpec = {
  name: "incr",
  summary: "Adds 1 to a counter; a missing key counts as 0.",
  since: "1.0.0",
  ...INCREMENT,
  arity: 2,
  arguments: [key("key")],
  handler: (call) => add(call, 1n),
};

/** `DECR` */
export const decr: CommandSpec = {
  name: "decr",
  summary: "Subtracts 1 from a counter; a missing key counts as 0.",
  since: "1.0.0",
  ...INCREMENT,
  arity: 2,
  arguments: [key("key")],
  handler: (call) => add(call, -1n),
};

/** `INCRBY` */
export const incrby: CommandSpec = {
  name: "incrby",
  summary: "Adds an integer to a counter; a missing key counts as 0.",
  since: "1.0.0",
  ...INCREMENT,
  arity: 3,
  arguments: [key("key"), integer("increment")],
  handler: incrbyHandler,
};

/** `DECRBY` */
export const decrby: CommandSpec = {
  name: "decrby",
  summary: "Subtracts an integer from a counter; a missing key counts as 0.",
  since: "1.0.0",
  ...INCREMENT,
  arity: 3,
  arguments: [key("key"), integer("decrement")],
  handler: decrbyHandler,
};

/** `INCRBYFLOAT` */
export const incrbyfloat: CommandSpec = {
  name: "incrbyfloat",
  summary:
    "Adds a floating-point number to a counter; a missing key counts as 0.",
  since: "2.6.0",
  ...INCREMENT,
  arity: 3,
  arguments: [key("key"), double("increment")],
  handler: incrbyfloatHandler,
};

function incrbyHandler(call: Call): void {
  const increment = call.needInteger(2);
  if (increment !== undefined) add(call, increment);
}

function decrbyHandler(call: Call): void {
  const decrement = call.needInteger(2);
  if (decrement === undefined) return;
  if (decrement === I64_MIN) {
    call.reply.error("ERR decrement would overflow");
    return;
  }
  add(call, -decrement);
}

/** The sum stays in the core: INCR and DECR allocate nothing. */
function add(call: Call, increment: bigint): void {
  const { x } = call;
  const entry = call.lookupWrite(1);
  if (entry !== 0 && !call.checkType(entry, TYPE_STRING)) return;
  const result = x.stringAdd(
    call.db,
    x.argPtr(1),
    x.argLength(1),
    entry,
    increment,
  );
  if (result === STRING_ADD_NOT_AN_INTEGER) {
    call.reply.error(errors.NOT_AN_INTEGER);
    return;
  }
  if (result === STRING_ADD_OVERFLOW) {
    call.reply.error(errors.WOULD_OVERFLOW);
    return;
  }
  call.keyspace.need(result);
  notifyStored(call, 1, entry === 0, "incrby");
  x.stringSumReply();
}

function incrbyfloatHandler(call: Call): void {
  const { core, x } = call;
  const entry = call.lookupWrite(1);
  if (entry !== 0 && !call.checkType(entry, TYPE_STRING)) return;
  const length = entry === 0 ? 1 : x.stringLength(entry) >>> 0;
  // The view of a paged string is a copy.
  if (length > NUMBER_TEXT_BYTES_MAX) {
    return call.reply.error(errors.NOT_A_FLOAT);
  }
  const ptr = entry === 0 ? core.putText("0") : x.stringView(entry);
  const text = needSum(call, ptr, length, 2, errors.NOT_A_FLOAT);
  if (text === undefined) return;
  const textPtr = call.keyspace.need(core.putText(text));
  call.keyspace.need(
    x.stringSetDigits(
      call.db,
      x.argPtr(1),
      x.argLength(1),
      textPtr,
      text.length,
      true,
      KEEP_EXPIRY,
    ),
  );
  // Every replica must arrive at the same digits, however it counts.
  if (call.services.effects.isRecording) {
    call.rewrite(["SET", call.effectArg(1), text, "KEEPTTL"]);
  }
  notifyStored(call, 1, entry === 0, "incrbyfloat");
  call.reply.text(text);
}
