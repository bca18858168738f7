/** The description and the helpers that the types of Redis's `bf` module (RedisBloom) share. */

import { hasEvictingPolicy } from "../keyspace/mod.ts";
import { option } from "../config/mod.ts";
import { type Call, WRONG } from "../framework/call.ts";
import type { RedisModule } from "../keyspace/mod.ts";
import type { DataType } from "./data_type.ts";
import { copyAndSendValue } from "./_copy.ts";

const BF_MODULE: RedisModule = {
  name: "bf",
  version: 80800,
  isOptional: true,
  valkeyName: undefined,
  typeNames: ["MBbloom--", "MBbloomCF", "CMSk-TYPE", "TopK-TYPE", "TDIS-TYPE"],
};

/** The members of `DataType` that are the same for all of the module's types. */
export const BF_MODULE_TYPE = {
  encodings: "raw",
  eventClass: "module",
  module: BF_MODULE,
  isReplicatedAsText: false,
  copy: copyAndSendValue,
} as const satisfies Partial<DataType>;

/** An option of the module, which has its own words for an invalid value. */
export function integerOption<const Name extends string>(
  name: Name,
  default_: bigint,
  [min, max]: readonly [min: bigint, max: bigint],
  summary: string,
): option.NumberOption<Name> {
  return option.number(name, default_, [min, max], summary, {
    since: "8",
    errors: {
      invalid: `Invalid value for \`${name}\``,
      range: `Value for \`${name}\` must be in the range [${min}, ${max}]`,
    },
  });
}

export const NOT_FOUND = "ERR not found";
export const ITEM_EXISTS = "ERR item exists";

/** The iterator that goes with the header of a filter's dump. */
export const HEADER_ITERATOR = 1n;

/** Like any other write, a value may take `used_memory` slightly over `maxmemory`. */
const OVERDRAFT_BYTES = 64 * 1024;

/**
 * The size that a value of `sizeBytes` may reach; 0 stands for a new one. A few bytes of
 * arguments can ask for gigabytes, so the limits are checked before anything is allocated
 * or evicted. Replayed writes have been accepted already, and the LSM engine pages a large value.
 */
export function valueBytesMax(call: Call, sizeBytes: number): number {
  const { x, services: { config, engine } } = call;
  if (call.isReplay || engine.evictsToDisk) return Infinity;
  const { maxmemory } = config.values;
  const { heapBytesMax } = call.keyspace.capacity;
  if (maxmemory === 0) return heapBytesMax;
  const taken = hasEvictingPolicy(config.values)
    ? sizeBytes
    : x.memoryCounted();
  const free = Math.max(maxmemory - taken, 0) + OVERDRAFT_BYTES;
  return Math.min(heapBytesMax, sizeBytes + free);
}

/**
 * The first argument that is a word. Redis also takes the key's name for an option, and
 * the same command has to build the same value.
 */
export function indexOfWord(call: Call, word: string): number | undefined {
  for (let i = 1; i < call.argc; i++) {
    if (call.argLength(i) === word.length && call.argIs(i, word)) return i;
  }
  return undefined;
}

/** The entry that a lookup of a type has returned; undefined after an error reply. */
export function needFound(
  call: Call,
  entry: number,
  missingError: string,
): number | undefined {
  if (entry === 0) call.reply.error(missingError);
  return entry === 0 || entry === WRONG ? undefined : entry;
}

/** The entry that is read at argument 1; 0 if the key is missing or has another type. */
export function lookupIfOf(call: Call, tag: number): number {
  const entry = call.lookupRead(1);
  return entry !== 0 && call.x.entryType(entry) === tag ? entry : 0;
}

/** The entry of the value that has just been created at argument 1. */
export function createdEntry(call: Call): number {
  return call.x.find(call.db, call.argPtr(1), call.argLength(1));
}
