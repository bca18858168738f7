/** Finding and creating filters, and the memory that they may take. */

import { WHOLE_VALUE_BYTES_MAX } from "../../../base/limits.ts";
import { type Call, WRONG } from "../../../commands/call.ts";
import {
  BLOOM_BAD_HEADER,
  BLOOM_DONE,
  BLOOM_IMPOSSIBLE,
  BLOOM_NO_MEMORY,
  TYPE_BLOOM,
} from "../../../core/mod.ts";
import { OutOfMemory } from "../../../keyspace/mod.ts";
import { headerBytesOf } from "../header.ts";
import { BLOOM_OPTIONS, ERROR_RATE_CAP } from "../options.ts";

export const NOT_FOUND = "ERR not found";
export const BAD_DATA = "ERR received bad data";

/** The iterator that goes with the header of a dump. */
export const HEADER_ITERATOR = 1n;

/** Like any other write, a filter may take `used_memory` slightly over `maxmemory`. */
const OVERDRAFT_BYTES = 64 * 1024;

/** The parameters of a new filter. */
export interface Parameters {
  errorRate: number;
  capacity: number;
  expansion: number;
  isScaling: boolean;
}

/** The parameters that the `bf-*` options give. */
export function defaultParameters(call: Call): Parameters {
  const values = call.services.config.valuesOf(BLOOM_OPTIONS);
  return {
    errorRate: values.bfErrorRate.rate,
    capacity: values.bfInitialSize,
    expansion: values.bfExpansionFactor,
    isScaling: values.bfExpansionFactor !== 0,
  };
}

/** An argument as a floating-point number, or undefined. */
export function argDouble(call: Call, index: number): number | undefined {
  const { x } = call;
  const isParsed = x.parseF64(x.argPtr(index), x.argLength(index), 0) !== 0;
  return isParsed ? x.parsedF64() : undefined;
}

/** The filter that a command reads; undefined after an error reply. */
export function needFilter(call: Call): number | undefined {
  const entry = call.lookupReadOf(1, TYPE_BLOOM);
  if (entry === 0) call.reply.error(NOT_FOUND);
  return entry === 0 || entry === WRONG ? undefined : entry;
}

/**
 * The size that an entry's filter may reach, or a new one if `entry` is 0. A few bytes of
 * arguments can ask for gigabytes, so the limits are checked before anything is allocated
 * or evicted. Replayed writes have been accepted already.
 */
export function sizeMax(call: Call, entry: number): number {
  if (call.isReplay) return Infinity;
  const { x, services: { config, lsm } } = call;
  const { maxmemory, maxmemoryPolicy } = config.values;
  const { heapBytesMax } = call.keyspace.capacity;
  if (lsm !== undefined) return Math.min(heapBytesMax, WHOLE_VALUE_BYTES_MAX);
  if (maxmemory === 0) return heapBytesMax;
  const size = entry === 0 ? 0 : x.bloomSize(entry);
  const taken = maxmemoryPolicy === "noeviction" ? x.memoryUsed() : size;
  const free = Math.max(maxmemory - taken, 0) + OVERDRAFT_BYTES;
  return Math.min(heapBytesMax, size + free);
}

/**
 * Creates a filter under the absent key at argument 1, and returns BLOOM_*. It is propagated
 * as its header, so that no option of a replica or of a restarted server can change it.
 */
export function createFilter(call: Call, parameters: Parameters): number {
  const { capacity, errorRate, expansion, isScaling } = parameters;
  const result = call.x.bloomCreate(
    call.db,
    Math.min(errorRate, ERROR_RATE_CAP),
    capacity,
    expansion,
    isScaling && expansion !== 0 ? 1 : 0,
    sizeMax(call, 0),
  );
  if (result === BLOOM_DONE) {
    const header = headerBytesOf(call.core, createdEntry(call));
    call.rewrite(["BF.LOADCHUNK", call.effectArg(1), HEADER_ITERATOR, header]);
  }
  return result;
}

/** The entry of the filter that has just been created. */
export function createdEntry(call: Call): number {
  return call.x.find(call.db, call.argPtr(1), call.argLength(1));
}

/** Reports the creation of an empty filter, and replies OK. */
export function finishCreation(call: Call): void {
  call.x.bloomTouch(call.db, createdEntry(call), 1);
  call.notify("new", "new", 1);
  call.reply.ok();
}

/**
 * Replies why a filter was not created. Throws `OutOfMemory` if eviction may help, and
 * in a replay, which must not continue without the filter.
 */
export function refuseCreation(call: Call, result: number): void {
  const { reply } = call;
  if (result === BLOOM_BAD_HEADER) reply.error(BAD_DATA);
  else if (result === BLOOM_IMPOSSIBLE) {
    reply.error("ERR could not create filter");
  } else if (result === BLOOM_NO_MEMORY || call.isReplay) {
    throw new OutOfMemory();
  } else reply.error("ERR Insufficient memory to create filter");
}
