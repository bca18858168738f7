/**
 * Services of the server that commands run in, by subject in the folder of the same
 * name. The server implements them; commands never import it.
 */

import type { Call } from "./call.ts";
import type * as all from "./services/all.ts";
import type * as changes from "./services/changes.ts";
import type * as cluster from "./services/cluster.ts";
import type * as execution from "./services/execution.ts";
import type * as migrate from "./services/migrate_command.ts";
import type * as persistence from "./services/persistence.ts";
import type * as replication from "./services/replication.ts";

export type {
  ArchiveCheckpoint,
  ArchiveControl,
  ArchiveFigures,
  ArchivePosition,
  ArchiveRead,
  SlotChange,
} from "./services/archive.ts";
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
  BlockOptions,
  TrackingControl,
  TrackingOptions,
  WatchControl,
} from "./services/changes.ts";
export type {
  MeetingPlace,
  MoveState,
  MoveTask,
  SlotFigures,
  SlotKeys,
} from "./services/cluster.ts";
export type { PubSubControl } from "./services/messages.ts";
export type {
  BackfillProgress,
  KeyObserver,
  KeySelection,
  KeySubscription,
  ObserverControl,
  ObserverFailure,
  ObserverState,
} from "./services/observers.ts";
export type {
  MasterFigures,
  StreamFigures,
  SyncRequest,
} from "./services/replication.ts";
export type { Delivery, Shipment } from "./services/migrate_command.ts";
export type {
  Executor,
  RunningScript,
  ScriptFigures,
} from "./services/execution.ts";
export type { HotKeysControl } from "./services/hot_keys.ts";
export type {
  AofControl,
  LsmFigures,
  Persistence,
  PersistenceFigures,
  ReloadOptions,
} from "./services/persistence.ts";
export type {
  DebugSwitches,
  Lifecycle,
  MemoryReleaseControl,
  ProcessFigures,
  ServerFigures,
  ShutdownOptions,
} from "./services/process.ts";

/** Everything a command may use. */
export type Services = all.Services<Call>;
export type Blocking = changes.Blocking<Call>;
export type MoveControl = cluster.MoveControl<Call>;
export type ClusterControl = cluster.ClusterControl<Call>;
export type ScriptControl = execution.ScriptControl<Call>;
export type LsmControl = persistence.LsmControl<Call>;
export type MigrationControl = migrate.MigrationControl<Call>;
export type ReplicationControl = replication.ReplicationControl<Call>;
