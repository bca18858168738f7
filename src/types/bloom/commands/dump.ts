/** `BF.SCANDUMP` and `BF.LOADCHUNK`: copying a filter as a header and chunks of its bits. */

import { type Call, WRONG } from "../../../framework/call.ts";
import {
  type CommandSpec,
  integer,
  key,
  keyAt,
  string,
} from "../../../framework/spec.ts";
import {
  BLOOM_BAD_OFFSET,
  BLOOM_CHUNK_TOO_LONG,
  BLOOM_DONE,
  BLOOM_NO_MEMORY,
  TYPE_BLOOM,
} from "../../../core/mod.ts";
import { OutOfMemory } from "../../../keyspace/mod.ts";
import { HEADER_ITERATOR, NOT_FOUND } from "../../_bf_module.ts";
import { headerBytesOf } from "../header.ts";
import {
  BAD_DATA,
  finishCreation,
  needFilter,
  refuseCreation,
  sizeMax,
} from "./_filters.ts";

/** `BF.SCANDUMP` */
export const bfScandump: CommandSpec = {
  name: "bf.scandump",
  summary: "Serializes the next chunk of a Bloom filter.",
  since: "1.0.0",
  group: "bf",
  complexity: "O(N) for N bytes of chunk",
  arity: 3,
  flags: ["readonly", "fast"],
  keys: [keyAt(1, "RO", "access")],
  arguments: [key("key"), integer("iterator")],
  handler: scandumpHandler,
};

/** `BF.LOADCHUNK` */
export const bfLoadchunk: CommandSpec = {
  name: "bf.loadchunk",
  summary: "Loads one chunk from BF.SCANDUMP.",
  since: "1.0.0",
  group: "bf",
  complexity: "O(N) for N bytes loaded or allocated",
  arity: 4,
  flags: ["write", "denyoom"],
  keys: [keyAt(1, "RW", "update")],
  arguments: [key("key"), integer("iterator"), string("data")],
  handler: loadchunkHandler,
};

const DATA_ARGUMENT = 3;

function scandumpHandler(call: Call): void {
  const { reply } = call;
  const entry = needFilter(call);
  if (entry === undefined) return;
  const iterator = call.needInteger(2, "Second argument must be numeric");
  if (iterator === undefined) return;
  const header = iterator === 0n ? headerBytesOf(call.core, entry) : undefined;
  reply.array(2);
  if (header === undefined) return call.x.bloomChunkReply(entry, iterator);
  reply.bigInteger(HEADER_ITERATOR);
  reply.bytes(header);
}

function loadchunkHandler(call: Call): void {
  const iterator = call.needInteger(2, "ERR Second argument must be numeric");
  if (iterator === undefined) return;
  const entry = call.lookupWriteOf(1, TYPE_BLOOM);
  if (entry === WRONG) return;
  if (entry !== 0) loadBits(call, entry, iterator);
  else if (iterator === HEADER_ITERATOR) loadHeader(call);
  else call.reply.error(NOT_FOUND);
}

function loadHeader(call: Call): void {
  const bytesMax = sizeMax(call, 0);
  const result = call.x.bloomLoadHeader(call.db, DATA_ARGUMENT, bytesMax);
  if (result === BLOOM_DONE) finishCreation(call);
  else refuseCreation(call, result);
}

function loadBits(call: Call, entry: number, iterator: bigint): void {
  const { reply, x } = call;
  const result = iterator < Math.max(1, call.argLength(DATA_ARGUMENT))
    ? undefined
    : x.bloomLoadChunk(entry, iterator, DATA_ARGUMENT);
  if (result === BLOOM_NO_MEMORY) throw new OutOfMemory();
  x.touched(call.db, entry, result === BLOOM_DONE ? 1 : 0);
  if (result === BLOOM_DONE) reply.ok();
  else if (result === BLOOM_BAD_OFFSET) {
    reply.error("ERR invalid offset - no link found");
  } else if (result === BLOOM_CHUNK_TOO_LONG) {
    reply.error("ERR invalid chunk - Too big for current filter");
  } else reply.error(BAD_DATA);
}
