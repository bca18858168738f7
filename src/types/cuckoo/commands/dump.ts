/** `CF.SCANDUMP` and `CF.LOADCHUNK`: copying a filter as a header and chunks of its slots. */

import { type Call, WRONG } from "../../../framework/call.ts";
import {
  type CommandSpec,
  integer,
  key,
  keyAt,
  string,
} from "../../../framework/spec.ts";
import {
  CUCKOO_DONE,
  CUCKOO_HEADER_BYTES,
  CUCKOO_INVALID,
  CUCKOO_NO_MEMORY,
  TYPE_CUCKOO,
} from "../../../core/mod.ts";
import { OutOfMemory } from "../../../keyspace/mod.ts";
import { HEADER_ITERATOR, NOT_FOUND, valueBytesMax } from "../../_bf_module.ts";
import { finishCreation, needFilter, refuseExisting } from "./_filters.ts";

/** `CF.SCANDUMP` */
export const cfScandump: CommandSpec = {
  name: "cf.scandump",
  summary: "Serializes the next chunk of a cuckoo filter.",
  since: "1.0.0",
  group: "cf",
  complexity: "O(N) for N bytes of chunk",
  arity: 3,
  flags: ["readonly", "fast"],
  keys: [keyAt(1, "RO", "access")],
  arguments: [key("key"), integer("iterator")],
  handler: scandumpHandler,
};

/** `CF.LOADCHUNK` */
export const cfLoadchunk: CommandSpec = {
  name: "cf.loadchunk",
  summary: "Loads one chunk from CF.SCANDUMP.",
  since: "1.0.0",
  group: "cf",
  complexity: "O(N) for N bytes loaded or allocated",
  arity: 4,
  flags: ["write", "denyoom"],
  keys: [keyAt(1, "RW", "update")],
  arguments: [key("key"), integer("iterator"), string("data")],
  handler: loadchunkHandler,
};

const DATA_ARGUMENT = 3;
const INVALID_POSITION = "Invalid position";

function scandumpHandler(call: Call): void {
  const iterator = call.argInteger(2) ?? -1n;
  if (iterator < 0) return call.reply.error(INVALID_POSITION);
  const entry = needFilter(call);
  if (entry === undefined) return;
  call.reply.array(2);
  call.x.cuckooChunkReply(entry, iterator);
}

function loadchunkHandler(call: Call): void {
  const iterator = call.argInteger(2) ?? 0n;
  if (iterator === 0n) return call.reply.error(INVALID_POSITION);
  const entry = call.lookupWriteOf(1, TYPE_CUCKOO);
  if (entry === WRONG) return;
  if (iterator === HEADER_ITERATOR) loadHeader(call, entry);
  else if (entry === 0) call.reply.error(NOT_FOUND);
  else loadSlots(call, entry, iterator);
}

function loadHeader(call: Call, entry: number): void {
  if (entry !== 0) return refuseExisting(call, entry);
  if (call.argLength(DATA_ARGUMENT) !== CUCKOO_HEADER_BYTES) {
    return call.reply.error("Invalid header");
  }
  const bytesMax = valueBytesMax(call, 0);
  const result = call.x.cuckooLoadHeader(call.db, DATA_ARGUMENT, bytesMax);
  finishCreation(call, result, "Couldn't create filter!");
}

function loadSlots(call: Call, entry: number, iterator: bigint): void {
  const { reply, x } = call;
  const result = x.cuckooLoadChunk(entry, iterator, DATA_ARGUMENT);
  if (result === CUCKOO_NO_MEMORY) throw new OutOfMemory();
  x.touched(call.db, entry, result === CUCKOO_DONE ? 1 : 0);
  if (result === CUCKOO_INVALID) reply.error("Couldn't load chunk!");
  else reply.ok();
}
