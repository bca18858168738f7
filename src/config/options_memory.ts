import { INT_MAX, INT_MIN, LONG_MAX, ULONG_MAX } from "./numbers.ts";
import { bool, number, oneOf } from "./option_types.ts";

const NO_DEFRAGMENTATION = "AiKv does not defragment memory.";
const NO_LAZY_FREE =
  "Large values are always freed incrementally on the main thread.";
const ONLY_UNLINK =
  `${NO_LAZY_FREE} The option only changes the propagated DEL to UNLINK.`;

/** Memory, eviction and expiry. */
export const MEMORY_OPTIONS = [
  number(
    "maxmemory",
    0n,
    [0n, ULONG_MAX],
    "Memory limit for data. At the limit, keys are evicted or writes are refused, according to `maxmemory-policy`; the LSM engine keeps the excess on disk. With 0, only the built-in limit of 3.75 GiB applies; the LSM engine takes 0 as 3 GiB.",
    { form: "memory", isUnsigned: true },
  ),
  oneOf(
    "maxmemory-policy",
    "noeviction",
    [
      "volatile-lru",
      "volatile-lfu",
      "volatile-random",
      "volatile-ttl",
      "volatile-lrm",
      "allkeys-lru",
      "allkeys-lfu",
      "allkeys-random",
      "allkeys-lrm",
      "noeviction",
    ],
    "Which keys to evict at the memory limit.",
  ),
  number(
    "maxmemory-samples",
    5n,
    [1n, 64n],
    "Number of keys sampled to choose one for eviction.",
  ),
  number(
    "maxmemory-eviction-tenacity",
    10n,
    [0n, 100n],
    "How long one round of eviction may run: 10 allows 500 microseconds, and 100 sets no limit.",
  ),
  number(
    "maxmemory-clients",
    0n,
    [-100n, LONG_MAX],
    "Memory limit for all clients together, in bytes or as a percentage of `maxmemory`. Above it, the clients that use the most are disconnected; 0 means no limit.",
    { form: "memory-or-percent" },
  ),
  number(
    "lfu-log-factor",
    10n,
    [0n, INT_MAX],
    "Logarithmic factor of the LFU counter: the higher it is, the more slowly the counter grows.",
  ),
  number(
    "lfu-decay-time",
    1n,
    [0n, INT_MAX],
    "Minutes after which a key's LFU counter is decremented; 0 disables decay.",
  ),
  number(
    "active-expire-effort",
    1n,
    [1n, 10n],
    "Effort spent on removing expired keys in the background.",
    {
      noop:
        "Expired keys are removed in order of expiry time, without sampling.",
    },
  ),
  bool(
    "activerehashing",
    true,
    "Rehash the key tables incrementally in the background.",
  ),
  bool(
    "lazyfree-lazy-eviction",
    false,
    "Free evicted values in the background.",
    {
      noop: ONLY_UNLINK,
    },
  ),
  bool(
    "lazyfree-lazy-expire",
    false,
    "Free expired values in the background.",
    {
      noop: ONLY_UNLINK,
    },
  ),
  bool(
    "lazyfree-lazy-server-del",
    false,
    "Free overwritten values in the background.",
    {
      noop: ONLY_UNLINK,
    },
  ),
  bool("lazyfree-lazy-user-del", false, "Make `DEL` behave like `UNLINK`.", {
    noop: NO_LAZY_FREE,
  }),
  bool(
    "lazyfree-lazy-user-flush",
    false,
    "Make `ASYNC` the default of `FLUSHALL` and `FLUSHDB`.",
  ),
  bool("jemalloc-bg-thread", true, "Let jemalloc purge in the background.", {
    noop: "AiKv does not use jemalloc.",
  }),
  bool("activedefrag", false, "Defragment memory while running.", {
    noop: NO_DEFRAGMENTATION,
  }),
  number(
    "active-defrag-ignore-bytes",
    100n << 20n,
    [1n, LONG_MAX],
    "Minimum amount of fragmented memory that starts defragmentation.",
    { form: "memory", isUnsigned: true, noop: NO_DEFRAGMENTATION },
  ),
  number(
    "active-defrag-threshold-lower",
    10n,
    [0n, 1000n],
    "Minimum percentage of fragmentation that starts defragmentation.",
    { noop: NO_DEFRAGMENTATION },
  ),
  number(
    "active-defrag-threshold-upper",
    100n,
    [0n, 1000n],
    "Percentage of fragmentation at which defragmentation uses maximum effort.",
    { noop: NO_DEFRAGMENTATION },
  ),
  number(
    "active-defrag-cycle-min",
    1n,
    [1n, 99n],
    "Minimum CPU percentage for defragmentation.",
    {
      noop: NO_DEFRAGMENTATION,
    },
  ),
  number(
    "active-defrag-cycle-max",
    25n,
    [1n, 99n],
    "Maximum CPU percentage for defragmentation.",
    {
      noop: NO_DEFRAGMENTATION,
    },
  ),
  number(
    "active-defrag-max-scan-fields",
    1000n,
    [1n, LONG_MAX],
    "Number of fields above which a value is defragmented separately.",
    { noop: NO_DEFRAGMENTATION },
  ),
] as const;

/** Thresholds of the encodings. */
export const ENCODING_OPTIONS = [
  number(
    "hash-max-listpack-entries",
    512n,
    [0n, LONG_MAX],
    "Maximum number of fields in a hash that is encoded as a listpack.",
    { isUnsigned: true, alias: "hash-max-ziplist-entries" },
  ),
  number(
    "hash-max-listpack-value",
    64n,
    [0n, LONG_MAX],
    "Maximum size of a field or value in a hash that is encoded as a listpack.",
    { isUnsigned: true, form: "memory", alias: "hash-max-ziplist-value" },
  ),
  number(
    "list-max-listpack-size",
    -2n,
    [INT_MIN, INT_MAX],
    "Maximum number of elements in a list node. A negative value limits its size instead: -1 to -5 stand for 4 to 64 KiB.",
    { alias: "list-max-ziplist-size" },
  ),
  number(
    "list-compress-depth",
    0n,
    [0n, INT_MAX],
    "Number of nodes at each end of a list that stay uncompressed; 0 disables compression.",
  ),
  number(
    "set-max-intset-entries",
    512n,
    [0n, LONG_MAX],
    "Maximum number of members in a set of integers that is encoded as an intset.",
    { isUnsigned: true },
  ),
  number(
    "set-max-listpack-entries",
    128n,
    [0n, LONG_MAX],
    "Maximum number of members in a set that is encoded as a listpack.",
    { isUnsigned: true, since: "7.2" },
  ),
  number(
    "set-max-listpack-value",
    64n,
    [0n, LONG_MAX],
    "Maximum size in bytes of a member in a set that is encoded as a listpack.",
    { isUnsigned: true, since: "7.2" },
  ),
  number(
    "zset-max-listpack-entries",
    128n,
    [0n, LONG_MAX],
    "Maximum number of members in a sorted set that is encoded as a listpack.",
    { isUnsigned: true, alias: "zset-max-ziplist-entries" },
  ),
  number(
    "zset-max-listpack-value",
    64n,
    [0n, LONG_MAX],
    "Maximum size of a member in a sorted set that is encoded as a listpack.",
    { isUnsigned: true, form: "memory", alias: "zset-max-ziplist-value" },
  ),
  number(
    "hll-sparse-max-bytes",
    3000n,
    [0n, LONG_MAX],
    "Maximum size of a HyperLogLog in the sparse encoding.",
    { isUnsigned: true, form: "memory" },
  ),
  number(
    "stream-idmp-duration",
    100n,
    [1n, 86_400n],
    "Seconds for which a stream remembers the idempotency IDs of `XADD IDMP`. `XCFGSET` overrides it per stream.",
    { since: "8.6" },
  ),
  number(
    "stream-idmp-maxsize",
    100n,
    [1n, 10_000n],
    "Maximum number of idempotency IDs that a stream remembers per producer. `XCFGSET` overrides it per stream.",
    { since: "8.6" },
  ),
  number(
    "stream-node-max-bytes",
    4096n,
    [0n, LONG_MAX],
    "Maximum size of a stream node; 0 means no limit.",
    { form: "memory" },
  ),
  number(
    "stream-node-max-entries",
    100n,
    [0n, LONG_MAX],
    "Maximum number of entries in a stream node; 0 means no limit.",
  ),
  number(
    "array-slice-size",
    4096n,
    [256n, 65536n],
    "Number of indexes per slice in new arrays. It must be a power of two.",
    {
      validate: (value) =>
        (value & value - 1n) === 0n
          ? null
          : "array-slice-size must be a power of two",
      since: "8.8",
    },
  ),
  number(
    "array-sparse-kmax",
    10n,
    [0n, 256n],
    "Maximum number of values in a sparse array slice; 0 disables the sparse encoding.",
    { since: "8.8" },
  ),
  number(
    "array-sparse-kmin",
    5n,
    [0n, 256n],
    "Number of values at which a dense array slice becomes sparse again. It must be less than `array-sparse-kmax`.",
    { since: "8.8" },
  ),
] as const;
