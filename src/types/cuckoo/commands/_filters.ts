/** Finding and creating filters. */

import type { Call } from "../../../framework/call.ts";
import {
  CUCKOO_DONE,
  CUCKOO_NO_MEMORY,
  CUCKOO_TOO_LARGE,
  TYPE_CUCKOO,
} from "../../../core/mod.ts";
import { OutOfMemory } from "../../../keyspace/mod.ts";
import {
  createdEntry,
  HEADER_ITERATOR,
  ITEM_EXISTS,
  needFound,
  NOT_FOUND,
  valueBytesMax,
} from "../../_bf_module.ts";
import { headerBytesOf } from "../header.ts";
import { BUCKETS_MIN, CAPACITY_MAX, CUCKOO_OPTIONS } from "../options.ts";

export const NOT_CREATED = "Couldn't create Cuckoo Filter";
export const BAD_CAPACITY = "Bad capacity";

/** The parameters of a new filter. */
export interface Parameters {
  capacity: number;
  bucketSize: number;
  iterations: number;
  expansion: number;
}

/** The parameters that the `cf-*` options give. */
export function defaultParameters(call: Call): Parameters {
  const values = call.services.config.valuesOf(CUCKOO_OPTIONS);
  return {
    capacity: values.cfInitialSize,
    bucketSize: values.cfBucketSize,
    iterations: values.cfMaxIterations,
    expansion: values.cfExpansionFactor,
  };
}

/** Whether a capacity is in range. A Redis master has checked it against its own bucket size. */
export function hasValidCapacity(
  call: Call,
  { bucketSize, capacity }: Parameters,
): boolean {
  const least = BUCKETS_MIN * (call.isReplay ? 1 : bucketSize);
  return capacity >= least && capacity <= CAPACITY_MAX;
}

/** The filter that a command reads; undefined after an error reply. */
export function needFilter(call: Call): number | undefined {
  return needFound(call, call.lookupReadOf(1, TYPE_CUCKOO), NOT_FOUND);
}

/**
 * Creates a filter under the absent key at argument 1, and returns CUCKOO_*. It is propagated
 * as its header, so that no option of a replica or of a restarted server can change it.
 */
export function createFilter(call: Call, parameters: Parameters): number {
  const { bucketSize, capacity, expansion, iterations } = parameters;
  const result = call.x.cuckooCreate(
    call.db,
    capacity,
    bucketSize,
    iterations,
    expansion,
    valueBytesMax(call, 0),
  );
  if (result === CUCKOO_DONE) {
    const header = headerBytesOf(call.core, createdEntry(call));
    call.rewrite(["CF.LOADCHUNK", call.effectArg(1), HEADER_ITERATOR, header]);
  }
  return result;
}

/**
 * Ends a command that has tried to create an empty filter. Throws `OutOfMemory` if eviction
 * may help, and in a replay, which must not continue without the filter.
 */
export function finishCreation(
  call: Call,
  result: number,
  error: string,
): void {
  if (result === CUCKOO_DONE) {
    call.x.touched(call.db, createdEntry(call), 1);
    call.notify("new", "new", 1);
    call.reply.ok();
  } else if (
    result === CUCKOO_NO_MEMORY || result === CUCKOO_TOO_LARGE && call.isReplay
  ) {
    throw new OutOfMemory();
  } else call.reply.error(error);
}

/** Refuses to create a filter where there is one. As in Redis, that breaks a `WATCH`. */
export function refuseExisting(call: Call, entry: number): void {
  call.x.touched(call.db, entry, 0);
  call.reply.error(ITEM_EXISTS);
}
