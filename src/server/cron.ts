/**
 * Background work, `hz` times a second and in between: expiring, evicting,
 * resizing tables, freeing, defragmenting, backfills, closing idle clients, sampling
 * rates. All of it in slices of a millisecond, so that no command waits for it.
 */

import type { Clock } from "../base/interfaces.ts";
import { FREE_BATCH, RESIZE_BATCH, SLICE_MS } from "../base/limits.ts";
import type { Client } from "../framework/client.ts";
import type { DebugSwitches } from "../framework/services.ts";
import type { Config } from "../config/mod.ts";
import type { Core } from "../core/mod.ts";
import type { Effects } from "../effects/mod.ts";
import type { JsonDocuments } from "../json/mod.ts";
import {
  evict,
  type EvictionResult,
  type Keyspace,
  type LocalExpiries,
} from "../keyspace/mod.ts";
import type { BufferPeaks } from "../monitoring/stats/buffer_peaks.ts";
import type { LatencyMonitor } from "../monitoring/stats/latency.ts";
import type { CommandStats, ServerStats } from "../monitoring/stats/stats.ts";
import type { Tracking } from "./changes/tracking.ts";
import type { ClientEviction } from "./clients/client_eviction.ts";
import type { Registry } from "./clients/registry.ts";
import type { AppendOnly } from "../persistence/node/append_only.ts";
import type { LsmEngine } from "../persistence/node/lsm_engine.ts";
import {
  dropOrphanedRecords,
  type OrphanedRecordsParts,
} from "../persistence/node/orphaned_records.ts";
import type { ServerPersistence } from "../persistence/node/persistence.ts";
import { Defragmenter, type DefragmenterParts } from "./defragmenter.ts";
import type { Pause } from "./execution/pause.ts";
import type { Turns } from "./execution/turns.ts";
import type { MemoryRelease } from "./memory_release.ts";
import type { Migrations } from "../migrate/node/migrations.ts";
import type { Scripting } from "../scripting/node/scripting.ts";

/** Rates are sampled ten times a second, as in Redis. */
const SAMPLE_MS = 100;
/** Replicas are looked after once a second; a timer may be a little early. */
const REPLICATION_MS = 990;

/** Steps of demotion between two looks at the clock. */
const DEMOTION_STEPS = 8;

/** The end of the parts that a signal has asked for. */
export interface AskedEnd {
  readonly isAskedToEnd: boolean;
  followSignal(): Promise<void>;
  /** An end that waits for replicas looks how far they are. */
  goOn(): void;
}

/** Parts of the server that need work in the background. */
export interface CronParts extends DefragmenterParts, OrphanedRecordsParts {
  readonly core: Core;
  readonly config: Config;
  readonly clock: Clock;
  readonly debug: DebugSwitches;
  readonly clients: Registry;
  readonly clientEviction: ClientEviction;
  readonly turns: Turns;
  readonly pause: Pause;
  readonly tracking: Tracking;
  readonly observers: { work(isTimeUp: () => boolean): boolean };
  readonly search: { work(isTimeUp: () => boolean): boolean };
  readonly scripting: Scripting;
  readonly effects: Effects;
  readonly keyspace: Keyspace;
  readonly localExpiries: LocalExpiries;
  readonly json: JsonDocuments;
  readonly memoryRelease: MemoryRelease;
  readonly engine: LsmEngine | undefined;
  readonly persistence: ServerPersistence;
  readonly appendOnly: AppendOnly;
  readonly replication: {
    check(): void;
    cron(): void;
  };
  readonly migration: Migrations;
  readonly stats: ServerStats;
  readonly commandStats: CommandStats;
  readonly latency: LatencyMonitor;
  readonly bufferPeaks: BufferPeaks;
  readonly isEvictionBehind: boolean;
  readonly memoryCheck: { readonly isAllowed: boolean };
  readonly hotKeys: { tick(nowMs: number): void };
  readonly keySizes: { goOn(): void };
  readonly cpuTime: {
    /** CPU time of the thread that executes, in microseconds. */
    sample(): number;
  };
  hz: number;
  wallMicroseconds(): number;
  /** Counts commands that have not been counted. */
  settle(): void;
  settleTouched(current: undefined): void;
  noteEviction(result: EvictionResult, startMs: number): void;
}

/** The server's background work. */
export class Cron {
  readonly #parts: CronParts;
  readonly #end: AskedEnd;
  readonly #defragmenter: Defragmenter;
  #defragTimer: ReturnType<typeof setTimeout> | undefined = undefined;
  #timer: ReturnType<typeof setTimeout> | undefined = undefined;
  /** Time for which the timer was set, on the monotonic clock. */
  #dueMs = 0;
  #isSlicePending = false;
  #lastSampleMs = 0;
  #lastReplicationMs = 0;
  #isStopped = false;

  constructor(parts: CronParts, end: AskedEnd) {
    this.#parts = parts;
    this.#end = end;
    this.#defragmenter = new Defragmenter(parts);
  }

  start(): void {
    this.#schedule();
  }

  close(): void {
    this.#isStopped = true;
    if (this.#timer !== undefined) clearTimeout(this.#timer);
    if (this.#defragTimer !== undefined) clearTimeout(this.#defragTimer);
  }

  #schedule(): void {
    const { hz, dynamicHz } = this.#parts.config.values;
    let frequency = hz;
    if (dynamicHz) {
      // As in Redis: at most 200 clients a run (CONFIG_DEFAULT_HZ and friends).
      while (
        this.#parts.clients.count / frequency > 200 && frequency < 500
      ) frequency *= 2;
    }
    frequency = Math.min(500, frequency);
    this.#parts.hz = frequency;
    const delayMs = 1000 / frequency;
    this.#dueMs = this.#parts.clock.monotonicMs() + delayMs;
    this.#timer = setTimeout(() => this.#run(), delayMs);
  }

  #run(): void {
    const { clock, stats } = this.#parts;
    const startMs = clock.monotonicMs();
    stats.loopDelays.add(Math.max(0, startMs - this.#dueMs) * 1000, 1);
    this.#work();
    stats.cronRuns++;
    stats.cronMicroseconds += (clock.monotonicMs() - startMs) * 1000;
    if (!this.#isStopped) this.#schedule();
  }

  #work(): void {
    const parts = this.#parts;
    parts.turns.tick();
    parts.appendOnly.cron();
    parts.migration.cron();
    if (!parts.debug.cronPaused) {
      parts.tracking.limitTable();
      this.#checkClients();
      this.#sample();
      this.#replicate();
    }
    if (!parts.debug.cronPaused && this.#end.isAskedToEnd) this.#endSoon();
    this.#end.goOn();
    if (!parts.debug.cronPaused && !this.#mustWait()) {
      this.#slice();
      parts.keySizes.goOn();
      dropOrphanedRecords(parts);
      parts.persistence.cron();
      this.#defragmenter.check();
      this.#defragment();
    }
  }

  /** Runs a cycle of defragmentation if one is due, and sets the timer for the next. */
  #defragment(): void {
    if (this.#defragTimer !== undefined) clearTimeout(this.#defragTimer);
    this.#defragTimer = undefined;
    const { debug } = this.#parts;
    if (this.#isStopped || debug.cronPaused || this.#mustWait()) return;
    const delayMs = this.#defragmenter.cycle();
    if (delayMs === undefined) return;
    this.#defragTimer = setTimeout(
      () => this.#defragment(),
      Math.ceil(delayMs),
    );
  }

  /** Ends the server when no script and no key that moves elsewhere is under way. */
  #endSoon(): void {
    const { migration: { inTransit }, scripting } = this.#parts;
    if (scripting.isBusy) scripting.giveUp();
    else if (inTransit.isEmpty) this.#end.followSignal();
    else {
      // Keys that have arrived, but are not deleted yet, would be in both places.
      inTransit.whenEmpty = () => {
        if (this.#end.isAskedToEnd) this.#endSoon();
      };
    }
  }

  /** Whether the data are in somebody's hands: a suspended script's, or the loader's. */
  #mustWait(): boolean {
    const { scripting, persistence } = this.#parts;
    return scripting.isBusy || persistence.isLoading;
  }

  /** One millisecond of background work; again soon while there is more. */
  #slice(): void {
    const parts = this.#parts;
    const { clock } = parts;
    const startMs = clock.monotonicMs();
    const isTimeUp = () => clock.monotonicMs() - startMs >= SLICE_MS;
    // Room that a command of very many arguments has left behind.
    parts.core.x.frameTrim();
    let isBehind = this.#free(isTimeUp);
    isBehind = parts.json.cron(startMs, isTimeUp) || isBehind;
    const isPaused = parts.pause.mode !== undefined;
    if (parts.debug.activeExpire && !isPaused) {
      isBehind = this.#expire(isTimeUp) || isBehind;
    }
    if (parts.engine !== undefined) {
      isBehind = parts.engine.cron(isTimeUp) || isBehind;
    }
    isBehind = this.#demote(isTimeUp) || isBehind;
    if (parts.isEvictionBehind && parts.memoryCheck.isAllowed) {
      isBehind = this.#evict() || isBehind;
    }
    if (parts.debug.dictResizing && parts.config.values.activerehashing) {
      isBehind = this.#resize(isTimeUp) || isBehind;
    }
    isBehind = parts.core.x.epochsRenew(RESIZE_BATCH) !== 0 || isBehind;
    isBehind = parts.observers.work(isTimeUp) || isBehind;
    isBehind = parts.search.work(isTimeUp) || isBehind;
    isBehind = parts.memoryRelease.work(startMs, isTimeUp) || isBehind;
    parts.effects.close();
    parts.settleTouched(undefined);
    if (isBehind) this.#again();
  }

  /** Another slice after whatever is waiting. */
  #again(): void {
    if (this.#isSlicePending || this.#isStopped) return;
    this.#isSlicePending = true;
    setTimeout(() => {
      this.#isSlicePending = false;
      if (this.#isStopped || this.#parts.debug.cronPaused) return;
      if (this.#mustWait()) return;
      this.#parts.turns.tick();
      this.#slice();
    }, 0);
  }

  #free(isTimeUp: () => boolean): boolean {
    const { keyspace, core } = this.#parts;
    const before = core.x.retiredCount();
    if (before === 0) return core.x.retiredFree(1) !== 0;
    let hasMore = true;
    while (hasMore && !isTimeUp()) {
      hasMore = core.x.retiredFree(FREE_BATCH) !== 0;
    }
    keyspace.stats.lazyFreedKeys += before - core.x.retiredCount();
    return hasMore;
  }

  #demote(isTimeUp: () => boolean): boolean {
    const { x } = this.#parts.core;
    while (x.tierWork(DEMOTION_STEPS) !== 0) if (isTimeUp()) return true;
    return false;
  }

  #expire(isTimeUp: () => boolean): boolean {
    const parts = this.#parts;
    const { clock, keyspace, stats } = parts;
    const startMs = clock.monotonicMs();
    const isBehind = keyspace.isExpiryPaused
      ? parts.localExpiries.expireDue(parts.turns.nowMs, isTimeUp)
      : this.#expireAll(isTimeUp);
    const elapsedMs = clock.monotonicMs() - startMs;
    stats.expireCycleMs += elapsedMs;
    if (isBehind) stats.expireTimeCapReached++;
    parts.latency.note("expire-cycle", elapsedMs, parts.turns.nowMs);
    return isBehind;
  }

  #expireAll(isTimeUp: () => boolean): boolean {
    const { keyspace } = this.#parts;
    let isBehind = false;
    for (let db = 0; db < keyspace.databases; db++) {
      // Time up or not, each database gets a turn.
      if (keyspace.core.x.nextExpired(db) !== 0) {
        isBehind = keyspace.expireDue(db, isTimeUp) || isBehind;
      }
      if (keyspace.core.x.fieldExpiresNext(db) !== 0) {
        isBehind = keyspace.expireDueFields(db, isTimeUp) || isBehind;
      }
      isBehind ||= keyspace.core.x.tierIsDue(db) !== 0;
    }
    return isBehind;
  }

  #evict(): boolean {
    const parts = this.#parts;
    const startMs = parts.clock.monotonicMs();
    const result = evict(
      parts.keyspace,
      parts.config.values,
      () => parts.clock.monotonicMs(),
    );
    parts.noteEviction(result, startMs);
    return parts.isEvictionBehind;
  }

  #resize(isTimeUp: () => boolean): boolean {
    const { keyspace } = this.#parts;
    const { x } = keyspace.core;
    let isBehind = false;
    for (let db = 0; db < keyspace.databases; db++) {
      let hasMore = x.databaseResizeStep(db, RESIZE_BATCH) !== 0;
      while (hasMore && !isTimeUp()) {
        hasMore = x.databaseResizeStep(db, RESIZE_BATCH) !== 0;
      }
      isBehind ||= hasMore;
    }
    return isBehind;
  }

  #checkClients(): void {
    const parts = this.#parts;
    const { timeout } = parts.config.values;
    for (const connection of parts.clients.connections.values()) {
      const { client } = connection;
      if (timeout > 0 && isIdle(client, parts.turns.nowMs, timeout)) {
        parts.clients.close(connection, "Closing idle client");
        continue;
      }
      connection.checkLimits();
      parts.bufferPeaks.note(
        parts.turns.nowMs,
        connection.inputBytes(),
        connection.outputBytes(),
      );
    }
    parts.clientEviction.noteAll();
    parts.clientEviction.enforce();
  }

  /** Masters and replicas hear of each other once a second, as in Redis. */
  #replicate(): void {
    const { replication, turns: { nowMs } } = this.#parts;
    replication.check();
    if (Math.abs(nowMs - this.#lastReplicationMs) < REPLICATION_MS) return;
    this.#lastReplicationMs = nowMs;
    replication.cron();
  }

  #sample(): void {
    const { core, stats, commandStats, turns: { nowMs } } = this.#parts;
    if (nowMs - this.#lastSampleMs < SAMPLE_MS) return;
    this.#lastSampleMs = nowMs;
    this.#parts.turns.resetTimed();
    this.#parts.settle();
    this.#parts.hotKeys.tick(nowMs);
    // Not for each INFO: the system counts in steps of 10 ms, and asking it costs more
    // than all other figures.
    stats.noteLoopCpu(this.#parts.cpuTime.sample());
    // The more often it is read, the better it knows the fraction.
    this.#parts.wallMicroseconds();
    stats.noteMemoryPeak(core.x.memoryPeak(), nowMs);
    stats.commandRate.sample(nowMs, stats.commandsProcessed);
    stats.inputRate.sample(nowMs, stats.netInputBytes);
    stats.outputRate.sample(nowMs, stats.netOutputBytes);
    stats.replicationInputRate.sample(nowMs, stats.replicationInputBytes);
    stats.replicationOutputRate.sample(nowMs, stats.replicationOutputBytes);
    stats.turnRate.sample(nowMs, stats.turns);
    stats.busyRate.sample(nowMs, stats.loopMicroseconds(commandStats));
  }
}

/** Clients that wait on purpose are never idle, nor are masters and replicas. */
function isIdle(
  client: Client,
  nowMs: number,
  timeoutSeconds: number,
): boolean {
  return !client.isMonitor && !client.isReplica && !client.isMaster &&
    client.wait === undefined &&
    !client.isSubscriber && client.origin === undefined &&
    nowMs - client.lastInteractionMs > timeoutSeconds * 1000;
}
