/** The server without its subsystems: data, clients, and the command lifecycle between them. */

import type { SetTimer } from "../base/platform.ts";
import { setTimer } from "../base/sleep.ts";
import { assert } from "../base/assert.ts";
import { EventEmitter } from "node:events";
import type {
  AdjustableClock,
  Files,
  Network,
  Random,
  ReleasePages,
} from "../base/interfaces.ts";
import { JSON_HEAP_SHARE } from "../base/limits.ts";
import type { Client } from "../framework/client.ts";
import type {
  DebugSwitches,
  Engine,
  Environment,
  ProcessFigures,
  Replicator,
  ScriptRunner,
  ServerEvents,
  ServerFigures,
  ServerState,
  Services,
  Sharding,
} from "../framework/services.ts";
import { TransientMemory } from "../framework/transient_memory.ts";
import type { Config } from "../config/mod.ts";
import { type Core, FORM_AIKV } from "../core/mod.ts";
import { Effects } from "../effects/mod.ts";
import { JsonDocuments } from "../json/mod.ts";
import {
  type ChangeLog,
  Keyspace,
  LocalExpiries,
  type TypeTable,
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
import { Observers } from "./changes/observers/mod.ts";
import { Outcomes } from "./changes/outcomes.ts";
import { Tracking } from "./changes/tracking.ts";
import { Watches } from "./changes/watch.ts";
import { BufferRoom } from "./clients/buffer_room.ts";
import { ClientEviction } from "./clients/client_eviction.ts";
import { RetainedMemory } from "./clients/retained_memory.ts";
import { Registry } from "./clients/registry.ts";
import { MEMORY_ENGINE } from "./memory_engine.ts";
import { MemoryRelease } from "./memory_release.ts";
import { Scheduler } from "./scheduler.ts";
import type { ReplyGate } from "./clients/reply_gate.ts";
import { Access } from "./execution/access.ts";
import { CommandLifecycle } from "./execution/command_lifecycle.ts";
import { HeapDemand } from "./execution/heap_demand.ts";
import { HeapPressure } from "./execution/heap_pressure.ts";
import { HeapRoom } from "./execution/heap_room.ts";
import { Lane } from "./execution/lane.ts";
import { MemoryCheck } from "./execution/memory_check.ts";
import { Monitors } from "./execution/monitor.ts";
import { registerNames } from "./execution/names.ts";
import { RenamedCommands } from "./execution/renamed_commands.ts";
import { Pause } from "./execution/pause.ts";
import { Admission } from "./execution/admission.ts";
import { CommandSizes } from "./execution/command_sizes.ts";
import { CpuTime } from "./execution/cpu_time.ts";
import { HotKeys } from "./execution/hot_keys.ts";
import { ShownArguments } from "./execution/shown_arguments.ts";
import { advanceTime } from "./execution/time_travel.ts";
import { Turns } from "./execution/turns.ts";
import type { SubsystemOf } from "./subsystem.ts";
import type { ServerLifecycle } from "./lifecycle.ts";
import { type ClassOf, Instances } from "../base/instances.ts";
import { recordEffect } from "../framework/propagation.ts";
import { Accounting } from "./execution/accounting.ts";
import { Invoker } from "./execution/invoker.ts";
import { Rejections } from "./execution/rejections.ts";
import { Suspension } from "./execution/suspension.ts";
import { Conversion } from "./execution/conversion.ts";
import {
  clientRules,
  memoryRules,
  ordinaryTest,
  requestRules,
} from "./execution/core_rules.ts";

/** A subsystem of a server (subsystem.ts). */
export type Subsystem = SubsystemOf<Server>;

/** The role of replication while no subsystem fills it. */
const NO_REPLICAS: Replicator = {
  propagate: recordEffect,
  hasRedisReplicas: false,
  noteForeign: () => {},
  refuseUnfit: () => {},
  noteWritten: () => {},
  isRelay: () => false,
  dumpFormOf: () => FORM_AIKV,
  unsentBytesOf: () => undefined,
};

/**
 * Creates the parts of a server, each from those before it. Handlers see it as
 * `Services`, and subsystems as it is. `assemble` (assembly.ts) completes it.
 */
export class Server implements Services, ServerFigures {
  readonly core: Core;
  readonly config: Config;
  readonly table: Environment["table"];
  readonly log: Log;
  readonly clock: AdjustableClock;
  readonly random: Random;
  readonly files: Files;
  readonly network: Network;
  readonly process: ProcessFigures;
  readonly lifecycle: ServerLifecycle;
  readonly releasePages: ReleasePages | undefined;
  readonly hasReactor: boolean;
  readonly afterWaitingEvents: (callback: () => void) => void;
  readonly isEmbedded: boolean;
  readonly setTimer: SetTimer;
  readonly compileModule: (path: string) => WebAssembly.Module;

  readonly state: ServerState = {
    isLoading: false,
    unsignedLog: undefined,
    isScriptBusy: false,
    followsMaster: false,
    isEnding: false,
    isEvictionBehind: false,
    hz: 10,
  };
  readonly events: EventEmitter<ServerEvents> = new EventEmitter();

  // Subsystems, their state, and the roles that they fill before any data is loaded.
  readonly subsystems: readonly Subsystem[];
  readonly #provided = new Instances();
  scripting: ScriptRunner | undefined = undefined;
  replication: Replicator = NO_REPLICAS;
  engine: Engine = MEMORY_ENGINE;
  cluster: Sharding | undefined = undefined;

  // The data, and the record of what happens to it.
  readonly effects: Effects;
  readonly keyspace: Keyspace;
  readonly localExpiries: LocalExpiries;
  readonly json: JsonDocuments;
  readonly transient: TransientMemory;
  readonly memoryRelease: MemoryRelease;
  readonly conversion: Conversion = new Conversion(this);

  readonly scheduler: Scheduler = new Scheduler(
    this,
    (slice) => this.setTimer(slice, 0),
  );

  // Clients.
  readonly clients: Registry;
  readonly clientEviction: ClientEviction;
  readonly bufferRoom: BufferRoom;
  readonly replyGate: ReplyGate;

  // Execution.
  readonly access: Access;
  readonly renamed: RenamedCommands;
  readonly memoryCheck: MemoryCheck;
  readonly heapPressure: HeapPressure;
  readonly retained: RetainedMemory;
  readonly heapRoom: HeapRoom;
  readonly pause: Pause;
  readonly admission: Admission;
  readonly lane: Lane;
  readonly turns: Turns;
  readonly executor: CommandLifecycle;

  // Changes of keys, and their readers.
  readonly outcomes = new Outcomes();
  readonly changeLog: ChangeLog;
  readonly watches: Watches;
  readonly blocking: BlockedKeys;
  readonly tracking: Tracking;
  readonly observers: Observers = new Observers(this);
  readonly pubsub: PubSub;
  readonly notifications: Notifications;

  // Monitoring.
  readonly stats = new ServerStats();
  readonly commandStats: CommandStats;
  readonly commandLogs = new CommandLogs();
  readonly commandSizes: CommandSizes;
  readonly cpuTime: CpuTime;
  readonly hotKeys: HotKeys;
  readonly keySizes: KeySizes;
  readonly latency = new LatencyMonitor();
  readonly trace: Trace;
  readonly monitors: Monitors;
  readonly bufferPeaks = new BufferPeaks();
  readonly shownArguments: ShownArguments;
  startupBytes = 0;
  emptyDatabaseBytes = 0;
  readonly debug: DebugSwitches = {
    activeExpire: true,
    cronPaused: false,
    dictResizing: true,
    skipsChecksums: false,
    denyScriptsDisabled: false,
    advanceTime: (durationMs) => advanceTime(this, this.turns, durationMs),
  };
  readonly #wallClock: WallClock;

  constructor(
    environment: Environment & { readonly lifecycle: ServerLifecycle },
    types: TypeTable,
    subsystems: readonly Subsystem[],
  ) {
    const { core, config, table, clock, log, process } = environment;
    this.core = core;
    this.config = config;
    this.table = table;
    this.log = log;
    this.clock = clock;
    this.random = environment.random;
    this.files = environment.files;
    this.network = environment.network;
    this.process = process;
    this.lifecycle = environment.lifecycle;
    this.releasePages = environment.releasePages;
    this.hasReactor = environment.hasReactor;
    this.afterWaitingEvents = environment.afterWaitingEvents;
    this.isEmbedded = environment.isEmbedded ?? false;
    this.setTimer = environment.setTimer ?? setTimer;
    this.compileModule = environment.compileModule;
    this.subsystems = subsystems;
    const updateAdmission = (): void => this.updateAdmission();

    this.effects = new Effects(core);
    const { databases } = config.values;
    this.keyspace = new Keyspace(core, this.effects, databases, types);
    this.localExpiries = new LocalExpiries(core, this.keyspace);
    const { capacity } = this.keyspace;
    capacity.jsonBytesMax = Math.floor(
      process.heapLimitBytes() * JSON_HEAP_SHARE,
    );
    this.json = new JsonDocuments(core, capacity.jsonBytesMax);
    this.transient = new TransientMemory(
      core,
      this.keyspace,
      () => this.bufferRoom.wake(),
    );
    this.memoryRelease = new MemoryRelease(this);

    this.#wallClock = new WallClock(clock);
    this.trace = new Trace(clock);
    this.commandStats = new CommandStats(table.entries.length);
    this.stats.onTooManyErrors = (codes) => warnOfErrorLimit(log, codes);
    this.shownArguments = new ShownArguments(core, config);
    this.commandSizes = new CommandSizes(this, this.shownArguments);
    this.cpuTime = new CpuTime(this);
    this.hotKeys = new HotKeys(this);
    this.keySizes = new KeySizes(core, databases, clock);
    this.monitors = new Monitors(this, this.shownArguments);

    this.clientEviction = new ClientEviction(this);
    this.bufferRoom = new BufferRoom(
      this,
      this.clientEviction,
      () => this.clients.connections,
    );
    this.access = new Access(this);
    this.renamed = new RenamedCommands(core, table, this.access);
    this.pause = new Pause(() => this.#followPause(), () => this.turns.nowMs);
    this.memoryCheck = new MemoryCheck(this);
    this.heapPressure = new HeapPressure(this, this.memoryCheck);
    this.heapRoom = new HeapRoom(process, clock);
    const retained = this.retained = new RetainedMemory(this, this.memoryCheck);

    this.changeLog = this.keyspace.changes;
    this.watches = new Watches(
      core,
      this.changeLog,
      this.outcomes,
      retained.add,
    );
    this.tracking = new Tracking({
      core,
      keys: this.changeLog,
      outcomes: this.outcomes,
      clientOf: (id) => this.clients.get(id),
      keysMax: () => config.values.trackingTableMaxKeys,
      retained,
    });
    this.keyspace.onDrop = (isDone) => this.tracking.dropping(isDone);
    const onSubscribe = () => this.notifications.update() && updateAdmission();
    this.pubsub = new PubSub(core, onSubscribe, retained.add);
    this.notifications = new Notifications(this.keyspace, this.pubsub);

    this.admission = this.#newAdmission();
    const { admission, commandSizes, hotKeys, pause, changeLog, tracking } =
      this;
    const { access: { rights }, clientEviction, observers, outcomes } = this;
    const lane = new Lane(this, admission, rights, commandSizes, hotKeys);
    this.lane = lane;
    this.turns = new Turns(this, lane, hotKeys, pause, tracking, observers);
    const executor = this.executor = this.#newExecutor();
    this.blocking = new BlockedKeys(
      this,
      outcomes,
      changeLog,
      admission,
      executor,
    );
    this.clients = new Registry(
      this,
      executor,
      lane,
      this.turns,
      clientEviction,
      this.bufferRoom,
    );
    this.replyGate = this.clients.replyGate;
    registerNames(core, table);
    this.clients.onClose((client) => this.#forget(client));
  }

  #newAdmission(): Admission {
    const { core, table, heapRoom, memoryCheck, retained } = this;
    const heapDemand = new HeapDemand(core, table, heapRoom);
    const guards = { memoryCheck, heapDemand, retained };
    const isOrdinary = ordinaryTest(this, this.access, guards);
    const admission = new Admission(this, isOrdinary);
    admission.add(
      ...requestRules(this, this.access),
      ...memoryRules(admission, this.clientEviction, guards),
      ...clientRules(admission, this.pause),
      this.conversion.rule,
      this.bufferRoom.rule,
    );
    return admission;
  }

  #newExecutor(): CommandLifecycle {
    const { admission, lane, monitors, tracking, turns } = this;
    return new CommandLifecycle(this, {
      admission,
      rejections: new Rejections(this, monitors, tracking),
      turns,
      lane,
      invoker: new Invoker(this, this.outcomes, this.heapPressure),
      accounting: new Accounting(
        this,
        turns,
        monitors,
        this.shownArguments,
        this.cpuTime,
        this.commandSizes,
        this.hotKeys,
      ),
      tracking,
    });
  }

  /** Releases what a client that has gone still holds. */
  #forget(client: Client): void {
    // A suspended script goes on, and its transaction ends by itself.
    if (!(client.wait instanceof Suspension)) {
      this.executor.discardTransaction(client);
    }
    this.monitors.remove(client);
    client.resetAttachments();
    client.cancelWait();
    this.tracking.remove(client);
    this.pubsub.unsubscribeAll(client);
    this.clientEviction.remove(client);
  }

  #followPause(): void {
    this.updateAdmission();
    if (this.pause.mode !== undefined) return;
    this.blocking.endPause();
    this.events.emit("unpaused");
  }

  // --------------------------------------------------------------- subsystems

  /** Keeps the state of a subsystem, which `get` then finds by its class. Returns it. */
  provide<State extends object>(state: State): State {
    return this.#provided.add(state);
  }

  get<State extends object>(kind: ClassOf<State>): State {
    return this.#provided.find(kind) ??
      assert.fail(`no subsystem provides ${kind.name}`);
  }

  find<State extends object>(kind: ClassOf<State>): State | undefined {
    return this.#provided.find(kind);
  }

  // ------------------------------------------------------------------ metrics

  get figures(): ServerFigures {
    return this;
  }

  get watchedKeys(): number {
    return this.watches.count;
  }

  wallMicroseconds(): number {
    return this.#wallClock.microseconds();
  }

  settle(): void {
    this.turns.settle();
    this.scripting?.settle();
  }

  // ----------------------------------------------------------------- the lane

  limitLane(bytes: number): void {
    const { capacity, outsideBytes } = this.keyspace;
    const { maxmemory } = this.config.values;
    capacity.limitTemporary(maxmemory);
    const limit = capacity.checkedLimit(maxmemory);
    const coreMax = limit === Infinity ? 0 : Math.max(1, limit - outsideBytes);
    this.core.x.laneLimits(
      bytes + this.bufferRoom.turnBytes,
      this.engine.memoryMax ?? coreMax,
    );
  }

  updateAdmission(): void {
    this.#updateExpiry();
    this.admission.update();
    this.executor.update();
  }

  #updateExpiry(): void {
    const { keyspace, localExpiries } = this;
    const { followsMaster, isLoading } = this.state;
    const isHeld = this.pause.mode !== undefined || isLoading;
    const isWritable = followsMaster && !this.config.values.replicaReadOnly;
    keyspace.isExpiryPaused = isHeld || followsMaster;
    keyspace.isExpiredByWrites = isWritable && !isHeld;
    localExpiries.isNoting = isWritable;
    if (!followsMaster) localExpiries.clear();
  }

  // ----------------------------------------------------- between the modules

  /** Stops running commands, or goes on with them. */
  halt(isHalted: boolean): void {
    this.state.isEnding = isHalted;
    this.events.emit("halted", isHalted);
    if (isHalted) return;
    for (const one of [...this.clients.connections.values()]) one.resume();
  }

  settleChanges(current: Client | undefined): void {
    if (this.changeLog.isActive) {
      this.changeLog.drain();
      if (this.blocking.isReady && this.isSettled) this.blocking.serve(current);
    }
    this.observers.settle();
  }

  get isSettled(): boolean {
    // With `lua-transactional no`, a script has no undo log.
    return !this.state.isScriptBusy && this.core.x.undoIsOpen() === 0;
  }

  readonly whenSettled = (callback: () => void): void => {
    if (this.isSettled) callback();
    else this.afterWaitingEvents(() => this.whenSettled(callback));
  };
}

/** Logs that INFO errorstats has reached its limit of distinct error codes. */
function warnOfErrorLimit(log: Log, codes: readonly string[]): void {
  log.warning(
    "Errorstats stopped adding new errors: there are too many distinct error codes, perhaps from a script's redis.error_reply. CONFIG RESETSTAT resumes the counting.",
  );
  log.warning(`Current errors code list: ${codes.join(", ")}`);
}
