/** Unions, intersections and differences. */

import { OutOfMemory } from "../../../keyspace/mod.ts";
import { boundedWork } from "../../../framework/bounded_work.ts";
import type { Call } from "../../../framework/call.ts";
import {
  type CommandSpec,
  key,
  keyAt,
  keyRange,
  MULTIPLE,
} from "../../../framework/spec.ts";
import { gather, OF_ALL_MEMBERS, OF_THE_SMALLEST } from "./_operands.ts";

const REPLYING = {
  group: "set",
  arity: -2,
  flags: ["readonly"],
  tips: ["nondeterministic_output_order"],
  keys: [keyRange(1, -1, 1, "RO", "access")],
  arguments: [key("key", MULTIPLE)],
} as const;

/** `SUNION` */
export const sunion: CommandSpec = {
  name: "sunion",
  summary: "Lists the members that are in any of the sets.",
  since: "1.0.0",
  ...REPLYING,
  complexity: OF_ALL_MEMBERS,
  handler: sunionHandler,
};

/** `SINTER` */
export const sinter: CommandSpec = {
  name: "sinter",
  summary: "Lists the members that all the sets share.",
  since: "1.0.0",
  ...REPLYING,
  complexity: OF_THE_SMALLEST,
  handler: sinterHandler,
};

/** `SDIFF` */
export const sdiff: CommandSpec = {
  name: "sdiff",
  summary: "Lists the members that only the first set has.",
  since: "1.0.0",
  ...REPLYING,
  complexity: OF_ALL_MEMBERS,
  handler: sdiffHandler,
};

const DESTINATION_AND_KEYS = [
  key("destination"),
  key("key", { keySpecIndex: 1, multiple: true }),
];

const STORING = {
  group: "set",
  arity: -3,
  flags: ["write", "denyoom"],
  keys: [keyAt(1, "OW", "update"), keyRange(2, -1, 1, "RO", "access")],
  arguments: DESTINATION_AND_KEYS,
} as const;

/** `SUNIONSTORE` */
export const sunionstore: CommandSpec = {
  name: "sunionstore",
  summary: "Stores the members that are in any of the sets.",
  since: "1.0.0",
  ...STORING,
  complexity: OF_ALL_MEMBERS,
  handler: (call) => store(call, call.x.setUnionStore),
};

/** `SINTERSTORE` */
export const sinterstore: CommandSpec = {
  name: "sinterstore",
  summary: "Stores the members that all the sets share.",
  since: "1.0.0",
  ...STORING,
  complexity: OF_THE_SMALLEST,
  handler: (call) => store(call, call.x.setInterStore, true),
};

/** `SDIFFSTORE` */
export const sdiffstore: CommandSpec = {
  name: "sdiffstore",
  summary: "Stores the members that only the first set has.",
  since: "1.0.0",
  ...STORING,
  complexity: OF_ALL_MEMBERS,
  handler: (call) => store(call, call.x.setDiffStore),
};

function sunionHandler(call: Call): void {
  if (gather(call, 1, call.argc) === undefined) return;
  boundedWork(call, () => call.keyspace.need(call.x.setUnionReply()));
}

function sinterHandler(call: Call): void {
  const absent = gather(call, 1, call.argc);
  if (absent === undefined) return;
  if (absent > 0) call.reply.set(0);
  else call.x.setInterReply();
}

function sdiffHandler(call: Call): void {
  if (gather(call, 1, call.argc) === undefined) return;
  boundedWork(call, () => call.keyspace.need(call.x.setDiffReply()));
}

/**
 * Stores a set and replies with its size; where that is nothing, the key goes.
 * Who hears of its own commands' events has the reply before them, as in Redis.
 */
function store(
  call: Call,
  run: (db: number, ptr: number, length: number) => number,
  isIntersection = false,
): void {
  const absent = gather(call, 2, call.argc);
  if (absent === undefined) return;
  if (isIntersection && absent > 0) {
    call.keyspace.delete(call.db, call.argPtr(1), call.argLength(1));
    return call.reply.integer(0);
  }
  const old = call.keyspace.typeOf(call.lookupWrite(1));
  const size = run(call.db, call.argPtr(1), call.argLength(1));
  if (size < 0) throw new OutOfMemory();
  if (size > 0) call.notifyPut(old, 1);
  call.reply.integer(size);
  if (size > 0) call.notify("set", call.entry.fullName, 1);
  else call.keyspace.delete(call.db, call.argPtr(1), call.argLength(1));
}
