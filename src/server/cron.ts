/**
 * Background work, `hz` times a second and in between: expiring, evicting,
 * resizing tables, freeing, defragmenting, backfills, closing idle clients, sampling
 * rates. All of it in slices of a millisecond, so that no command waits for it.
 */

import { FREE_BATCH, RESIZE_BATCH, SLICE_MS } from "../base/limits.ts";
import { evict } from "../keyspace/mod.ts";
import { ClientChecks } from "./clients/client_checks.ts";
import { frequencyFor } from "./clients/client_sweep.ts";
import { Defragmenter } from "./defragmenter.ts";
import type { Server } from "./server.ts";

/** Rates are sampled ten times a second, as in Redis. */
const SAMPLE_MS = 100;
/** Steps of demotion between two looks at the clock. */
const DEMOTION_STEPS = 8;

/** The server's background work. */
export class Cron {
  readonly #server: Server;
  readonly #defragmenter: Defragmenter;
  readonly #clientChecks: ClientChecks;
  #cancelDefrag: (() => void) | undefined = undefined;
  #cancel: (() => void) | undefined = undefined;
  /** Time for which the timer was set, on the monotonic clock. */
  #dueMs = 0;
  #isSlicePending = false;
  #lastSampleMs = 0;
  #isStopped = false;

  constructor(server: Server) {
    this.#server = server;
    this.#defragmenter = new Defragmenter(server);
    this.#clientChecks = new ClientChecks(server);
  }

  start(): void {
    this.#schedule();
  }

  close(): void {
    this.#isStopped = true;
    this.#cancel?.();
    this.#cancelDefrag?.();
  }

  #schedule(): void {
    const { hz, dynamicHz } = this.#server.config.values;
    const { count } = this.#server.clients;
    const frequency = frequencyFor(dynamicHz ? count : 0, hz);
    this.#server.state.hz = frequency;
    const delayMs = 1000 / frequency;
    this.#dueMs = this.#server.clock.monotonicMs() + delayMs;
    this.#cancel = this.#server.setTimer(() => this.#run(), delayMs);
  }

  #run(): void {
    const { clock, stats } = this.#server;
    const startMs = clock.monotonicMs();
    stats.loopDelays.add(Math.max(0, startMs - this.#dueMs) * 1000, 1);
    this.#work();
    stats.cronRuns++;
    stats.cronMicroseconds += (clock.monotonicMs() - startMs) * 1000;
    if (!this.#isStopped) this.#schedule();
  }

  #work(): void {
    const server = this.#server;
    server.turns.tick();
    if (!server.debug.cronPaused) {
      server.tracking.limitTable();
      server.blocking.trim();
      this.#clientChecks.run(server.state.hz);
      this.#sample();
    }
    for (const subsystem of server.subsystems) subsystem.cron?.(server);
    if (!server.debug.cronPaused) this.#endSoon();
    server.lifecycle.goOn();
    if (!server.debug.cronPaused && !this.#mustWait()) {
      this.#slice();
      server.keySizes.goOn();
      this.#defragmenter.check();
      this.#defragment();
    }
  }

  /** Runs a cycle of defragmentation if one is due, and sets the timer for the next. */
  #defragment(): void {
    this.#cancelDefrag?.();
    this.#cancelDefrag = undefined;
    const { debug } = this.#server;
    if (this.#isStopped || debug.cronPaused || this.#mustWait()) return;
    const delayMs = this.#defragmenter.cycle();
    if (delayMs === undefined) return;
    this.#cancelDefrag = this.#server.setTimer(
      () => this.#defragment(),
      Math.ceil(delayMs),
    );
  }

  /** Begins the shutdown that a signal has asked for, unless a subsystem delays it. */
  #endSoon(): void {
    const server = this.#server;
    if (!server.lifecycle.isAskedToEnd) return;
    const isDelayed = server.subsystems.some((subsystem) =>
      subsystem.delaysShutdown?.(server, () => this.#endSoon())
    );
    if (!isDelayed) server.lifecycle.followSignal();
  }

  /** Whether the data are in somebody's hands: a suspended script's, or the loader's. */
  #mustWait(): boolean {
    const { isLoading, isScriptBusy } = this.#server.state;
    return isScriptBusy || isLoading;
  }

  /** One millisecond of background work; again soon while there is more. */
  #slice(): void {
    const server = this.#server;
    const { clock } = server;
    const startMs = clock.monotonicMs();
    const isTimeUp = () => clock.monotonicMs() - startMs >= SLICE_MS;
    // Room that a command of very many arguments has left behind.
    server.core.x.frameTrim();
    let isBehind = this.#free(isTimeUp);
    isBehind = server.json.cron(startMs, isTimeUp) || isBehind;
    const isPaused = server.pause.mode !== undefined;
    if (server.debug.activeExpire && !isPaused) {
      isBehind = this.#expire(isTimeUp) || isBehind;
    }
    isBehind = server.engine.cron(isTimeUp) || isBehind;
    isBehind = this.#demote(isTimeUp) || isBehind;
    if (server.state.isEvictionBehind && server.memoryCheck.isAllowed) {
      isBehind = this.#evict() || isBehind;
    }
    if (server.debug.dictResizing && server.config.values.activerehashing) {
      isBehind = this.#resize(isTimeUp) || isBehind;
    }
    isBehind = server.core.x.epochsRenew(RESIZE_BATCH) !== 0 || isBehind;
    isBehind = server.observers.work(isTimeUp) || isBehind;
    for (const subsystem of server.subsystems) {
      isBehind = subsystem.work?.(server, isTimeUp) || isBehind;
    }
    isBehind = server.memoryRelease.work(startMs, isTimeUp) || isBehind;
    server.effects.close();
    server.settleChanges(undefined);
    if (isBehind) this.#again();
  }

  /** Another slice after whatever is waiting. */
  #again(): void {
    if (this.#isSlicePending || this.#isStopped) return;
    this.#isSlicePending = true;
    this.#server.setTimer(() => {
      this.#isSlicePending = false;
      if (this.#isStopped || this.#server.debug.cronPaused) return;
      if (this.#mustWait()) return;
      this.#server.turns.tick();
      this.#slice();
    }, 0);
  }

  #free(isTimeUp: () => boolean): boolean {
    const { keyspace, core } = this.#server;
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
    const { x } = this.#server.core;
    let hasMore: boolean;
    do hasMore = x.tierWork(DEMOTION_STEPS) !== 0; while (
      hasMore && !isTimeUp()
    );
    this.#server.conversion.follow();
    return hasMore;
  }

  #expire(isTimeUp: () => boolean): boolean {
    const server = this.#server;
    const { clock, keyspace, stats } = server;
    const startMs = clock.monotonicMs();
    const isBehind = keyspace.isExpiryPaused
      ? server.localExpiries.expireDue(server.turns.nowMs, isTimeUp)
      : this.#expireAll(isTimeUp);
    const elapsedMs = clock.monotonicMs() - startMs;
    stats.expireCycleMs += elapsedMs;
    if (isBehind) stats.expireTimeCapReached++;
    server.latency.note("expire-cycle", elapsedMs, server.turns.nowMs);
    return isBehind;
  }

  #expireAll(isTimeUp: () => boolean): boolean {
    const { keyspace } = this.#server;
    let isBehind = false;
    for (const db of keyspace.databasesInUse()) {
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
    const server = this.#server;
    const startMs = server.clock.monotonicMs();
    const result = evict(
      server.keyspace,
      server.config.values,
      () => server.clock.monotonicMs(),
    );
    server.memoryCheck.noteEviction(result, startMs);
    return server.state.isEvictionBehind;
  }

  #resize(isTimeUp: () => boolean): boolean {
    const { keyspace } = this.#server;
    const { x } = keyspace.core;
    let isBehind = false;
    for (const db of keyspace.databasesInUse()) {
      let hasMore = x.databaseResizeStep(db, RESIZE_BATCH) !== 0;
      while (hasMore && !isTimeUp()) {
        hasMore = x.databaseResizeStep(db, RESIZE_BATCH) !== 0;
      }
      isBehind ||= hasMore;
    }
    return isBehind;
  }

  #sample(): void {
    const { core, stats, commandStats, turns: { nowMs } } = this.#server;
    if (nowMs - this.#lastSampleMs < SAMPLE_MS) return;
    this.#lastSampleMs = nowMs;
    this.#server.turns.resetTimed();
    this.#server.settle();
    this.#server.hotKeys.tick(nowMs);
    stats.noteLoopCpu(this.#server.cpuTime.sample());
    // The more often it is read, the better it knows the fraction.
    this.#server.wallMicroseconds();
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
