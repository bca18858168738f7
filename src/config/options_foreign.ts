/**
 * Options of Redis 8 and Valkey 9 for mechanisms that AiKv does not have. They are
 * parsed as there, so that the configuration files of both servers load.
 */

import { untilNul } from "../base/byte_string.ts";
import { INT_MAX, LONG_MAX, UINT_MAX, ULONG_MAX } from "./numbers.ts";
import {
  bool,
  number,
  oneOf,
  sharing,
  special,
  string,
} from "./option_types.ts";
import { quoteArgument } from "./split_arguments.ts";

const redis = (noop: string) => ({ since: "8", noop }) as const;
const valkey = (noop: string) => ({ since: "valkey", noop }) as const;

const OWN_CUTOVER =
  "Slot migrations follow AiKv's own protocol, with fixed limits.";
const OWN_TASK_LOG = "AiKv keeps the last 100 slot migrations.";
const NO_GOSSIP =
  "Nodes do not gossip: they agree through the cluster's store.";
const ONE_ADDRESS =
  "Clients and nodes are given the same address and port. Use `cluster-announce-hostname` for a name that only clients use.";
const NO_MPTCP = "Multipath TCP is not supported; plain TCP is used.";
const NO_RDMA =
  "RDMA is not supported; clients must use TCP or the Unix socket.";
const NO_TEMPLATES = "Each hash stores its own field names.";
const OWN_BACKUP = "AiKv has no `BACKUP` command; use `aikv-backup`.";

/** Accepts only the empty value, for an option that would be unsafe to ignore. */
const onlyEmpty = (refusal: string) => (value: string): string | null =>
  value === "" ? null : refusal;

const PORTS = [0n, 65535n] as const;

/** Options that only Redis 8 has, or that both have. */
const REDIS_OPTIONS = [
  ...sharing(redis("AiKv sizes its batches of key lookups itself."), [
    number(
      "lookahead",
      16n,
      [1n, INT_MAX],
      "Number of pipelined commands to parse ahead.",
    ),
    number(
      "prefetch-batch-max-size",
      16n,
      [0n, 128n],
      "Maximum number of commands whose keys are prefetched together.",
    ),
  ]),
  bool(
    "key-memory-histograms",
    false,
    "Add histograms of memory usage to `INFO keysizes`.",
    redis("`INFO keysizes` reports only lengths and element counts."),
  ),
  bool(
    "vset-force-single-threaded-execution",
    false,
    "Run vector set commands on the main thread.",
    redis("One thread executes all commands."),
  ),
  number(
    "cluster-compatibility-sample-ratio",
    0n,
    [0n, 100n],
    "Percentage of commands that are checked for use in a cluster.",
    redis("AiKv does not sample commands for cross-slot access."),
  ),
  ...sharing(redis(OWN_CUTOVER), [
    number(
      "cluster-slot-migration-handoff-max-lag-bytes",
      1n << 20n,
      [0n, LONG_MAX],
      "Lag below which a slot migration pauses writes.",
      { form: "memory" },
    ),
    number(
      "cluster-slot-migration-write-pause-timeout",
      10000n,
      [0n, LONG_MAX],
      "Milliseconds for which a slot migration may pause writes.",
    ),
    number(
      "cluster-slot-migration-sync-buffer-drain-timeout",
      60000n,
      [0n, LONG_MAX],
      "Milliseconds in which the target of a slot migration must catch up.",
      { isHidden: true },
    ),
  ]),
  number(
    "cluster-slot-migration-max-archived-tasks",
    32n,
    [1n, INT_MAX],
    "Number of finished slot migrations to keep.",
    { ...redis(OWN_TASK_LOG), isHidden: true },
  ),
] as const;

const templateLimit = <const Name extends string>(
  name: Name,
  summary: string,
) => number(name, 0n, [0n, LONG_MAX], summary, redis(NO_TEMPLATES));

/** Options that Redis 8.10 and 8.12 have added. */
const REDIS_8_12_OPTIONS = [
  bool(
    "bitmap-default-roaring",
    false,
    "Compress new bitmaps.",
    redis("Bitmaps are always strings."),
  ),
  bool(
    "stream-stats",
    false,
    "Keep histograms of consumer groups for `INFO`.",
    redis("Use `metrics-streams` to monitor streams."),
  ),
  templateLimit(
    "hash-min-template-entries",
    "Fewest fields of a hash that shares its field names.",
  ),
  templateLimit(
    "hash-max-template-entries",
    "Most fields of a hash that shares its field names.",
  ),
  templateLimit(
    "hash-rdb-load-min-template-entries",
    "`hash-min-template-entries` for hashes from a snapshot.",
  ),
  templateLimit(
    "hash-rdb-load-max-template-entries",
    "`hash-max-template-entries` for hashes from a snapshot.",
  ),
  templateLimit(
    "hash-rdb-load-template-disassembly-threshold",
    "Fewest hashes from a snapshot for which sharing field names is kept.",
  ),
  ...sharing(redis(OWN_BACKUP), [
    string("backupdirname", "backupdir", "Directory of the `BACKUP` command."),
    number(
      "backup-sealed-ttl",
      0n,
      [0n, LONG_MAX],
      "Seconds for which a finished `BACKUP` is kept.",
    ),
  ]),
  string("preload-file", null, "File to load in place of the usual ones.", {
    ...redis("Only an empty value is accepted."),
    validate: onlyEmpty(
      "AiKv has no preload-file and would start without that data. Copy it to where dbfilename or appenddirname points, and remove the option",
    ),
  }),
  ...sharing(redis("Replication links are not compressed."), [
    string(
      "repl-compression",
      "no",
      "Compression of replication links: a level in Redis, a codec in Valkey.",
    ),
    number(
      "repl-compression-max-latency",
      100n,
      [0n, INT_MAX],
      "Milliseconds for which compression may delay replication.",
    ),
  ]),
  bool(
    "cluster-bus-port-protected-mode",
    true,
    "Refuse to run a cluster bus without authentication.",
    redis("Nodes always authenticate each other; see `cluster-secret`."),
  ),
  string(
    "tls-groups",
    null,
    "Key exchange groups for TLS.",
    redis("The runtime's TLS library chooses the groups."),
  ),
  string(
    "tls-expected-peer-name",
    null,
    "Name that the certificates of other servers must have.",
    {
      ...redis("Only an empty value is accepted."),
      validate: onlyEmpty(
        "AiKv has no tls-expected-peer-name and would accept certificates with other names. Rely on tls-verify-hostname and cluster-secret, and remove the option",
      ),
    },
  ),
  oneOf(
    "json-auto-create-deep-paths",
    "no",
    ["yes", "no"],
    "Let JSON writes create missing parent objects.",
    {
      ...redis("Only `no` is accepted."),
      refused: {
        yes:
          "AiKv does not create missing JSON paths, so such writes in a log or from a master would be lost. Migrate with an RDB file, let clients create the parent objects, and remove the option",
      },
    },
  ),
  bool(
    "json-legacy-rdb-depth-limit",
    false,
    "Limit the nesting of documents in snapshots.",
    redis("AiKv's own limit always applies."),
  ),
] as const;

/** Options that Valkey 9.2 has added. */
const VALKEY_9_2_OPTIONS = [
  ...sharing(valkey("AiKv always saves without forking."), [
    bool(
      "forkless-infrastructure-enabled",
      false,
      "Allow saving without forking.",
    ),
    oneOf("forkless-policy", "require-fork", [
      "require-fork",
      "prefer-forkless",
    ], "Whether background saves fork."),
    oneOf(
      "bgsave-default-method",
      "fork",
      ["fork", "forkless"],
      "The form of `forkless-policy` in release candidates.",
    ),
  ]),
  bool(
    "repl-throttling-enabled",
    false,
    "Slow down writers while a replica lags.",
    valkey(
      "Use `min-replicas-to-acknowledge` to make writers wait for replicas.",
    ),
  ),
  number(
    "cluster-replica-priority",
    0n,
    [0n, INT_MAX],
    "Rank of this replica in a failover.",
    valkey("Use `replica-priority`."),
  ),
  ...sharing(valkey("All connections have the same priority."), [
    string("priority-subnets", null, "Networks whose clients are preferred."),
    number(
      "maxclients-reserved",
      0n,
      [0n, UINT_MAX],
      "Part of `maxclients` that is kept for `priority-subnets`.",
    ),
    number(
      "priority-preemptive-poll-interval-us",
      2000n,
      [0n, INT_MAX],
      "Microseconds between polls of preferred connections.",
    ),
  ]),
  number(
    "maxmemory-scripts",
    0n,
    [-100n, LONG_MAX],
    "Memory limit of the script cache.",
    {
      ...valkey("The script cache has fixed limits."),
      form: "memory-or-percent",
      isHidden: true,
    },
  ),
  ...sharing(valkey("Every client is shown `tls-cert-file`."), [
    string("tls-alt-cert-file", null, "Second certificate of the server."),
    string("tls-alt-key-file", null, "Private key of the second certificate."),
    string("tls-alt-key-file-pass", null, "Passphrase of `tls-alt-key-file`.", {
      isSensitive: true,
    }),
  ]),
] as const;

/** Valkey's options for clusters. */
const VALKEY_CLUSTER_OPTIONS = [
  number(
    "cluster-databases",
    1n,
    [1n, INT_MAX],
    "Number of databases in a cluster.",
    {
      ...valkey("`databases` applies to a cluster, too."),
      isImmutable: true,
    },
  ),
  ...sharing(valkey(ONE_ADDRESS), [
    string(
      "cluster-announce-client-ipv4",
      null,
      "IPv4 address shown to clients.",
    ),
    string(
      "cluster-announce-client-ipv6",
      null,
      "IPv6 address shown to clients.",
    ),
    number("cluster-announce-client-port", 0n, PORTS, "Port shown to clients."),
    number(
      "cluster-announce-client-tls-port",
      0n,
      PORTS,
      "TLS port shown to clients.",
    ),
  ]),
  ...sharing(valkey(NO_GOSSIP), [
    number(
      "cluster-blacklist-ttl",
      60n,
      [0n, ULONG_MAX],
      "Seconds for which gossip about a forgotten node is ignored.",
      { isUnsigned: true },
    ),
    number(
      "cluster-message-gossip-perc",
      10n,
      [1n, 100n],
      "Percentage of the nodes that one gossip message describes.",
      { isHidden: true },
    ),
  ]),
  oneOf(
    "cluster-config-save-behavior",
    "sync",
    ["sync", "best-effort"],
    "Whether a failure to write `cluster-config-file` is fatal.",
    valkey("The cluster's state is in its store, not in that file."),
  ),
  number(
    "cluster-manual-failover-timeout",
    5000n,
    [1n, INT_MAX],
    "Milliseconds after which CLUSTER FAILOVER is abandoned.",
    valkey("Failovers follow AiKv's own protocol."),
  ),
  number(
    "cluster-slot-migration-log-max-len",
    1000n,
    [0n, LONG_MAX],
    "Number of finished slot migrations to keep.",
    valkey(OWN_TASK_LOG),
  ),
  number(
    "slot-migration-max-failover-repl-bytes",
    0n,
    [-1n, LONG_MAX],
    "Lag below which a slot migration pauses writes.",
    { ...valkey(OWN_CUTOVER), form: "memory", isMinusOneAllowed: true },
  ),
] as const;

/** Valkey's options for sockets. */
const VALKEY_NETWORK_OPTIONS = [
  string("unixsocketgroup", null, "Group that owns the Unix socket.", {
    ...valkey(
      "The socket belongs to the server's group. The server refuses to start if that would give the wrong group access.",
    ),
    isImmutable: true,
  }),
  number(
    "tls-auto-reload-interval",
    0n,
    [0n, INT_MAX],
    "Seconds between checks for renewed certificates.",
    valkey("Reload a renewed certificate with `CONFIG SET tls-cert-file`."),
  ),
  ...sharing({ ...valkey(NO_MPTCP), isImmutable: true }, [
    bool("mptcp", false, "Accept Multipath TCP connections."),
    bool(
      "repl-mptcp",
      false,
      "Use Multipath TCP for the connection to the master.",
    ),
  ]),
  ...sharing(valkey(NO_RDMA), [
    number("rdma-port", 0n, PORTS, "Port for RDMA."),
    special("rdma-bind", "Addresses for RDMA.", {
      isMultiArgument: true,
      default: (): string => "",
      parse: (args) => ({ value: args.map(untilNul).join(" ") }),
      format: (addresses) => addresses,
      rewrite: (addresses) =>
        addresses === ""
          ? []
          : [{ line: `rdma-bind ${quoteArgument(addresses)}`, isForced: true }],
      isUnchanged: (before, after) => before === after,
    }),
    number(
      "rdma-rx-size",
      1n << 20n,
      [64n << 10n, 16n << 20n],
      "Bytes of an RDMA receive buffer.",
      { isImmutable: true },
    ),
    number(
      "rdma-completion-vector",
      -1n,
      [-1n, 1024n],
      "Completion vector of RDMA queues.",
      { isImmutable: true },
    ),
  ]),
  bool("io-threads-always-active", false, "Use I/O threads under any load.", {
    ...valkey("I/O threads are always active."),
    isHidden: true,
  }),
  ...sharing({
    ...valkey("AiKv always copies values into replies."),
    isHidden: true,
  }, [
    number(
      "min-io-threads-avoid-copy-reply",
      7n,
      [0n, INT_MAX],
      "Number of I/O threads from which values are sent without copying.",
    ),
    number(
      "min-string-size-avoid-copy-reply",
      16384n,
      [0n, INT_MAX],
      "Minimum size of a value that is sent without copying.",
    ),
    number(
      "min-string-size-avoid-copy-reply-threaded",
      65536n,
      [0n, INT_MAX],
      "Minimum size of a value that is sent without copying when I/O threads are used.",
    ),
  ]),
] as const;

/** Valkey's other options. */
const VALKEY_OPTIONS = [
  bool(
    "extended-redis-compatibility",
    false,
    "Identify as Redis in replies.",
    valkey("AiKv always identifies as Redis."),
  ),
  oneOf(
    "import-mode",
    "no",
    ["yes", "no"],
    "Suspend expiry and eviction while a tool imports data.",
    {
      ...valkey("Only `no` is accepted; import by replication."),
      refused: {
        yes:
          "AiKv has no import mode: keys would expire and be evicted during the import. Import by replication (replicaof or aikv-follow) instead",
      },
    },
  ),
  string(
    "hash-seed",
    null,
    "Seed that makes SCAN cursors valid across nodes.",
    {
      ...valkey("A SCAN cursor is valid only in the process that returned it."),
      isImmutable: true,
    },
  ),
  string("debug-context", "", "For tests: text to include in crash reports.", {
    ...valkey("Crash reports do not include it."),
    isHidden: true,
  }),
  bool("enable-debug-assert", false, "For tests: run expensive assertions.", {
    ...valkey("AiKv has no assertions that an option turns on."),
    isHidden: true,
    isImmutable: true,
  }),
] as const;

/** Options of Redis 8 and Valkey 9 that have no effect in AiKv. */
export const FOREIGN_OPTIONS = [
  ...REDIS_OPTIONS,
  ...REDIS_8_12_OPTIONS,
  ...VALKEY_CLUSTER_OPTIONS,
  ...VALKEY_NETWORK_OPTIONS,
  ...VALKEY_OPTIONS,
  ...VALKEY_9_2_OPTIONS,
] as const;
