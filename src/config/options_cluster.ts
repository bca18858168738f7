import { INT_MAX, LONG_MAX, ULONG_MAX } from "./numbers.ts";
import { bool, number, oneOf, special, string } from "./option_types.ts";
import {
  formatSlotStatistics,
  parseSlotStatistics,
} from "./slot_statistics.ts";

/** A shorter secret could be found by trying. */
const SECRET_BYTES_MIN = 16;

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
  bool("cluster-enabled", false, "Run as a node of a cluster.", {
    isImmutable: true,
  }),
  string(
    "cluster-store",
    "file:",
    "Where the nodes of a cluster agree. `file:`: in `~/.local/state/aikv-cluster`, for nodes on one machine; `file:/dir`: in this one; `etcd://host:port,host:port/prefix`: in an etcd; `etcds://user:password@host/prefix?cacert=ca.pem&cert=c.pem&key=k.pem`: by TLS.",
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
    "Whether AiKv compacts the history of an etcd, which affects all of its keys. `auto`: only while it holds none outside this cluster's prefix; `yes`: also then, keeping five minutes; `no`: somebody else does.",
    { since: "aikv" },
  ),
  string(
    "cluster-config-file",
    "nodes.conf",
    "File that tells which node this is. No two nodes may have the same.",
    {
      form: "path",
      isImmutable: true,
    },
  ),
  number(
    "cluster-node-timeout",
    15000n,
    [0n, LONG_MAX],
    "Milliseconds for which a node must be missing before it counts as failed.",
  ),
  number(
    "cluster-ping-interval",
    0n,
    [0n, LONG_MAX],
    "Test aid: milliseconds between pings.",
    {
      since: "7.4",
      isHidden: true,
      noop: "Nodes do not ping each other: they meet in the cluster's store.",
    },
  ),
  number(
    "cluster-port",
    0n,
    [0n, 65535n],
    "Port for the other nodes; 0 for port + 10000.",
    { isImmutable: true },
  ),
  number(
    "cluster-failover-timeout",
    500n,
    [50n, 3_600_000n],
    "Milliseconds without a sign of a master after which a replica takes its place. Nodes of one machine see at once that a process has ended.",
    { since: "aikv" },
  ),
  number(
    "cluster-busy-timeout",
    15_000n,
    [0n, 3_600_000n],
    "Milliseconds for which the other nodes of its shard wait for this node while one command blocks it; after that it counts as hung. With 0 they do not wait longer than for a dead node.",
    { since: "aikv" },
  ),
  number(
    "cluster-min-in-sync",
    1n,
    [1n, 100n],
    "So many nodes of a shard have each write before it is acknowledged; with fewer, the shard serves nobody. With 1, a master whose replicas are gone goes on alone.",
    { since: "aikv" },
  ),
  oneOf(
    "cluster-acknowledge",
    "replicas",
    ["replicas", "leader"],
    "Replies wait until all replicas in sync have what they tell of; `leader`: they do not, and a failover loses writes, as in Redis.",
    { since: "aikv" },
  ),
  number(
    "cluster-migration-barrier",
    1n,
    [0n, INT_MAX],
    "So many replicas stay with a master when another has none left, and is given one.",
  ),
  bool(
    "cluster-allow-replica-migration",
    true,
    "A replica that can be spared moves to a master that has lost all of its own, and a master that has lost its last slot to another follows that.",
  ),
  number(
    "cluster-replica-validity-factor",
    10n,
    [0n, INT_MAX],
    "How old a failing-over replica may be.",
    {
      alias: "cluster-slave-validity-factor",
      noop:
        "A replica takes over if it has all that was acknowledged, however long its link was down.",
    },
  ),
  bool("cluster-replica-no-failover", false, "Never fail over to this node.", {
    alias: "cluster-slave-no-failover",
  }),
  bool(
    "cluster-require-full-coverage",
    true,
    "Serve keys only while all slots are served.",
  ),
  bool(
    "cluster-allow-reads-when-down",
    false,
    "Serve reads while the cluster is down.",
  ),
  bool(
    "cluster-allow-pubsubshard-when-down",
    true,
    "Serve shard channels while the cluster is down.",
  ),
  number(
    "cluster-link-sendbuf-limit",
    0n,
    [0n, ULONG_MAX],
    "Bytes of published messages that may wait for another node; beyond that they are lost, and its link is made anew. 0 is 256 MB.",
    {
      form: "memory",
      isUnsigned: true,
    },
  ),
  string(
    "cluster-announce-ip",
    null,
    "Address at which others reach this node, if not that by which it was met.",
  ),
  string("cluster-announce-hostname", null, "Host name shown to clients.", {
    validate: checkHostname,
  }),
  string(
    "cluster-announce-human-nodename",
    null,
    "Name for this node in the logs of the others.",
    {
      since: "7.2",
      validate: checkNodename,
    },
  ),
  number(
    "cluster-announce-port",
    0n,
    [0n, 65535n],
    "Port at which others reach this node, if not its own; 0 is its own.",
  ),
  number(
    "cluster-announce-tls-port",
    0n,
    [0n, 65535n],
    "The same for TLS.",
  ),
  number(
    "cluster-announce-bus-port",
    0n,
    [0n, 65535n],
    "The same for the other nodes.",
  ),
  oneOf(
    "cluster-preferred-endpoint-type",
    "ip",
    ["ip", "hostname", "unknown-endpoint"],
    "How this node names others to clients; `unknown-endpoint`: by a port at the address that they know.",
  ),
  special(
    "cluster-slot-stats-enabled",
    "Metrics of each slot for `CLUSTER SLOT-STATS`: `no`, any of `cpu`, `net` and `mem`, or `yes` for all. `cpu` and `net` cost speed: every command is looked at.",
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
    "Zone that the server is in, for clients that prefer near ones.",
    { since: "aikv" },
  ),
  bool(
    "cluster-forward",
    false,
    "Answer for the keys of other shards, too: their nodes are asked.",
    { since: "aikv" },
  ),
  number(
    "cluster-direct-port-offset",
    0n,
    [0n, 32767n],
    "With `cluster-forward`, also listen this far above `port` and `tls-port` (below, if that exceeds 65535), and advertise those ports to cluster-aware clients: there a node answers for its own shard. 0 opens none.",
    { since: "aikv" },
  ),
  string(
    "cluster-secret",
    null,
    "Secret of the cluster's nodes, at least 16 characters. Nodes of one machine make their own if it is not set.",
    {
      isImmutable: true,
      isSensitive: true,
      since: "aikv",
      validate: checkSecret,
    },
  ),
] as const;
