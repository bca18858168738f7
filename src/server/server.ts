/** The server: puts the modules together, and does nothing itself. */

import type {
  AdjustableClock,
  Files,
  Network,
  Random,
  ReleasePages,
} from "../base/interfaces.ts";
import { JSON_HEAP_SHARE, OUTPUT_STALL_BYTES } from "../base/limits.ts";
import type { Client } from "../framework/client.ts";
import type { CommandTable } from "../framework/entries.ts";
import type {
  DebugSwitches,
  Lifecycle,
  LsmControl,
  ProcessFigures,
  ServerFigures,
  Services,
} from "../framework/services.ts";
import type { Config } from "../config/mod.ts";
import type { Core } from "../core/mod.ts";
import { Effects } from "../effects/mod.ts";
import { JsonDocuments } from "../json/mod.ts";
import {
  type ChangeLog,
  type EvictionResult,
  Keyspace,
  LocalExpiries,
} from "../keyspace/mod.ts";
import { BufferPeaks } from "../monitoring/stats/buffer_peaks.ts";
import { CommandLogs } from "../monitoring/stats/command_log.ts";
import { KeySizes } from "../monitoring/stats/key_sizes.ts";
import { LatencyMonitor } from "../monitoring/stats/latency.ts";
import type { Log } from "../monitoring/log/log.ts";
import { Trace } from "../monitoring/stats/trace.ts";
import { CommandStats, ServerStats } from "../monitoring/stats/stats.ts";
import { WallClock } from "../monitoring/stats/wall_clock.ts";
import { Notifications, PubSub } from "../pubsub/mod.ts";
import { BlockedKeys } from "./changes/blocking.ts";
import { LabelIndexes } from "../types/time_series/multi/node/label_indexes.ts";
import { Observers } from "./changes/observers/mod.ts";
import { Outcomes } from "./changes/outcomes.ts";
import { Tracking } from "./changes/tracking.ts";
import { Watches } from "./changes/watch.ts";
import { Arrivals } from "./clients/arrivals.ts";
import { Backlog } from "./clients/backlog.ts";
import { ClientEviction } from "./clients/client_eviction.ts";
import { LoginQueries } from "./clients/login_queries.ts";
import { Outbox } from "./clients/outbox.ts";
import { RetainedMemory } from "./clients/retained_memory.ts";
import { Registry } from "./clients/registry.ts";
import { Replies } from "./clients/replies.ts";
import { SendBuffers } from "./clients/send_buffers.ts";
import { UnflushedReplies } from "./clients/unflushed_replies.ts";
import { followConfiguration } from "./configuration.ts";
import { MemoryRelease } from "./memory_release.ts";
import { TransactionLedger } from "../persistence/mod.ts";
import { AppendOnly } from "../persistence/node/append_only.ts";
import type { LsmEngine } from "../persistence/node/lsm_engine.ts";
import { ServerPersistence } from "../persistence/node/persistence.ts";
import { ReplyGate } from "./clients/reply_gate.ts";
import { Access } from "./execution/access.ts";
import { Apply } from "../persistence/node/apply.ts";
import { Dispatcher } from "./execution/dispatch.ts";
import { CommandExecutor } from "./execution/executor.ts";
import { HeapDemand } from "./execution/heap_demand.ts";
import { HeapPressure } from "./execution/heap_pressure.ts";
import { HeapRoom } from "./execution/heap_room.ts";
import { Lane } from "./execution/lane.ts";
import { MemoryCheck } from "./execution/memory_check.ts";
import { Monitors } from "./execution/monitor.ts";
import { registerNames } from "./execution/names.ts";
import { Pause } from "./execution/pause.ts";
import { Refusals } from "./execution/refusals.ts";
import { CommandSizes } from "./execution/command_sizes.ts";
import { CpuTime } from "./execution/cpu_time.ts";
import { HotKeys } from "./execution/hot_keys.ts";
import { ShownArguments } from "./execution/shown_arguments.ts";
import { advanceTime } from "./execution/time_travel.ts";
import { Turns } from "./execution/turns.ts";
import type { Forwarding } from "../cluster/forwarding/node/forwarding.ts";
import { Replication } from "../replication/node/replication.ts";
import type { ClusterNode } from "../cluster/node/cluster_node.ts";
import { Search } from "../search/node/search.ts";
import { Migrations } from "../migrate/node/migrations.ts";
import { Scripting } from "../scripting/node/scripting.ts";
import { TYPE_TABLE } from "../types/derived.ts";

/** The world that a server is put into. */
export interface ServerParts {
  readonly core: Core;
  readonly config: Config;
  readonly table: CommandTable;
  readonly log: Log;
  readonly clock: AdjustableClock;
  readonly random: Random;
  readonly files: Files;
  readonly network: Network;
  readonly process: ProcessFigures;
  readonly releasePages?: ReleasePages;
  /** Whether reactors serve the plain connections of clients. */
  readonly hasReactor?: boolean;
  readonly lifecycle: Lifecycle;
  /** Calls back after the events that are waiting now have had their turn. */
  afterWaitingEvents(callback: () => void): void;
  /** Compiles `wasm/aikv_search.wasm`, when the first index needs it. */
  searchModule(): WebAssembly.Module;
}

/**
 * One AiKv server. Each part is given the server as the interface that it
 * declares (`ConnectionParts`, `DispatchParts`), and sees no more of it.
 */
export class Server implements Services, ServerFigures {
  readonly core: Core;
  readonly config: Config;
  readonly table: CommandTable;
  readonly log: Log;
  readonly clock: AdjustableClock;
  readonly random: Random;
  readonly files: Files;
  readonly network: Network;
  readonly process: ProcessFigures;
  readonly lifecycle: Lifecycle;
  readonly hasReactor: boolean;
  readonly afterWaitingEvents: (callback: () => void) => void;

  // The data, and the record of what happens to them.
  readonly effects: Effects;
  readonly keyspace: Keyspace;
  readonly localExpiries: LocalExpiries;
  readonly ledger: TransactionLedger;
  readonly json: JsonDocuments;
  readonly memoryRelease: MemoryRelease;
  /** Place of the data that are not in memory; set before anything is loaded. */
  engine: LsmEngine | undefined = undefined;
  /** Keys past their time stay until the master removes them. */
  followsMaster = false;
  /** Eviction is behind: the cron goes on with it. */
  isEvictionBehind = false;

  // Clients.
  readonly clients: Registry;
  readonly backlog: Backlog;
  readonly clientEviction: ClientEviction;
  readonly loginQueries = new LoginQueries();
  readonly outbox = new Outbox();
  readonly replies = new Replies();
  readonly arrivals: Arrivals;
  readonly sendBuffers = new SendBuffers();
  readonly pubsub: PubSub;
  readonly notifications: Notifications;

  // Execution.
  readonly turns: Turns;
  readonly access: Access;
  readonly memoryCheck: MemoryCheck;
  readonly heapPressure: HeapPressure;
  readonly retained: RetainedMemory;
  readonly heapRoom: HeapRoom;
  readonly heapDemand: HeapDemand;
  readonly refusals: Refusals;
  readonly dispatcher: Dispatcher;
  readonly executor: CommandExecutor;
  readonly lane: Lane;
  readonly monitors: Monitors;
  readonly pause: Pause;
  /** Runs the commands of logs. */
  readonly logRunner: Apply;
  readonly scripting: Scripting;
  readonly migration: Migrations;
  /** Present in a node of a cluster; set before anything is loaded. */
  cluster: ClusterNode | undefined = undefined;
  /** No commands are run: the process ends when it has saved and its sockets are closed. */
  isEnding = false;

  // Changes of keys, and those who want to know.
  readonly outcomes = new Outcomes();
  readonly watches: Watches;
  readonly blocking: BlockedKeys;
  readonly tracking: Tracking;
  readonly observers: Observers = new Observers(this);
  readonly search: Search;
  readonly seriesFinder: LabelIndexes = new LabelIndexes(this);

  // Durability.
  readonly #unflushed: UnflushedReplies = new UnflushedReplies(this);
  readonly replyGate: ReplyGate;
  readonly persistence: ServerPersistence;
  readonly appendOnly: AppendOnly;
  readonly replication: Replication;

  // Figures.
  readonly stats = new ServerStats();
  readonly commandStats: CommandStats;
  readonly commandLogs = new CommandLogs();
  readonly commandSizes: CommandSizes;
  readonly cpuTime: CpuTime;
  readonly hotKeys: HotKeys;
  readonly keySizes: KeySizes;
  readonly latency = new LatencyMonitor();
  readonly trace: Trace;
  readonly bufferPeaks = new BufferPeaks();
  readonly shownArguments: ShownArguments;
  readonly startupBytes: number;
  readonly emptyDatabaseBytes: number;
  /** Runs of the cron a second. */
  hz = 10;
  readonly debug: DebugSwitches = {
    activeExpire: true,
    cronPaused: false,
    dictResizing: true,
    skipsChecksums: false,
    denyScriptsDisabled: false,
    advanceTime: (durationMs) => advanceTime(this, durationMs),
  };
  readonly #wallClock: WallClock;

  constructor(parts: ServerParts) {
    const { core, config, table, clock, log } = parts;
    this.core = core;
    this.config = config;
    this.table = table;
    this.log = log;
    this.clock = clock;
    this.random = parts.random;
    this.files = parts.files;
    this.network = parts.network;
    this.arrivals = new Arrivals(parts.core);
    this.hasReactor = parts.hasReactor ?? false;
    this.process = parts.process;
    this.lifecycle = parts.lifecycle;
    this.afterWaitingEvents = parts.afterWaitingEvents;
    this.#wallClock = new WallClock(clock);
    this.trace = new Trace(clock);
    this.turns = new Turns(this);
    this.commandStats = new CommandStats(table.entries.length);
    this.stats.onTooManyErrors = (codes) => warnOfErrorLimit(log, codes);
    this.effects = new Effects(core);
    this.ledger = new TransactionLedger(core, this.effects);
    this.replyGate = new ReplyGate(this.effects, clock, this.#unflushed);
    const { databases } = config.values;
    this.keyspace = new Keyspace(core, this.effects, databases, TYPE_TABLE);
    this.localExpiries = new LocalExpiries(core, this.keyspace);
    const { capacity } = this.keyspace;
    capacity.jsonBytesMax = Math.floor(
      parts.process.heapLimitBytes() * JSON_HEAP_SHARE,
    );
    this.json = new JsonDocuments(
      core,
      capacity.jsonBytesMax,
      () => clock.monotonicMs(),
    );
    this.memoryRelease = new MemoryRelease(this, parts.releasePages);
    this.clients = new Registry(this);
    this.shownArguments = new ShownArguments(core, config);
    this.commandSizes = new CommandSizes(this);
    this.cpuTime = new CpuTime(this);
    this.hotKeys = new HotKeys(this);
    this.keySizes = new KeySizes(this);
    this.migration = new Migrations(this);
    this.search = new Search(this, parts.searchModule);
    const updateLane = () => this.updateLane();
    this.touched.onChange = () => this.lane.update();
    const retained = this.retained = new RetainedMemory(this);
    this.watches = new Watches(core, this.touched, this.outcomes, retained.add);
    this.blocking = new BlockedKeys(this);
    this.tracking = new Tracking({
      core,
      keys: this.touched,
      outcomes: this.outcomes,
      clientOf: (id) => this.clients.get(id),
      onChange: updateLane,
      keysMax: () => config.values.trackingTableMaxKeys,
      retained,
    });
    this.keyspace.onDrop = (isDone) => this.tracking.dropping(isDone);
    const onSubscribe = () => this.notifications.update() && updateLane();
    this.pubsub = new PubSub(core, onSubscribe, retained.add);
    this.notifications = new Notifications(this.keyspace, this.pubsub);
    this.pause = new Pause(() => {
      this.updateLane();
      if (this.pause.mode !== undefined) return;
      this.blocking.endPause();
      this.replication.endPause();
    }, () => this.turns.nowMs);
    this.clientEviction = new ClientEviction(this);
    this.backlog = new Backlog({
      usedBytes: () => core.x.memoryUsed(),
      maxBytes: () => capacity.effectiveLimit(config.values.maxmemory),
    });
    this.monitors = new Monitors(
      core,
      updateLane,
      () => this.shownArguments.texts(this.executor.call.entry),
      () => this.wallMicroseconds(),
    );
    this.persistence = new ServerPersistence(this);
    this.access = new Access(this, table);
    this.memoryCheck = new MemoryCheck(this);
    this.heapPressure = new HeapPressure(this);
    this.heapRoom = new HeapRoom(parts.process, clock);
    this.heapDemand = new HeapDemand(core, table, this.heapRoom);
    this.refusals = new Refusals(this);
    this.logRunner = new Apply(this, "load");
    this.appendOnly = new AppendOnly(this);
    this.replication = new Replication(this);
    this.lane = new Lane(this);
    this.scripting = new Scripting(this);
    registerNames(core, table);
    this.executor = new CommandExecutor(this, this);
    this.dispatcher = new Dispatcher(this, this, table);
    this.#forgetClosed();
    followConfiguration(this);
    this.startupBytes = core.x.memoryUsed();
    this.emptyDatabaseBytes = core.x.databaseOverhead(0) +
      core.x.databaseExpiresOverhead(0);
  }

  /** Parts that know a client forget it when it goes. */
  #forgetClosed(): void {
    const { clients } = this;
    clients.onClose((client) => {
      // A client that a script interrupts goes on; its transaction ends itself.
      if (this.scripting.isSuspended(client)) return;
      this.executor.discardTransaction(client);
    });
    clients.onClose((client) => this.monitors.remove(client));
    clients.onClose((client) => client.fieldsets?.discardAll());
    clients.onClose((client) => client.cancelWait());
    clients.onClose((client) => this.forwarding?.remove(client));
    clients.onClose((client) => this.tracking.remove(client));
    clients.onClose((client) => this.pubsub.unsubscribeAll(client));
    clients.onClose((client) => this.clientEviction.remove(client));
  }

  /** Present in a node of a cluster: the way to the others for clients' commands. */
  get forwarding(): Forwarding | undefined {
    return this.cluster?.forwarding;
  }

  // --------------------------------------- what commands know by other names

  get touched(): ChangeLog {
    return this.keyspace.changes;
  }

  get aof(): AppendOnly {
    return this.appendOnly;
  }

  get lsm(): LsmControl | undefined {
    return this.engine?.maintenance;
  }

  get figures(): ServerFigures {
    return this;
  }

  // ---------------------------------------------------------------- figures

  get watchedKeys(): number {
    return this.watches.count;
  }

  wallMicroseconds(): number {
    return this.#wallClock.microseconds();
  }

  settle(): void {
    this.turns.settle();
    this.scripting.settle();
  }

  // --------------------------------------------------------------- the lane

  /** Makes the lane end a turn that adds much to the output of `bytes`. */
  limitLane(bytes: number): void {
    const { capacity, outsideBytes } = this.keyspace;
    const limit = capacity.checkedLimit(this.config.values.maxmemory);
    const coreMax = limit === Infinity ? 0 : Math.max(1, limit - outsideBytes);
    this.core.x.laneLimits(
      bytes + OUTPUT_STALL_BYTES,
      this.engine?.memoryMax ?? coreMax,
    );
  }

  /** To be called when something changes that opens or closes the fast lane, or another shortcut. */
  updateLane(): void {
    this.#updateExpiry();
    this.refusals.update();
    this.lane.update();
    this.dispatcher.update();
    this.executor.update();
  }

  #updateExpiry(): void {
    const { keyspace, followsMaster, localExpiries } = this;
    const isHeld = this.pause.mode !== undefined || this.persistence.isLoading;
    const isWritable = followsMaster && !this.config.values.replicaReadOnly;
    keyspace.isExpiryPaused = isHeld || followsMaster;
    keyspace.isExpiredByWrites = isWritable && !isHeld;
    localExpiries.isNoting = isWritable;
    if (!followsMaster) localExpiries.clear();
  }

  // ----------------------------------------------------- between the modules

  /** Stops running commands, or goes on with them. */
  halt(isHalted: boolean): void {
    this.isEnding = isHalted;
    this.replication.follower.halt(isHalted);
    if (isHalted) return;
    for (const one of [...this.clients.connections.values()]) one.resume();
  }

  /**
   * Tells of the keys that changed, and serves the clients that waited for
   * them; `current` is the client whose turn it is, if it is anybody's.
   */
  settleTouched(current: Client | undefined): void {
    if (this.touched.isActive) {
      this.touched.drain();
      if (this.blocking.isReady) this.blocking.serve(current);
    }
    this.observers.settle();
  }

  /** After evicting, which began at `startMs` of the monotonic clock. */
  noteEviction(result: EvictionResult, startMs: number): void {
    const nowMs = this.clock.monotonicMs();
    this.stats.noteExceeded(result !== "ok", nowMs);
    this.isEvictionBehind = result === "running";
    this.latency.note("eviction-cycle", nowMs - startMs, this.turns.nowMs);
  }

  /** `lsm-churn`: takes all keys out of memory, so that commands look for them in the store. */
  churn(): void {
    if (this.engine === undefined || !this.config.values.lsmChurn) return;
    if (!this.scripting.isBusy) this.engine.evictAll();
  }

  /**
   * Calls back when no script or transaction is under way whose work may still be
   * taken back: at once, unless a script has been suspended.
   */
  readonly whenSettled = (callback: () => void): void => {
    if (this.core.x.undoIsOpen() === 0) callback();
    else this.afterWaitingEvents(() => this.whenSettled(callback));
  };
}

/** Logs that INFO errorstats has reached its limit of distinct error codes. */
function warnOfErrorLimit(log: Log, codes: readonly string[]): void {
  log.warning(
    "Errorstats stopped adding new errors because the number of errors reached the limit, may be misuse of lua error_reply, please check INFO ERRORSTATS, this can be re-enabled via CONFIG RESETSTAT.",
  );
  log.warning(`Current errors code list: ${codes.join(", ")}`);
}
