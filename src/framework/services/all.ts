/**
 * The services as one interface. A call holds the services, and some services take a
 * call, so they have its type as a parameter. ../services.ts fills that in.
 */

import type { Clock, Files, Random } from "../../base/interfaces.ts";
import type { Config } from "../../config/mod.ts";
import type { Core } from "../../core/mod.ts";
import type { Effects } from "../../effects/mod.ts";
import type { JsonDocuments } from "../../json/mod.ts";
import type { SeriesFinder } from "../../types/time_series/multi/finder.ts";
import type { Keyspace } from "../../keyspace/mod.ts";
import type { CommandLogs } from "../../monitoring/stats/command_log.ts";
import type { KeySizes } from "../../monitoring/stats/key_sizes.ts";
import type { LatencyMonitor } from "../../monitoring/stats/latency.ts";
import type { Logs } from "../../monitoring/log/log.ts";
import type {
  CommandStats,
  ServerStats,
} from "../../monitoring/stats/stats.ts";
import type { TransactionLedger } from "../../persistence/mod.ts";
import type { Blocking, TrackingControl, WatchControl } from "./changes.ts";
import type {
  AccessControl,
  ClientRegistry,
  MonitorControl,
  PauseControl,
} from "./clients.ts";
import type { AofControl, LsmControl, Persistence } from "./persistence.ts";
import type { ClusterControl } from "./cluster.ts";
import type { CommandTable } from "../entries.ts";
import type { Executor, ScriptControl } from "./execution.ts";
import type { HotKeysControl } from "./hot_keys.ts";
import type { PubSubControl } from "./messages.ts";
import type { ObserverControl } from "./observers.ts";
import type { ReplicationControl } from "./replication.ts";
import type { SearchControl } from "./search.ts";
import type { MigrationControl } from "./migrate_command.ts";
import type {
  DebugSwitches,
  Lifecycle,
  MemoryReleaseControl,
  ProcessFigures,
  ServerFigures,
} from "./process.ts";
import type { CommandDefinition } from "../metadata.ts";

/** Everything a command may use. */
export interface Services<Call> {
  readonly core: Core;
  readonly keyspace: Keyspace;
  readonly effects: Effects;
  readonly ledger: TransactionLedger;
  readonly json: JsonDocuments;
  readonly config: Config;
  readonly table: CommandTable<CommandDefinition<Call>>;
  readonly clients: ClientRegistry;
  /** Counts memory that is retained for clients outside the core, or released. */
  readonly retained: { readonly add: (bytes: number) => void };
  readonly pause: PauseControl;
  readonly watches: WatchControl;
  readonly blocking: Blocking<Call>;
  readonly pubsub: PubSubControl;
  readonly tracking: TrackingControl;
  readonly observers: ObserverControl;
  readonly search: SearchControl<Call>;
  readonly seriesFinder: SeriesFinder<Call>;
  readonly executor: Executor;
  readonly access: AccessControl;
  readonly scripting: ScriptControl<Call>;
  readonly monitors: MonitorControl;
  readonly migration: MigrationControl<Call>;
  readonly aof: AofControl;
  /** Undefined where all data are in memory. */
  readonly lsm: LsmControl<Call> | undefined;
  readonly replication: ReplicationControl<Call>;
  /** Undefined where the server is no node of a cluster. */
  readonly cluster: ClusterControl<Call> | undefined;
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
  /** Whether reactors serve the plain connections of clients. */
  readonly hasReactor: boolean;
  readonly memoryRelease: MemoryReleaseControl;
  readonly figures: ServerFigures;
  readonly log: Logs;
  readonly clock: Clock;
  readonly random: Random;
  readonly files: Files;
}
