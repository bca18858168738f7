/**
 * Services of the server that commands run in, by subject in the folder of the same
 * name. The server implements them; commands never import it.
 */

import type { Clock, Files, Random } from "../base/interfaces.ts";
import type { Config } from "../config/mod.ts";
import type { Core } from "../core/mod.ts";
import type { Effects } from "../effects/mod.ts";
import type { JsonDocuments } from "../types/json/documents/mod.ts";
import type { Keyspace } from "../keyspace/mod.ts";
import type { CommandLogs } from "../monitoring/stats/command_log.ts";
import type { KeySizes } from "../monitoring/stats/key_sizes.ts";
import type { LatencyMonitor } from "../monitoring/stats/latency.ts";
import type { Logs } from "../monitoring/log/log.ts";
import type { CommandStats, ServerStats } from "../monitoring/stats/stats.ts";
import type {
  Blocking,
  TrackingControl,
  WatchControl,
} from "./services/changes.ts";
import type {
  AccessControl,
  ClientRegistry,
  MonitorControl,
  PauseControl,
} from "./services/clients.ts";
import type {
  AofControl,
  LsmControl,
  Persistence,
} from "./services/persistence.ts";
import type { ClusterControl } from "./services/cluster.ts";
import type { CommandTable } from "./entries.ts";
import type { Executor, ScriptControl } from "./services/execution.ts";
import type { HotKeysControl } from "./services/hot_keys.ts";
import type { PubSubControl } from "./services/messages.ts";
import type { ReplicationControl } from "./services/replication.ts";
import type { MigrationControl } from "./services/migrate_command.ts";
import type {
  DebugSwitches,
  Lifecycle,
  ProcessFigures,
  ServerFigures,
} from "./services/process.ts";

export type {
  AccessControl,
  ClientRegistry,
  CommandPause,
  MonitorControl,
  PauseControl,
  PauseMode,
  PausePurpose,
} from "./services/clients.ts";
export type {
  Blocking,
  BlockOptions,
  TrackingControl,
  TrackingOptions,
  WatchControl,
} from "./services/changes.ts";
export type {
  ClusterControl,
  MeetingPlace,
  MoveControl,
  MoveState,
  MoveTask,
  SlotFigures,
  SlotKeys,
} from "./services/cluster.ts";
export type { PubSubControl } from "./services/messages.ts";
export type {
  MasterFigures,
  ReplicationControl,
  StreamFigures,
  SyncRequest,
} from "./services/replication.ts";
export type {
  Delivery,
  MigrationControl,
  Shipment,
} from "./services/migrate_command.ts";
export type {
  Executor,
  RunningScript,
  ScriptControl,
  ScriptFigures,
} from "./services/execution.ts";
export type { HotKeysControl } from "./services/hot_keys.ts";
export type {
  AofControl,
  LsmControl,
  LsmFigures,
  Persistence,
  PersistenceFigures,
  ReloadOptions,
} from "./services/persistence.ts";
export type {
  DebugSwitches,
  Lifecycle,
  ProcessFigures,
  ServerFigures,
  ShutdownOptions,
} from "./services/process.ts";

/** Everything a command may use. */
export interface Services {
  readonly core: Core;
  readonly keyspace: Keyspace;
  readonly effects: Effects;
  readonly json: JsonDocuments;
  readonly config: Config;
  readonly table: CommandTable;
  readonly clients: ClientRegistry;
  readonly pause: PauseControl;
  readonly watches: WatchControl;
  readonly blocking: Blocking;
  readonly pubsub: PubSubControl;
  readonly tracking: TrackingControl;
  readonly executor: Executor;
  readonly access: AccessControl;
  readonly scripting: ScriptControl;
  readonly monitors: MonitorControl;
  readonly migration: MigrationControl;
  readonly aof: AofControl;
  /** Undefined where all data are in memory. */
  readonly lsm: LsmControl | undefined;
  readonly replication: ReplicationControl;
  /** Undefined where the server is no node of a cluster. */
  readonly cluster: ClusterControl | undefined;
  readonly lifecycle: Lifecycle;
  readonly persistence: Persistence;
  readonly commandLogs: CommandLogs;
  readonly hotKeys: HotKeysControl;
  readonly keySizes: KeySizes;
  readonly latency: LatencyMonitor;
  readonly stats: ServerStats;
  readonly commandStats: CommandStats;
  readonly debug: DebugSwitches;
  readonly process: ProcessFigures;
  readonly figures: ServerFigures;
  readonly log: Logs;
  readonly clock: Clock;
  readonly random: Random;
  readonly files: Files;
}
