import { INT_MAX, LONG_MAX, ULONG_MAX } from "./numbers.ts";
import { bool, number, oneOf, special, string } from "./option_types.ts";
import { checkPeers } from "./peers.ts";
import {
  formatSlotStatistics,
  parseSlotStatistics,
} from "./slot_statistics.ts";

/** A shorter secret could be found by trying. */
export const SECRET_BYTES_MIN = 16;
/** The value of `cluster-secret-alternate` that stands for the secret beside a `file:` store. */
export const GENERATED_SECRET = "generated";

/** Longest host name, with its terminator. */
const HOST_NAME_BYTES_MAX = 256;

function checkHostname(name: string): string | null {
  if (name.length >= HOST_NAME_BYTES_MAX) {
    return `Hostnames must be less than ${HOST_NAME_BYTES_MAX} characters`;
  }
  return /^[A-Za-z0-9.-]*$/.test(name)
    ? null
    : "Hostnames may only contain alphanumeric characters, hyphens or dots";
}

function checkNodename(name: string): string | null {
  return /^[\x21-\x7e]*$/.test(name) &&
      !/[!#$%&()*+:;<>?@[\]^{|}~,="'/\\]/.test(name)
    ? null
    : "Announced human node name contained invalid character";
}

function checkStore(location: string): string | null {
  return /^(?:file:|etcds?:\/\/[^/]+)/.test(location)
    ? null
    : "must be file:, file:/a/folder, or etcd://host:port,host:port/prefix";
}

function checkSecret(secret: string): string | null {
  return secret === "" || secret.length >= SECRET_BYTES_MIN
    ? null
    : `must have at least ${SECRET_BYTES_MIN} characters`;
}

/** A node of a cluster. */
export const CLUSTER_OPTIONS = [
  bool("cluster-enabled", false, "Run as a cluster node.", {
    alias: "multi-raft",
    // Tools that copy `CONFIG GET *` know which of Redis's options they cannot set.
    isAliasHidden: true,
    isImmutable: true,
  }),
  string(
    "cluster-store",
    "file:",
    "Where the cluster keeps its topology. For nodes on one machine: `file:` (in `~/.local/state/aikv-cluster`) or `file:/dir`. For etcd: `etcd://host:port,host:port/prefix`, or with TLS `etcds://user:password@host/prefix?cacert=ca.pem&cert=c.pem&key=k.pem`.",
    {
      form: "path",
      isImmutable: true,
      isSensitive: true,
      since: "aikv",
      validate: checkStore,
    },
  ),
  oneOf(
    "cluster-store-compaction",
    "auto",
    ["auto", "yes", "no"],
    "Whether AiKv compacts etcd's history, which affects all keys in etcd. `auto`: only if etcd has no keys outside this cluster's prefix. `yes`: a shared etcd too, keeping five minutes of history. `no`: never.",
    { since: "aikv" },
  ),
  string(
    "cluster-peers",
    "",
    "Cluster bus addresses of other nodes, as `host:port,host:port`. After its start, the node checks that each is reachable and uses the same `cluster-store` and `cluster-secret`, and logs what to do if not. It does not join them.",
    { alias: "peers", isImmutable: true, since: "aikv", validate: checkPeers },
  ),
  string(
    "cluster-config-file",
    "nodes.conf",
    "File that holds this node's identity. Each node needs its own.",
    {
      form: "path",
      isImmutable: true,
    },
  ),
  number(
    "cluster-node-timeout",
    15000n,
    [0n, LONG_MAX],
    "Milliseconds for which a node must be unreachable before it is marked as failed. Failover is governed by `cluster-failover-timeout`.",
  ),
  number(
    "cluster-ping-interval",
    0n,
    [0n, LONG_MAX],
    "For tests: milliseconds between gossip pings.",
    {
      since: "7.4",
      isHidden: true,
      noop: "Nodes do not gossip: they agree through the cluster's store.",
    },
  ),
  number(
    "cluster-port",
    0n,
    [0n, 65535n],
    "Port of the cluster bus; 0 means the client port plus 10000.",
    { isImmutable: true },
  ),
  number(
    "cluster-failover-timeout",
    500n,
    [50n, 3_600_000n],
    "Milliseconds for which a master must be unreachable before a replica takes over. Nodes on the same machine detect a process exit without waiting.",
    { since: "aikv" },
  ),
  number(
    "cluster-busy-timeout",
    -1n,
    [-1n, 3_600_000n],
    "Milliseconds for which the other nodes of the shard wait while a command blocks this node, before they treat it as failed. With -1, the value of `cluster-node-timeout` applies. With 0, they wait no longer than for a dead node.",
    { since: "aikv" },
  ),
  number(
    "cluster-min-in-sync",
    1n,
    [1n, 100n],
    "Minimum number of nodes, including the master, that must have a write before it is acknowledged. With fewer in sync, the shard is down. With 1, a master continues alone when its replicas fail.",
    { since: "aikv" },
  ),
  oneOf(
    "cluster-acknowledge",
    "replicas",
    ["replicas", "leader"],
    "`replicas`: synchronous replication; a reply waits until all in-sync replicas have the writes that it reflects. `leader`: asynchronous replication, as in Redis; a failover can lose acknowledged writes.",
    { since: "aikv" },
  ),
  number(
    "cluster-migration-barrier",
    1n,
    [0n, INT_MAX],
    "Number of replicas that a master must keep when one of its replicas migrates to a master that has none.",
  ),
  bool(
    "cluster-allow-replica-migration",
    true,
    "Let a spare replica migrate to a master that has lost all of its replicas, and let a master that loses its last slot become a replica of the new owner.",
  ),
  number(
    "cluster-replica-validity-factor",
    10n,
    [0n, INT_MAX],
    "Limit on how long a replica may have been disconnected and still be promoted.",
    {
      alias: "cluster-slave-validity-factor",
      noop:
        "A replica takes over if it has every acknowledged write, however long its link was down.",
    },
  ),
  bool(
    "cluster-replica-no-failover",
    false,
    "Do not promote this replica automatically, unless no other node has the data.",
    {
      alias: "cluster-slave-no-failover",
    },
  ),
  bool(
    "cluster-require-full-coverage",
    true,
    "Stop serving all keys while any slot is unavailable.",
  ),
  bool(
    "cluster-allow-reads-when-down",
    false,
    "Serve reads while the cluster is down.",
  ),
  bool(
    "cluster-allow-pubsubshard-when-down",
    true,
    "Serve sharded pub/sub while the cluster is down.",
  ),
  number(
    "cluster-link-sendbuf-limit",
    0n,
    [0n, ULONG_MAX],
    "Maximum size in bytes of the pub/sub messages queued for another node. Beyond it, they are dropped and the connection is reopened. 0 means 256 MiB.",
    {
      form: "memory",
      isUnsigned: true,
    },
  ),
  string(
    "cluster-announce-ip",
    null,
    "Address that this node advertises; by default, the address at which it was met.",
    // Blanks and line breaks separate the fields of CLUSTER NODES.
    { validate: (text) => /\s/.test(text) ? checkHostname(text) : null },
  ),
  string(
    "cluster-announce-hostname",
    null,
    "Host name that this node advertises to clients.",
    {
      validate: checkHostname,
    },
  ),
  string(
    "cluster-announce-human-nodename",
    null,
    "Name of this node in logs, `INFO cluster` and `CLUSTER MEMBERS`.",
    {
      alias: "node-id",
      since: "7.2",
      validate: checkNodename,
    },
  ),
  number(
    "cluster-announce-port",
    0n,
    [0n, 65535n],
    "Client port that this node advertises; 0 means the port it listens on.",
  ),
  number(
    "cluster-announce-tls-port",
    0n,
    [0n, 65535n],
    "TLS client port that this node advertises; 0 means the port it listens on.",
  ),
  number(
    "cluster-announce-bus-port",
    0n,
    [0n, 65535n],
    "Cluster bus port that this node advertises; 0 means the port it listens on.",
  ),
  oneOf(
    "cluster-preferred-endpoint-type",
    "ip",
    ["ip", "hostname", "unknown-endpoint"],
    "How redirections and `CLUSTER SLOTS` identify nodes. With `unknown-endpoint` they give only a port, and clients reuse the address they connected to.",
  ),
  special(
    "cluster-slot-stats-enabled",
    "Per-slot metrics to collect for `CLUSTER SLOT-STATS`: `no`, any of `cpu`, `net` and `mem`, or `yes` for all. `cpu` and `net` reduce throughput, because every command is measured.",
    {
      isMultiArgument: true,
      default: (): number => 0,
      parse: (args) => parseSlotStatistics(args),
      format: formatSlotStatistics,
      rewrite: (bits) => [{
        line: `cluster-slot-stats-enabled ${formatSlotStatistics(bits)}`,
        isForced: bits !== 0,
      }],
    },
    { since: "8" },
  ),
  string(
    "availability-zone",
    "",
    "Availability zone that the server reports, for clients that prefer nearby nodes.",
    { since: "valkey" },
  ),
  bool(
    "cluster-forward",
    false,
    "Forward commands for the keys of other shards to their nodes, instead of replying with `MOVED`.",
    { since: "aikv" },
  ),
  bool(
    "cluster-forward-parallel",
    true,
    "Run a client's pipelined commands in all shards at once. Commands on one key stay in order, but other clients can see a later write before an earlier one in another shard. With `no`, a pipeline waits whenever it changes shards.",
    { since: "aikv" },
  ),
  number(
    "cluster-direct-port-offset",
    0n,
    [0n, 32767n],
    "With `cluster-forward`, open direct ports this far above `port` and `tls-port` (below, if that would exceed 65535) and advertise them to cluster-aware clients. On a direct port, a node answers only for its own shard. 0 disables them.",
    { since: "aikv" },
  ),
  string(
    "cluster-secret",
    null,
    "Shared secret with which cluster nodes authenticate each other, at least 16 characters long. Nodes on one machine generate one if it is not set.",
    { isSensitive: true, since: "aikv", validate: checkSecret },
  ),
  string(
    "cluster-secret-alternate",
    null,
    "Second secret that this node accepts from other nodes while `cluster-secret` is being rotated; `generated` stands for the generated one.",
    {
      isSensitive: true,
      since: "aikv",
      validate: (secret) =>
        secret === GENERATED_SECRET ? null : checkSecret(secret),
    },
  ),
] as const;
