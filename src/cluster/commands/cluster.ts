/** CLUSTER: the view that clients and tools have of a cluster, and changes of it. */

import type { CommandSpec } from "../../framework/spec.ts";
import { clusterCompare, clusterResync } from "./consistency.ts";
import { clusterSyncslots } from "./foreign_migration.ts";
import {
  clusterCountkeysinslot,
  clusterFlushslot,
  clusterGetkeysinslot,
  clusterKeyslot,
} from "./keys.ts";
import {
  clusterBumpepoch,
  clusterFailover,
  clusterForget,
  clusterMeet,
  clusterPreferred,
  clusterReplicate,
  clusterReset,
  clusterSaveconfig,
  clusterSetConfigEpoch,
} from "./members.ts";
import {
  clusterCancelslotmigrations,
  clusterGetslotmigrations,
  clusterMigrateslots,
  clusterMigration,
} from "./moves.ts";
import { clusterSlotStats } from "./slot_stats.ts";
import {
  clusterAddslots,
  clusterAddslotsrange,
  clusterDelslots,
  clusterDelslotsrange,
  clusterFlushslots,
  clusterSetslot,
} from "./slots.ts";
import {
  clusterCountFailureReports,
  clusterHelp,
  clusterInfo,
  clusterLinks,
  clusterMembers,
  clusterMyid,
  clusterMyshardid,
  clusterNodes,
  clusterReplicas,
  clusterShards,
  clusterSlaves,
  clusterSlots,
} from "./views.ts";
import { clusterHotprefixes } from "./hot_prefixes.ts";
import { clusterScanstep } from "./scan_step.ts";

/** `CLUSTER` */
export const cluster: CommandSpec = {
  name: "cluster",
  summary: "Inspects and changes the cluster's topology.",
  since: "3.0.0",
  group: "cluster",
  complexity: "Varies by subcommand",
  arity: -2,
  flags: [],
  traits: { scope: "node", inStream: { role: "slots" } },
  subcommands: [
    clusterAddslots,
    clusterAddslotsrange,
    clusterBumpepoch,
    clusterCancelslotmigrations,
    clusterCompare,
    clusterCountFailureReports,
    clusterCountkeysinslot,
    clusterDelslots,
    clusterDelslotsrange,
    clusterFailover,
    clusterFlushslot,
    clusterFlushslots,
    clusterForget,
    clusterGetkeysinslot,
    clusterGetslotmigrations,
    clusterHelp,
    clusterHotprefixes,
    clusterInfo,
    clusterKeyslot,
    clusterLinks,
    clusterMeet,
    clusterMembers,
    clusterMigrateslots,
    clusterMigration,
    clusterMyid,
    clusterMyshardid,
    clusterNodes,
    clusterPreferred,
    clusterReplicas,
    clusterReplicate,
    clusterReset,
    clusterResync,
    clusterSaveconfig,
    clusterScanstep,
    clusterSetConfigEpoch,
    clusterSetslot,
    clusterShards,
    clusterSlaves,
    clusterSlotStats,
    clusterSlots,
    clusterSyncslots,
  ],
};
