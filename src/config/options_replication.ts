import { INT_MAX, LONG_MAX } from "./numbers.ts";
import { bool, number, oneOf, string } from "./option_types.ts";

/** Masters and replicas. */
export const REPLICATION_OPTIONS = [
  // The other names are Valkey's.
  string("masterauth", null, "Password towards the master.", {
    alias: "primaryauth",
    form: "bytes",
    isSensitive: true,
  }),
  string("masteruser", null, "User towards the master.", {
    alias: "primaryuser",
    isSensitive: true,
  }),
  bool(
    "replica-serve-stale-data",
    true,
    "Serve reads, maybe of old data, while the master cannot be reached.",
    {
      alias: "slave-serve-stale-data",
    },
  ),
  bool("replica-read-only", true, "Refuse writes on a replica.", {
    alias: "slave-read-only",
  }),
  bool(
    "replica-ignore-maxmemory",
    true,
    "Evict nothing on a replica: its master does, and sends the deletions.",
    {
      alias: "slave-ignore-maxmemory",
    },
  ),
  bool(
    "replica-lazy-flush",
    false,
    "Free the old data later, in slices, when a full sync replaces them.",
    {
      alias: "slave-lazy-flush",
    },
  ),
  bool("replica-announced", true, "Whether Sentinel learns of this replica."),
  bool(
    "replica-ignore-disk-write-errors",
    false,
    "Let a replica go on when it cannot write to disk; otherwise it ends.",
  ),
  number(
    "replica-priority",
    100n,
    [0n, INT_MAX],
    "Sentinel prefers the replica with the lowest; 0 is never promoted.",
    {
      alias: "slave-priority",
    },
  ),
  string(
    "replica-announce-ip",
    null,
    "Address at which others reach this replica, if the master sees another one.",
    {
      alias: "slave-announce-ip",
    },
  ),
  number(
    "replica-announce-port",
    0n,
    [0n, 65535n],
    "Port at which others reach this replica, if not its own; 0 is its own.",
    {
      alias: "slave-announce-port",
    },
  ),
  bool(
    "repl-diskless-sync",
    true,
    "Send the snapshot of a full sync straight to the replicas, without a file.",
  ),
  number(
    "repl-diskless-sync-delay",
    5n,
    [0n, INT_MAX],
    "Seconds that a full sync without a file waits for more replicas, which share its snapshot.",
  ),
  number(
    "repl-diskless-sync-max-replicas",
    0n,
    [0n, INT_MAX],
    "Begin as soon as so many replicas wait; 0 always waits for the whole delay.",
  ),
  oneOf(
    "repl-diskless-load",
    "disabled",
    ["disabled", "on-empty-db", "swapdb", "flushdb", "flush-before-load"],
    "How a replica takes the snapshot: `disabled` by way of a file, `on-empty-db` without one if it has no data, `swapdb` without one, beside the old data, which stay until the new ones are whole; `flushdb` (Valkey: `flush-before-load`) without one, after deleting the old data.",
    { isDeniedLoading: true },
  ),
  number(
    "replica-full-sync-buffer-limit",
    0n,
    [0n, LONG_MAX],
    "Bytes of changes that a replica buffers during a full sync by two connections; 0 is the hard client-output-buffer-limit for replicas.",
    { form: "memory", since: "8" },
  ),
  bool(
    "dual-channel-replication-enabled",
    true,
    "Full syncs by two connections, if master and replica have it so and repl-diskless-sync is on: the changes behind a snapshot wait in the replica's memory, up to replica-full-sync-buffer-limit.",
    { since: "aikv", alias: "repl-rdb-channel" },
  ),
  bool("repl-disable-tcp-nodelay", false, "Send fewer, larger packets.", {
    noop: "A replica is sent all that has gathered in one write.",
  }),
  number(
    "repl-timeout",
    60n,
    [1n, INT_MAX],
    "Seconds of silence after which master and replica take the link for broken.",
  ),
  number(
    "repl-ping-replica-period",
    10n,
    [1n, INT_MAX],
    "Seconds between two pings to replicas.",
    { alias: "repl-ping-slave-period" },
  ),
  number(
    "repl-backlog-size",
    1n << 20n,
    [1n, LONG_MAX],
    "How much of the stream is kept for replicas that come back: one that has missed more needs a full sync.",
    {
      form: "memory",
      clampTo: [16384n, LONG_MAX],
    },
  ),
  number(
    "repl-backlog-ttl",
    3600n,
    [0n, LONG_MAX],
    "Seconds the backlog outlives the last replica; 0 for ever.",
  ),
  number(
    "min-replicas-to-write",
    0n,
    [0n, INT_MAX],
    "Refuse writes unless so many replicas are connected and heard of.",
    { alias: "min-slaves-to-write" },
  ),
  number(
    "min-replicas-max-lag",
    10n,
    [0n, INT_MAX],
    "Seconds of silence after which a replica does not count for min-replicas-to-write; 0 switches that off.",
    { alias: "min-slaves-max-lag" },
  ),
  number(
    "min-replicas-to-acknowledge",
    0n,
    [0n, 64n],
    "Replicas that must have executed everything that a reply tells of before it is sent.",
    { since: "aikv" },
  ),
] as const;
