/** What happens `hz` times per second: background work begins, clients are checked, and rates are sampled. */

import { ClientChecks } from "./clients/client_checks.ts";
import { frequencyFor } from "./clients/client_sweep.ts";
import { Defragmenter } from "./defragmenter.ts";
import type { Server } from "./server.ts";

/** Rates are sampled ten times a second, as in Redis. */
const SAMPLE_MS = 100;

/** The server's periodic timer. */
export class Cron {
  readonly #server: Server;
  readonly #defragmenter: Defragmenter;
  readonly #clientChecks: ClientChecks;
  #cancelDefrag: (() => void) | undefined = undefined;
  #cancel: (() => void) | undefined = undefined;
  /** Time for which the timer was set, on the monotonic clock. */
  #dueMs = 0;
  #lastSampleMs = 0;
  #isStopped = false;

  constructor(server: Server) {
    this.#server = server;
    this.#defragmenter = new Defragmenter(server);
    this.#clientChecks = new ClientChecks(server);
  }

  start(): void {
    this.#server.scheduler.start();
    this.#schedule();
  }

  close(): void {
    this.#isStopped = true;
    this.#server.scheduler.stop();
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
    if (server.scheduler.mayWork) {
      server.scheduler.tick();
      server.keySizes.goOn();
      this.#defragmenter.check();
      this.#defragment();
    }
  }

  /** Runs a cycle of defragmentation if one is due, and sets the timer for the next. */
  #defragment(): void {
    this.#cancelDefrag?.();
    this.#cancelDefrag = undefined;
    if (!this.#server.scheduler.mayWork) return;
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
