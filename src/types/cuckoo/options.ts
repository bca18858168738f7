/** The options that give a new filter its defaults and limit its growth. */

import type { Config } from "../../config/mod.ts";
import {
  CUCKOO_BUCKET_SIZE_MAX,
  CUCKOO_EXPANSION_MAX,
  CUCKOO_ITERATIONS_MAX,
  CUCKOO_SUB_FILTERS_MAX,
  type Exports,
} from "../../core/mod.ts";
import { integerOption } from "../_bf_module.ts";

export const CAPACITY_MAX = 2 ** 30;
/** The smallest capacity, in buckets. */
export const BUCKETS_MIN = 2;

const BUCKET_SIZE = integerOption(
  "cf-bucket-size",
  2n,
  [1n, BigInt(CUCKOO_BUCKET_SIZE_MAX)],
  "Slots per bucket of a cuckoo filter, unless it is created with another number; at most half of `cf-initial-size`.",
);

const INITIAL_SIZE = integerOption(
  "cf-initial-size",
  1024n,
  [BigInt(BUCKETS_MIN), BigInt(CAPACITY_MAX)],
  "Capacity of a cuckoo filter that is created without one.",
);

/** The `cf-*` options. */
export const CUCKOO_OPTIONS = [
  BUCKET_SIZE,
  INITIAL_SIZE,
  integerOption(
    "cf-max-iterations",
    20n,
    [1n, BigInt(CUCKOO_ITERATIONS_MAX)],
    "Fingerprints that an insertion may displace before a cuckoo filter grows, unless it is created with another number.",
  ),
  integerOption(
    "cf-expansion-factor",
    1n,
    [0n, BigInt(CUCKOO_EXPANSION_MAX)],
    "Factor by which each sub-filter of a cuckoo filter exceeds the one before, unless it is created with another; with 0, no new filter grows.",
  ),
  integerOption(
    "cf-max-expansions",
    32n,
    [1n, BigInt(CUCKOO_SUB_FILTERS_MAX + 1)],
    "Number of sub-filters at which a cuckoo filter refuses further insertions.",
  ),
] as const;

/** Passes the limit of growth to the kernels, and keeps the two sizes consistent. */
export function followCuckooOptions(config: Config, x: Exports): void {
  config.follow(CUCKOO_OPTIONS, ({ cfMaxExpansions }) => {
    x.cuckooSetExpansionsMax(cfMaxExpansions);
  });
  config.onChange([BUCKET_SIZE, INITIAL_SIZE], () => {
    const { cfBucketSize, cfInitialSize } = config.valuesOf(CUCKOO_OPTIONS);
    return cfInitialSize >= BUCKETS_MIN * cfBucketSize
      ? null
      : "`cf-initial-size` must be at least twice `cf-bucket-size`";
  });
}
