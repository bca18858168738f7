import { bool, number, oneOf, string } from "./option_types.ts";
import { checkPeers } from "./peers.ts";

/** The cluster's options that lower layers read. src/cluster/options.ts has the others. */
export const SHARED_CLUSTER_OPTIONS = [
  bool("cluster-enabled", false, "Run as a cluster node.", {
    alias: "multi-raft",
    // Tools that copy `CONFIG GET *` know which of Redis's options they cannot set.
    isAliasHidden: true,
    isImmutable: true,
  }),
  string(
    "cluster-peers",
    "",
    "Cluster bus addresses of other nodes, as `host:port,host:port`. After its start, the node checks that each is reachable and uses the same `cluster-store` and `cluster-secret`, and logs what to do if not. It does not join them.",
    { alias: "peers", isImmutable: true, since: "aikv", validate: checkPeers },
  ),
  string(
    "cluster-certificates",
    null,
    "Folder with `authorities.crt`, `own.crt` and `own.key`. With it, all connections between nodes use mutual TLS and the cluster bus port, independently of the `tls-` options. Setting it again reads the files again.",
    { form: "path", isVolatile: true, since: "aikv" },
  ),
  oneOf(
    "cluster-acknowledge",
    "replicas",
    ["replicas", "leader"],
    "`replicas`: synchronous replication; a reply waits until all in-sync replicas have the writes that it reflects. `leader`: asynchronous replication, as in Redis; a failover can lose acknowledged writes.",
    { since: "aikv" },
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
  number(
    "cluster-direct-port-offset",
    5000n,
    [0n, 32767n],
    "With `cluster-forward`, open direct ports this far above `port` and `tls-port` (below, if that would exceed 65535) and advertise them to cluster-aware clients. On a direct port, a node answers only for its own shard. With 0 there are none, and with several shards such clients count and scan every key once per master.",
    { since: "aikv" },
  ),
] as const;
