/**
 * The services as one interface. A call holds the services, and some services take a
 * call, so they have its type as a parameter. ../services.ts fills that in.
 */

import type { EventEmitter } from "node:events";
import type { ClassOf } from "../../base/instances.ts";
import type { Effects } from "../../effects/mod.ts";
import type { JsonDocuments } from "../../json/mod.ts";
import type { Keyspace } from "../../keyspace/mod.ts";
import type { CommandLogs } from "../../monitoring/stats/command_log.ts";
import type { KeySizes } from "../../monitoring/stats/key_sizes.ts";
import type { LatencyMonitor } from "../../monitoring/stats/latency.ts";
import type {
  CommandStats,
  ServerStats,
} from "../../monitoring/stats/stats.ts";
import type { Trace } from "../../monitoring/stats/trace.ts";
import type { Background } from "../chore.ts";
import type { Client } from "../client.ts";
import type { TransientMemory } from "../transient_memory.ts";
import type { Blocking, TrackingControl, WatchControl } from "./changes.ts";
import type {
  AccessControl,
  ClientRegistry,
  MonitorControl,
  PauseControl,
} from "./clients.ts";
import type { Environment } from "./environment.ts";
import type { Executor, TurnClock } from "./execution.ts";
import type { HotKeysControl } from "./hot_keys.ts";
import type { PubSubControl } from "./messages.ts";
import type { ObserverControl } from "./observers.ts";
import type {
  DebugSwitches,
  MemoryReleaseControl,
  ServerFigures,
  ServerState,
} from "./process.ts";
import type { Replicator, ScriptRunner, Sharding } from "./roles.ts";
import type { Engine } from "./storage.ts";

/** Events of the whole server, with the arguments of their listeners. */
export interface ServerEvents<Call> {
  /** FLUSHDB or FLUSHALL has emptied databases, and is about to reply. */
  flushed: [call: Call, firstDb: number];
  /** FLUSHALL has ended, and every listener of `flushed` has run. */
  flushedAll: [];
  /** SWAPDB has exchanged two databases. As in Redis, tracking does not report that. */
  swapped: [];
  /** No pause is in force any more. */
  unpaused: [];
  /** Commands stop before the final save, or continue because that has failed. */
  halted: [isHalted: boolean];
  /** Clients are let in from now on. */
  accepting: [];
  /** The server listens on other ports. */
  portsChanged: [];
  /** A user has been added, changed or removed. */
  usersChanged: [];
  /** The cache of scripts has a new one, whose text is a byte string; or has been emptied. */
  scriptCached: [text: string];
  scriptsFlushed: [];
  /** CONFIG RESETSTAT */
  statisticsReset: [];
  /** CLIENT KILL is about to close the connection of a replica. */
  replicaKilled: [];
}

/** Everything that a command, or a part of the server, may use. */
export interface Services<Call> extends Environment<Call> {
  readonly state: ServerState;
  readonly events: EventEmitter<ServerEvents<Call>>;
  readonly keyspace: Keyspace;
  readonly effects: Effects;
  readonly json: JsonDocuments;
  readonly transient: TransientMemory;

  readonly clients: ClientRegistry;
  /** Counts memory that is retained for clients outside the core, or released. */
  readonly retained: {
    readonly add: (bytes: number) => void;
    addQueued(client: Client, frame: number): void;
    removeQueued(client: Client): void;
  };
  readonly access: AccessControl;
  /** `rename-command`, which a client that says it is a tool can lift in part. */
  readonly renamed: { admitTool(client: Client): void };
  readonly pause: PauseControl;
  readonly turns: TurnClock;
  readonly executor: Executor<Call>;

  readonly watches: WatchControl;
  readonly blocking: Blocking<Call>;
  readonly pubsub: PubSubControl;
  readonly tracking: TrackingControl;
  readonly observers: ObserverControl;

  readonly monitors: MonitorControl;
  readonly commandLogs: CommandLogs;
  readonly hotKeys: HotKeysControl;
  readonly keySizes: KeySizes;
  readonly latency: LatencyMonitor;
  readonly trace: Trace;
  readonly stats: ServerStats;
  readonly commandStats: CommandStats;
  readonly debug: DebugSwitches;
  readonly memoryRelease: MemoryReleaseControl;
  readonly scheduler: Background;
  readonly figures: ServerFigures;

  readonly scripting: ScriptRunner | undefined;
  readonly replication: Replicator<Call>;
  /** Undefined where all data is in memory. */
  readonly engine: Engine<Call>;
  /** Undefined on a standalone server. */
  readonly cluster: Sharding<Call> | undefined;

  /** The state of a subsystem, by its class. The subsystem must be part of the server. */
  get<State extends object>(kind: ClassOf<State>): State;
  /** The same for a subsystem that may be absent. */
  find<State extends object>(kind: ClassOf<State>): State | undefined;
  /** To be called when an admission rule comes into force or ends, or a shortcut opens or closes. */
  updateAdmission(): void;
  /** Makes the fast lane end a turn that adds much to an output of `bytes`. */
  limitLane(bytes: number): void;
  /**
   * Publishes the keys that have changed, and serves the clients that are blocked on
   * them. `current` is the client whose turn it is, if it is anybody's.
   */
  settleChanges(current: Client | undefined): void;
  /** Whether others may use the data: no script is half done, and nothing can be rolled back. */
  readonly isSettled: boolean;
  /** Calls back when `isSettled`: at once, unless a script is suspended. */
  readonly whenSettled: (callback: () => void) => void;
}
