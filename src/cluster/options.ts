/** The options that only a node of a cluster reads. */

import {
  type Config,
  type ConfigValues,
  INT_MAX,
  LONG_MAX,
  option,
  ULONG_MAX,
} from "../config/mod.ts";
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
  return /^[\x21-\x7e\x80-\xff]*$/.test(name) &&
      !/[!#$%&()*+:;<>?@[\]^{|}~,="'\\]/.test(name)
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

export const SENTINEL_PORT_OPTION = option.number(
  "cluster-sentinel-port",
  0n,
  [0n, 65535n],
  "Port on which this node tells clients that are configured for Sentinel where the master is. 0 disables it.",
  { since: "aikv" },
);

export const CLUSTER_OPTIONS = [
  option.string(
    "cluster-store",
    "file:",
    "Where the cluster keeps its topology. For nodes on one machine: `file:` (in `~/.local/state/aikv-cluster`) or `file:/dir`. For etcd: `etcd://host:port,host:port/prefix`, or with TLS `etcds://user:password@host/prefix?cacert=ca.pem&cert=c.pem&key=k.pem`. `CONFIG SET` can change all but the prefix of an etcd address, and reads its files again.",
    {
      form: "path",
      isVolatile: true,
      isSensitive: true,
      since: "aikv",
      validate: checkStore,
    },
  ),
  option.oneOf(
    "cluster-store-compaction",
    "auto",
    ["auto", "yes", "no"],
    "Whether AiKv compacts etcd's history, which affects all keys in etcd. `auto`: only if etcd has no keys outside this cluster's prefix. `yes`: a shared etcd too, keeping five minutes of history. `no`: never.",
    { since: "aikv" },
  ),
  option.string(
    "cluster-config-file",
    "nodes.conf",
    "File that holds this node's identity. Each node needs its own.",
    {
      form: "path",
      isImmutable: true,
    },
  ),
  option.number(
    "cluster-node-timeout",
    15000n,
    [0n, LONG_MAX],
    "Milliseconds for which a node must be unreachable before it is marked as failed. Failover is governed by `cluster-failover-timeout`.",
  ),
  option.number(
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
  option.number(
    "cluster-port",
    0n,
    [0n, 65535n],
    "Port of the cluster bus; 0 means the client port plus 10000.",
    { isImmutable: true },
  ),
  option.number(
    "cluster-failover-timeout",
    500n,
    [50n, 3_600_000n],
    "Milliseconds for which a master must be unreachable before a replica takes over. Nodes on the same machine detect a process exit without waiting.",
    { since: "aikv" },
  ),
  option.number(
    "cluster-busy-timeout",
    -1n,
    [-1n, 3_600_000n],
    "Milliseconds for which the other nodes of the shard wait while a command blocks this node, before they treat it as failed. With -1, the value of `cluster-node-timeout` applies. With 0, they wait no longer than for a dead node.",
    { since: "aikv" },
  ),
  option.number(
    "cluster-min-in-sync",
    0n,
    [0n, 100n],
    "Minimum number of nodes, including the master, that must have a write before it is acknowledged. With fewer in sync, the shard is down. With 1, a master continues alone when its replicas fail. 0 means [2 in a shard of three or more nodes](../operating/cluster-failures.md#two-copies-of-every-write), and otherwise 1.",
    { since: "aikv" },
  ),
  option.bool(
    "cluster-compare-replicas",
    true,
    "Let a master compare its keys with its replicas' in the background. A replica that differs is not elected.",
    { since: "aikv" },
  ),
  option.number(
    "cluster-migration-barrier",
    1n,
    [0n, INT_MAX],
    "Number of replicas that a master must keep when one of its replicas migrates to a master that has none.",
  ),
  option.bool(
    "cluster-allow-replica-migration",
    true,
    "Let a spare replica migrate to a master that has lost all of its replicas, and let a master that loses its last slot become a replica of the new owner.",
  ),
  option.number(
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
  option.bool(
    "cluster-replica-no-failover",
    false,
    "Do not promote this replica automatically, unless no other node has the data.",
    {
      alias: "cluster-slave-no-failover",
      substitution: {
        words: ["if-empty"],
        as: "no",
        reason:
          "A replica is only promoted automatically if it has its master's data.",
      },
    },
  ),
  option.bool(
    "cluster-require-full-coverage",
    true,
    "Stop serving all keys while any slot is unavailable.",
  ),
  option.bool(
    "cluster-allow-reads-when-down",
    false,
    "Serve reads while the cluster is down.",
  ),
  option.bool(
    "cluster-allow-pubsubshard-when-down",
    true,
    "Serve sharded pub/sub while the cluster is down.",
  ),
  option.number(
    "cluster-link-sendbuf-limit",
    0n,
    [0n, ULONG_MAX],
    "Maximum size in bytes of the pub/sub messages queued for another node. Beyond it, they are dropped and the connection is reopened. 0 means 256 MiB.",
    {
      form: "memory",
      isUnsigned: true,
    },
  ),
  option.string(
    "cluster-announce-ip",
    null,
    "Address that this node advertises; by default, the address at which it was met.",
    // Blanks and line breaks separate the fields of CLUSTER NODES.
    { validate: (text) => /[\t-\r ]/.test(text) ? checkHostname(text) : null },
  ),
  option.string(
    "cluster-announce-hostname",
    null,
    "Host name that this node advertises to clients.",
    {
      validate: checkHostname,
    },
  ),
  option.string(
    "cluster-announce-human-nodename",
    null,
    "Name of this node in logs, `INFO cluster` and `CLUSTER MEMBERS`.",
    {
      alias: "node-id",
      since: "7.2",
      validate: checkNodename,
    },
  ),
  option.number(
    "cluster-announce-port",
    0n,
    [0n, 65535n],
    "Client port that this node advertises; 0 means the port it listens on.",
  ),
  option.number(
    "cluster-announce-tls-port",
    0n,
    [0n, 65535n],
    "TLS client port that this node advertises; 0 means the port it listens on.",
  ),
  option.number(
    "cluster-announce-bus-port",
    0n,
    [0n, 65535n],
    "Cluster bus port that this node advertises; 0 means the port it listens on.",
  ),
  option.oneOf(
    "cluster-preferred-endpoint-type",
    "ip",
    ["ip", "hostname", "unknown-endpoint"],
    "How redirections and `CLUSTER SLOTS` identify nodes. With `unknown-endpoint` they give only a port, and clients reuse the address they connected to.",
  ),
  option.special(
    "cluster-slot-stats-enabled",
    "Per-slot metrics to collect for `CLUSTER SLOT-STATS`: `no`, any of `cpu`, `net` and `mem`, or `yes` for all. `cpu` and `net` reduce throughput, because every command is measured.",
    {
      isMultiArgument: true,
      default: (): number => 0,
      parse: (args) => parseSlotStatistics(args),
      format: formatSlotStatistics,
    },
    { since: "8" },
  ),
  option.bool(
    "cluster-forward-parallel",
    false,
    "Let a client's pipelined commands for different shards take effect in any order, which saves a round trip and the locks. Commands on one key stay in order, but other clients can see a later write before an earlier one.",
    { since: "aikv", scope: "cluster" },
  ),
  option.bool(
    "cluster-transaction-fsync",
    true,
    "Sync the log for each cross-shard transaction, whatever `appendfsync` says. With `no` it is only written, and a transaction can be split if all nodes of a shard lose power.",
    { since: "aikv", scope: "cluster" },
  ),
  option.number(
    "cluster-shared-port",
    0n,
    [0n, 65535n],
    "With `cluster-forward`, a port on which nodes of one machine listen together. Linux spreads its connections over them. 0 disables it.",
    { since: "aikv" },
  ),
  option.number(
    "cluster-shared-port-nodes",
    0n,
    [0n, 1000n],
    "How many nodes of a machine listen on `cluster-shared-port`. With 0, one does for each doubling of the machine's cores, up to five, and all do once a node has more than 100 clients. A node that has had a client there keeps listening.",
    { since: "aikv" },
  ),
  SENTINEL_PORT_OPTION,
  option.string(
    "cluster-sentinel-name",
    "mymaster",
    "Name by which clients ask for the master on `cluster-sentinel-port`.",
    {
      isImmutable: true,
      since: "aikv",
      validate: (name) =>
        /^[^\t-\r ,]{1,128}$/.test(name)
          ? null
          : "must have 1 to 128 characters, without blanks or commas",
    },
  ),
  option.string(
    "cluster-sentinel-password",
    null,
    "Password of `cluster-sentinel-port`. Without one, its clients can read the nodes' addresses, but start a failover only if the default user needs no password and has every command.",
    { isSensitive: true, since: "aikv" },
  ),
  option.bool(
    "cluster-sentinel-tls",
    false,
    "Serve `cluster-sentinel-port` over TLS, with the certificates and client authentication of `tls-port`.",
    { isImmutable: true, since: "aikv" },
  ),
  option.string(
    "cluster-secret",
    null,
    "Shared secret with which cluster nodes authenticate each other, at least 16 characters long. Nodes on one machine generate one if it is not set.",
    { isSensitive: true, since: "aikv", validate: checkSecret },
  ),
  option.string(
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

/** The values of the server's options and of the cluster's. */
export type ClusterValues = ConfigValues<typeof CLUSTER_OPTIONS[number]>;

/** The current values of a server's options, including the cluster's. */
export function optionsOf(
  { config }: { readonly config: Config },
): ClusterValues {
  return config.of(CLUSTER_OPTIONS).values;
}
