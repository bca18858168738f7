/** Finding and creating filters, and the memory that they may take. */

import type { Call } from "../../../framework/call.ts";
import {
  BLOOM_BAD_HEADER,
  BLOOM_DONE,
  BLOOM_IMPOSSIBLE,
  BLOOM_NO_MEMORY,
  TYPE_BLOOM,
} from "../../../core/mod.ts";
import { OutOfMemory } from "../../../keyspace/mod.ts";
import {
  createdEntry,
  HEADER_ITERATOR,
  needFound,
  NOT_FOUND,
  valueBytesMax,
} from "../../_bf_module.ts";
import { headerBytesOf } from "../header.ts";
import { BLOOM_OPTIONS, ERROR_RATE_CAP } from "../options.ts";

export const BAD_DATA = "ERR received bad data";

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

/** The filter that a command reads; undefined after an error reply. */
export function needFilter(call: Call): number | undefined {
  return needFound(call, call.lookupReadOf(1, TYPE_BLOOM), NOT_FOUND);
}

/** The size that an entry's filter may reach, or a new one if `entry` is 0. */
export function sizeMax(call: Call, entry: number): number {
  return valueBytesMax(call, entry === 0 ? 0 : call.x.bloomSize(entry));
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

/** Reports the creation of an empty filter, and replies OK. */
export function finishCreation(call: Call): void {
  call.x.touched(call.db, createdEntry(call), 1);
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
