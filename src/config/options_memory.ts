import {
  type DatabasePolicies,
  EVICTION_POLICIES,
  formatDatabasePolicies,
  parseDatabasePolicies,
} from "./eviction_policies.ts";
import { INT_MAX, LONG_MAX, ULONG_MAX } from "./numbers.ts";
import { bool, number, oneOf, sharing, special } from "./option_types.ts";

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
    "Memory limit for data. At the limit, keys are evicted or writes are refused, according to `maxmemory-policy`; the LSM engine keeps the excess on disk. With 0, nothing is evicted, and writes are refused at about 85% of the memory of the machine or container; the LSM engine takes 0 as 3 GiB.",
    { form: "memory", isUnsigned: true },
  ),
  oneOf(
    "maxmemory-policy",
    "noeviction",
    EVICTION_POLICIES,
    "Which keys to evict at the memory limit.",
    { scope: "cluster" },
  ),
  special(
    "maxmemory-db-policy",
    "Eviction policies of individual databases, such as `1=allkeys-lru 2=volatile-ttl`. Other databases use `maxmemory-policy`.",
    {
      isMultiArgument: true,
      default: (): DatabasePolicies => new Map(),
      parse: (args, { current, isAppending }) =>
        parseDatabasePolicies(args, isAppending ? current : new Map()),
      format: formatDatabasePolicies,
    },
    { scope: "cluster", since: "aikv" },
  ),
  bool(
    "maxmemory-compression",
    false,
    "Near the memory limit, compress cold keys before any is evicted or a write is refused. The LSM engine, which compresses its files instead, logs a warning.",
    { since: "aikv" },
  ),
  number(
    "maxmemory-samples",
    5n,
    [1n, 64n],
    "Number of keys sampled to choose one for eviction.",
    { scope: "cluster" },
  ),
  number(
    "maxmemory-eviction-tenacity",
    10n,
    [0n, 100n],
    "How long one round of eviction may run: 10 allows 500 microseconds, and 100 sets no limit.",
    { scope: "cluster" },
  ),
  number(
    "maxmemory-clients",
    0n,
    [-100n, LONG_MAX],
    "Memory limit for all clients together, in bytes or as a percentage of `maxmemory`. Above it, the clients that use the most are disconnected; 0 means no limit.",
    { form: "memory-or-percent" },
  ),
  number(
    "first-tier-size",
    0n,
    [0n, BigInt(Number.MAX_SAFE_INTEGER)],
    "For tests: the memory engine moves keys to its second tier above this size instead of at 3 GiB. Below 1 MiB, all keys move before every command. 0 means the usual size.",
    { form: "memory", since: "aikv" },
  ),
  number(
    "second-tier-size",
    BigInt(Number.MAX_SAFE_INTEGER),
    [0n, BigInt(Number.MAX_SAFE_INTEGER)],
    "For tests: the memory engine's second tier takes at most this size, even if the machine has more memory. 0 turns it off.",
    { form: "memory", since: "aikv" },
  ),
  number(
    "lfu-log-factor",
    10n,
    [0n, INT_MAX],
    "Logarithmic factor of the LFU counter: the higher it is, the more slowly the counter grows.",
    { scope: "cluster" },
  ),
  number(
    "lfu-decay-time",
    1n,
    [0n, INT_MAX],
    "Minutes after which a key's LFU counter is decremented; 0 disables decay.",
    { scope: "cluster" },
  ),
  number(
    "active-expire-effort",
    1n,
    [1n, 10n],
    "Active expiry takes time from writers once it is behind by 100 ms divided by this number.",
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
    "lazyexpire-nested-arbitrary-keys",
    true,
    "Let `SCAN` and `RANDOMKEY` delete expired keys within transactions and scripts.",
    { since: "8", isHidden: true },
  ),
  ...sharing({ noop: ONLY_UNLINK }, [
    bool(
      "lazyfree-lazy-expire",
      false,
      "Free expired values in the background.",
    ),
    bool(
      "lazyfree-lazy-server-del",
      false,
      "Free overwritten values in the background.",
    ),
  ]),
  bool("lazyfree-lazy-user-del", false, "Make `DEL` behave like `UNLINK`.", {
    noop: NO_LAZY_FREE,
  }),
  bool(
    "lazyfree-lazy-user-flush",
    false,
    "Make `ASYNC` the default of `FLUSHALL` and `FLUSHDB`.",
    { scope: "cluster" },
  ),
  bool("jemalloc-bg-thread", true, "Let jemalloc purge in the background.", {
    noop: "AiKv does not use jemalloc.",
  }),
  bool("activedefrag", false, "Defragment memory while running."),
  number(
    "active-defrag-ignore-bytes",
    100n << 20n,
    [1n, LONG_MAX],
    "Minimum amount of fragmented memory that starts defragmentation.",
    { form: "memory", isUnsigned: true },
  ),
  number(
    "active-defrag-threshold-lower",
    10n,
    [0n, 1000n],
    "Minimum percentage of fragmentation that starts defragmentation.",
  ),
  number(
    "active-defrag-threshold-upper",
    100n,
    [0n, 1000n],
    "Percentage of fragmentation at which defragmentation uses maximum effort.",
  ),
  number(
    "active-defrag-cycle-min",
    1n,
    [1n, 99n],
    "Minimum CPU percentage for defragmentation.",
  ),
  number(
    "active-defrag-cycle-max",
    25n,
    [1n, 99n],
    "Maximum CPU percentage for defragmentation.",
  ),
  number(
    "active-defrag-cycle-us",
    500n,
    [0n, 100000n],
    "Microseconds of one defragmentation cycle.",
    { since: "valkey" },
  ),
  number(
    "active-defrag-max-scan-fields",
    1000n,
    [1n, LONG_MAX],
    "Number of fields above which a value is defragmented separately.",
  ),
] as const;
