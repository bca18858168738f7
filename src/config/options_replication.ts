import { bool } from "./option_types.ts";

/** The options of replicas that the layers below src/replication read. */
export const REPLICATION_OPTIONS = [
  bool("replica-read-only", true, "Refuse writes on a replica.", {
    alias: "slave-read-only",
  }),
  bool(
    "replica-ignore-maxmemory",
    true,
    "Do not evict keys on a replica; it applies the master's evictions instead.",
    {
      alias: "slave-ignore-maxmemory",
    },
  ),
  bool(
    "replica-lazy-flush",
    false,
    "Free the old data in the background when a full sync replaces it.",
    {
      alias: "slave-lazy-flush",
    },
  ),
] as const;
