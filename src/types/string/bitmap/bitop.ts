/** Operations on whole bitmaps. */

import { type Call, WRONG } from "../../../framework/call.ts";
import * as errors from "../../../framework/errors.ts";
import {
  type CommandSpec,
  key,
  keyAt,
  keyRange,
  oneOf,
  token,
} from "../../../framework/spec.ts";
import { notifySet } from "../commands/_values.ts";
import { TYPE_STRING } from "../../../core/mod.ts";

/** The operations, by the numbers the core gives them. */
const OPERATIONS = [
  ...["and", "or", "xor", "not", "diff", "diff1", "andor", "one"] as const,
];
const NOT = OPERATIONS.indexOf("not");

/** Those that set the first source against the others. */
const AGAINST_OTHERS = ["diff", "diff1", "andor"];

/** The first of the source keys. */
const FIRST_SOURCE = 3;

/** `BITOP` */
export const bitop: CommandSpec = {
  name: "bitop",
  summary: "Combines strings bit by bit into a destination key.",
  since: "2.6.0",
  group: "bitmap",
  complexity: "O(K*N) for K strings of up to N bytes",
  arity: -4,
  flags: ["write", "denyoom"],
  keys: [keyAt(2, "OW", "update"), keyRange(3, -1, 1, "RO", "access")],
  arguments: [
    oneOf("operation", [
      token("and", "AND"),
      token("or", "OR"),
      token("xor", "XOR"),
      token("not", "NOT"),
      token("diff", "DIFF", { since: "8.2.0" }),
      token("diff1", "DIFF1", { since: "8.2.0" }),
      token("andor", "ANDOR", { since: "8.2.0" }),
      token("one", "ONE", { since: "8.2.0" }),
    ]),
    key("destkey"),
    key("key", { keySpecIndex: 1, multiple: true }),
  ],
  handler: bitopHandler,
};

function bitopHandler(call: Call): void {
  const { keyspace, reply, x } = call;
  const operation = OPERATIONS.findIndex((name) => call.argIs(1, name));
  if (operation < 0) {
    reply.error(errors.SYNTAX);
    return;
  }
  if (operation === NOT && call.argc !== 4) {
    reply.error("ERR BITOP NOT must be called with a single source key.");
    return;
  }
  const name = OPERATIONS[operation];
  if (AGAINST_OTHERS.includes(name) && call.argc < 5) {
    reply.error(
      `ERR BITOP ${name.toUpperCase()} must be called with at least two source keys.`,
    );
    return;
  }
  const sources: number[] = [];
  let length = 0;
  for (let index = FIRST_SOURCE; index < call.argc; index++) {
    const entry = call.lookupReadOf(index, TYPE_STRING);
    if (entry === WRONG) return;
    sources.push(entry);
    if (entry !== 0) length = Math.max(length, x.stringLength(entry) >>> 0);
  }
  if (length === 0) {
    // Redis does not look whether it has expired, either: the event is `del`.
    const old = x.find(call.db, x.argPtr(2), x.argLength(2));
    if (old !== 0) {
      keyspace.need(x.deleteEntry(call.db, old));
      call.notify("generic", "del", 2);
      if (operation > NOT) call.translate();
    }
    reply.integer(0);
    return;
  }
  const old = keyspace.typeOf(call.lookupWrite(2));
  keyspace.need(
    x.bitmapOp(
      call.db,
      x.argPtr(2),
      x.argLength(2),
      operation,
      keyspace.need(putEntries(call, sources)),
      sources.length,
      length,
    ),
  );
  if (operation > NOT) call.translate();
  notifySet(call, 2, old);
  reply.integer(length);
}

/** Puts the entries where the core can read them; 0 when out of memory. */
function putEntries(call: Call, entries: readonly number[]): number {
  const { core } = call;
  const ptr = core.scratch(entries.length * 4);
  if (ptr === 0) return 0;
  for (let i = 0; i < entries.length; i++) {
    core.i32[(ptr >>> 2) + i] = entries[i];
  }
  return ptr;
}
