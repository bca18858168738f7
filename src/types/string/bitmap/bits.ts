/** Single bits, and looking for them. */

import { BIT_CHANGED, TYPE_STRING } from "../../../core/mod.ts";
import { OutOfMemory } from "../../../keyspace/mod.ts";
import { needRounded } from "../../../framework/integers.ts";
import { type Call, WRONG } from "../../../framework/call.ts";
import * as errors from "../../../framework/errors.ts";
import {
  block,
  type CommandSpec,
  integer,
  key,
  keyAt,
} from "../../../framework/spec.ts";
import { notifyStored } from "../commands/_values.ts";
import { bitRange, INDEX_UNIT, readBitOffset, readIsBits } from "./_offsets.ts";

const BAD_BIT = "ERR bit is not an integer or out of range";

/** No string can be longer, whatever `proto-max-bulk-len` says. */
const STRING_BYTES_MAX = 0xffffffff;

const ADDED_UNITS = ["7.0.0", "Accepts `BYTE` and `BIT`."] as const;

/** `SETBIT` */
export const setbit: CommandSpec = {
  name: "setbit",
  summary: "Writes one bit of a string, and returns the old bit.",
  since: "2.2.0",
  group: "bitmap",
  complexity: "O(1)",
  arity: 4,
  flags: ["write", "denyoom"],
  keys: [keyAt(1, "RW", "access", "update")],
  arguments: [key("key"), integer("offset"), integer("value")],
  handler: setbitHandler,
};

/** `GETBIT` */
export const getbit: CommandSpec = {
  name: "getbit",
  summary: "Reads one bit of a string.",
  since: "2.2.0",
  group: "bitmap",
  complexity: "O(1)",
  arity: 3,
  flags: ["readonly", "fast"],
  keys: [keyAt(1, "RO", "access")],
  arguments: [key("key"), integer("offset")],
  handler: getbitHandler,
};

/** `BITCOUNT` */
export const bitcount: CommandSpec = {
  name: "bitcount",
  summary: "Counts the 1 bits of a string or a range of it.",
  since: "2.6.0",
  group: "bitmap",
  complexity: "O(N) for N bytes examined",
  arity: -2,
  flags: ["readonly"],
  history: [ADDED_UNITS],
  keys: [keyAt(1, "RO", "access")],
  arguments: [
    key("key"),
    block("range", [integer("start"), integer("end"), INDEX_UNIT], {
      optional: true,
    }),
  ],
  handler: bitcountHandler,
};

/** `BITPOS` */
export const bitpos: CommandSpec = {
  name: "bitpos",
  summary: "Locates the first 0 or 1 bit of a string or a range of it.",
  since: "2.8.7",
  group: "bitmap",
  complexity: "O(N) for N bytes examined",
  arity: -3,
  flags: ["readonly"],
  history: [ADDED_UNITS],
  keys: [keyAt(1, "RO", "access")],
  arguments: [
    key("key"),
    integer("bit"),
    block("range", [
      integer("start"),
      block("end-unit-block", [integer("end"), INDEX_UNIT], { optional: true }),
    ], { optional: true }),
  ],
  handler: bitposHandler,
};

function setbitHandler(call: Call): void {
  const { reply, x } = call;
  const offset = readBitOffset(call, 2);
  if (offset === undefined) return;
  const value = call.needIntegerIn(3, 0, 1, BAD_BIT);
  if (value === undefined) return;
  const entry = call.lookupWriteOf(1, TYPE_STRING);
  if (entry === WRONG) return;
  if (offset.byte >= STRING_BYTES_MAX) throw new OutOfMemory();
  const result = x.bitmapSet(
    call.db,
    x.argPtr(1),
    x.argLength(1),
    entry,
    offset.byte,
    offset.bit,
    value,
  );
  if (result < 0) throw new OutOfMemory();
  if ((result & BIT_CHANGED) !== 0) {
    notifyStored(call, 1, entry === 0, "setbit");
  }
  reply.integer(result & 1);
}

function getbitHandler(call: Call): void {
  const { reply, x } = call;
  const offset = readBitOffset(call, 2);
  if (offset === undefined) return;
  const entry = call.lookupReadOf(1, TYPE_STRING);
  if (entry === WRONG) return;
  if (entry === 0 || offset.byte >= x.stringLength(entry) >>> 0) {
    reply.integer(0);
    return;
  }
  const byte = x.stringByte(entry, offset.byte);
  reply.integer(byte >> (7 - offset.bit) & 1);
}

function bitcountHandler(call: Call): void {
  const { argc, reply, x } = call;
  if (argc > 5) return reply.error(errors.SYNTAX);
  // Redis wants an end, too.
  const start = argc > 2 ? needRounded(call, 2) : 0;
  if (start === undefined) return;
  const end = argc > 3 ? needRounded(call, 3) : -1;
  if (end === undefined) return;
  const isBits = argc > 4 ? readIsBits(call, 4) : false;
  if (isBits === undefined) return;
  const entry = call.lookupReadOf(1, TYPE_STRING);
  if (entry === WRONG) return;
  if (entry === 0 || start < 0 && end < 0 && isBackwards(call, start, end)) {
    reply.integer(0);
    return;
  }
  const range = bitRange(start, end, isBits, x.stringLength(entry) >>> 0);
  const isEmpty = range.first > range.last;
  reply.integer(
    isEmpty ? 0 : x.stringCountBits(entry, range.first, range.last),
  );
}

/** Whether BITCOUNT's start is behind its end, even if both were rounded to one number. */
function isBackwards(call: Call, start: number, end: number): boolean {
  if (start !== end || Number.isSafeInteger(start)) return start > end;
  return call.argInteger(2)! > call.argInteger(3)!;
}

function bitposHandler(call: Call): void {
  const { argc, reply, x } = call;
  const bit = needRounded(call, 2);
  if (bit === undefined) return;
  if (bit !== 0 && bit !== 1) {
    reply.error("ERR The bit argument must be 1 or 0.");
    return;
  }
  if (argc > 6) return reply.error(errors.SYNTAX);
  const start = argc > 3 ? needRounded(call, 3) : 0;
  if (start === undefined) return;
  const isBits = argc > 5 ? readIsBits(call, 5) : false;
  if (isBits === undefined) return;
  const end = argc > 4 ? needRounded(call, 4) : -1;
  if (end === undefined) return;
  const entry = call.lookupReadOf(1, TYPE_STRING);
  if (entry === WRONG) return;
  if (entry === 0) return reply.integer(bit === 1 ? -1 : 0);
  const length = x.stringLength(entry) >>> 0;
  const { first, last } = bitRange(start, end, isBits, length);
  if (first > last) {
    reply.integer(-1);
    return;
  }
  const found = x.stringFindBit(entry, first, last, bit);
  // Without an end, zeros follow the string.
  const isOpen = bit === 0 && argc < 5;
  reply.integer(found < 0 && isOpen ? length * 8 : found);
}
