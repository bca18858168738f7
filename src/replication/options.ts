/** The options of masters and replicas. */

import { type ConfigValues, INT_MAX, LONG_MAX, option } from "../config/mod.ts";

export const REPLICATION_OPTIONS = [
  // The other names are Valkey's.
  option.string(
    "masterauth",
    null,
    "Password with which a replica authenticates to its master.",
    {
      alias: "primaryauth",
      form: "bytes",
      isSensitive: true,
    },
  ),
  option.string(
    "masteruser",
    null,
    "ACL user as which a replica authenticates to its master.",
    {
      alias: "primaryuser",
      isSensitive: true,
    },
  ),
  option.bool(
    "replica-serve-stale-data",
    true,
    "Let a replica serve reads, which may be stale, while its link to the master is down.",
    {
      alias: "slave-serve-stale-data",
    },
  ),
  option.bool(
    "replica-announced",
    true,
    "Whether Sentinel reports this replica to clients.",
    { scope: "node" },
  ),
  option.bool(
    "replica-ignore-disk-write-errors",
    false,
    "Keep a replica running when it cannot write to disk. With `no`, it exits.",
  ),
  option.number(
    "replica-priority",
    100n,
    [0n, INT_MAX],
    "Priority for promotion: Sentinel prefers the replica with the lowest value, and never promotes one with 0.",
    {
      alias: "slave-priority",
      scope: "node",
    },
  ),
  option.string(
    "replica-announce-ip",
    null,
    "Address that this replica reports to its master, for use behind NAT.",
    {
      alias: "slave-announce-ip",
      scope: "node",
    },
  ),
  option.number(
    "replica-announce-port",
    0n,
    [0n, 65535n],
    "Port that this replica reports to its master; 0 means the port it listens on.",
    {
      alias: "slave-announce-port",
      scope: "node",
    },
  ),
  option.bool(
    "repl-diskless-sync",
    true,
    "Stream the snapshot of a full sync directly to the replicas, without writing a file.",
  ),
  option.number(
    "repl-diskless-sync-delay",
    5n,
    [0n, INT_MAX],
    "Seconds that a diskless full sync waits, so that more replicas can share its snapshot.",
  ),
  option.number(
    "repl-diskless-sync-max-replicas",
    0n,
    [0n, INT_MAX],
    "Start a diskless full sync as soon as this many replicas are waiting; 0 always waits for the whole delay.",
  ),
  option.oneOf(
    "repl-diskless-load",
    "disabled",
    ["disabled", "on-empty-db", "swapdb", "flushdb", "flush-before-load"],
    "How a replica loads the snapshot of a full sync. `disabled`: through a file. `on-empty-db`: from the socket if the replica has no data. `swapdb`: from the socket, keeping the old data until the load completes. `flushdb` (in Valkey, `flush-before-load`): from the socket, after deleting the old data.",
    { isDeniedLoading: true },
  ),
  option.number(
    "replica-full-sync-buffer-limit",
    0n,
    [0n, LONG_MAX],
    "Maximum size of the writes that a replica buffers during a dual-channel full sync; 0 uses the hard `client-output-buffer-limit` for replicas.",
    { form: "memory", since: "8" },
  ),
  option.bool(
    "dual-channel-replication-enabled",
    true,
    "Send the snapshot of a full sync over a second connection, so that concurrent writes are buffered on the replica rather than the master. Both servers must enable it, and the master needs `repl-diskless-sync`.",
    { since: "valkey", alias: "repl-rdb-channel" },
  ),
  option.bool(
    "repl-disable-tcp-nodelay",
    false,
    "Send fewer, larger packets to replicas.",
    {
      noop:
        "AiKv always batches the pending data for a replica into one write.",
    },
  ),
  option.number(
    "repl-timeout",
    60n,
    [1n, INT_MAX],
    "Seconds without data after which a master or replica drops the replication link.",
  ),
  option.number(
    "repl-ping-replica-period",
    10n,
    [1n, INT_MAX],
    "Seconds between the master's pings to its replicas.",
    { alias: "repl-ping-slave-period" },
  ),
  option.number(
    "repl-backlog-size",
    1n << 20n,
    [1n, LONG_MAX],
    "Size of the replication backlog. A replica that has missed more than this needs a full sync.",
    {
      form: "memory",
      clampTo: [16384n, LONG_MAX],
    },
  ),
  option.number(
    "repl-backlog-ttl",
    3600n,
    [0n, LONG_MAX],
    "Seconds for which a master keeps the backlog after its last replica disconnects; 0 keeps it forever, as a cluster always does.",
  ),
  option.number(
    "min-replicas-to-write",
    0n,
    [0n, INT_MAX],
    "Refuse writes unless this many replicas are connected and within `min-replicas-max-lag`; 0 disables the check.",
    { alias: "min-slaves-to-write" },
  ),
  option.number(
    "min-replicas-max-lag",
    10n,
    [0n, INT_MAX],
    "Seconds since its last acknowledgement after which a replica does not count for `min-replicas-to-write`; 0 disables the check.",
    { alias: "min-slaves-max-lag" },
  ),
  option.number(
    "min-replicas-to-acknowledge",
    0n,
    [0n, 64n],
    "Synchronous replication: hold each reply until this many replicas have applied every write that it reflects; 0 replicates asynchronously.",
    { since: "aikv" },
  ),
] as const;

/** The values of these options, and of the server's own. */
export type ReplicationValues = ConfigValues<
  typeof REPLICATION_OPTIONS[number]
>;
