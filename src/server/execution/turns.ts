/**
 * Turns of clients: one time for all that happens in a turn, and the costs of what
 * the fast lane runs in it.
 */

import {
  SHORT_TURN_BYTES_MAX,
  SLICE_MS,
  SLOW_COMMAND_MS,
  TIMED_ONE_IN,
  TIMED_TURNS_MAX,
} from "../../base/limits.ts";
import type { Client } from "../../framework/client.ts";
import type { Tracking } from "../changes/tracking.ts";
import type { Lane } from "./lane.ts";
import type { Pause } from "./pause.ts";
import type { Services } from "../../framework/services.ts";
import type { HotKeys } from "./hot_keys.ts";
import type { Observers } from "../changes/observers/mod.ts";

const UNTIMED = -1;

/** Begins and ends turns, and keeps their clock. */
export class Turns {
  /** Unix time in milliseconds of the current turn. */
  // Without a number to begin with, V8 would allocate each value of such a field.
  nowMs: number = Infinity;
  /** Work that was put off, and that the next client's turn has to find done. */
  catchUp: (() => void) | undefined = undefined;
  readonly #services: Services;
  readonly #lane: Lane;
  readonly #hotKeys: HotKeys;
  readonly #pause: Pause;
  readonly #tracking: Tracking;
  readonly #observers: Observers;
  /** The client whose turn is under way: the core has one input, which is that client's. */
  #client: Client | undefined = undefined;
  /** All that happens in the turn is timed. */
  isTimed = false;
  /** Bytes of the query with which it began, and of a command that was postponed. */
  bytes = 0;
  /** Where the time begins of what comes next, if it is known. */
  #startMs = 0;
  /** When the turn has used up its time slice, on the monotonic clock. */
  #dueMs: number = Infinity;
  #isInCohort = false;
  /** The last turn was a short one of the same cohort, so its time will do for the next. */
  #isFresh = false;
  #timedTurns = 0;
  #shortTurns = 0;
  /** Time of a call in the last timed turn. */
  #microsecondsACall = 0;

  constructor(
    services: Services,
    lane: Lane,
    hotKeys: HotKeys,
    pause: Pause,
    tracking: Tracking,
    observers: Observers,
  ) {
    this.#services = services;
    this.#lane = lane;
    this.#hotKeys = hotKeys;
    this.#pause = pause;
    this.#tracking = tracking;
    this.#observers = observers;
    this.nowMs = services.clock.nowMs();
    services.core.x.setClock(this.nowMs);
  }

  /** The client whose turn is under way. */
  get client(): Client | undefined {
    return this.#client;
  }

  /** Reads the clock: a turn, and so a command, sees one time. */
  tick(): void {
    const nowMs = this.#services.clock.nowMs();
    if (nowMs === this.nowMs) return;
    this.freeze(nowMs);
    this.#pause.check(nowMs);
  }

  /** The turns from here on, or up to here, are of queries that were all read before the first. */
  setCohort(isOn: boolean): void {
    this.#isInCohort = isOn && !this.#services.engine.readsDisk;
    this.#isFresh = false;
  }

  /** Sets the time, also back to that which a suspended script has seen. */
  freeze(nowMs: number): void {
    this.nowMs = nowMs;
    this.#services.core.x.setClock(nowMs);
  }

  /**
   * Starts a client's turn. Reading the monotonic clock twice costs as much as
   * a small command, so of many short turns only some are timed (see
   * TIMED_TURNS_MAX); the others are charged the time of the last timed one.
   */
  begin(client: Client, bytes: number): void {
    if (this.#hotKeys.isOn) this.#hotKeys.beginTurn();
    const isTimed = this.isTimed = this.#timedTurns < TIMED_TURNS_MAX ||
      bytes > SHORT_TURN_BYTES_MAX || this.#lane.isStepping(bytes) ||
      (++this.#shortTurns & TIMED_ONE_IN - 1) === 0;
    if (isTimed || !this.#isFresh) this.tick();
    this.#isFresh = this.#isInCohort && bytes <= SHORT_TURN_BYTES_MAX;
    if (this.#client !== undefined) {
      throw new Error("a client has its turn within another's");
    }
    this.#client = client;
    this.bytes = bytes;
    const { clock, engine } = this.#services;
    engine.churn();
    client.lastInteractionMs = this.nowMs;
    if (isTimed) this.#timedTurns++;
    const mayBeLong = engine.readsDisk || this.#observers.isActive;
    const nowMs = isTimed || mayBeLong ? clock.monotonicMs() : UNTIMED;
    this.#startMs = isTimed ? nowMs : UNTIMED;
    this.#dueMs = mayBeLong ? nowMs + SLICE_MS : Infinity;
  }

  /** Whether the turn should end. Only with the LSM engine or an index can a pipeline of small commands take long. */
  get isOverdue(): boolean {
    return this.#dueMs !== Infinity &&
      this.#services.clock.monotonicMs() >= this.#dueMs;
  }

  /** A sampling period of turns begins. */
  resetTimed(): void {
    this.#timedTurns = 0;
  }

  /** Start of the command that is about to run, on the monotonic clock. */
  commandStartMs(): number {
    const isKnown = this.#startMs !== UNTIMED && this.#lane.calls === 0;
    return isKnown ? this.#startMs : this.#services.clock.monotonicMs();
  }

  /** Time since the turn has begun, as exact as its time is. */
  get microseconds(): number {
    return Math.max(0, this.#services.clock.nowMs() - this.nowMs) * 1000;
  }

  /** Accounts for the commands of the fast lane. */
  end(client: Client): void {
    const lane = this.#lane;
    const { engine, latency } = this.#services;
    this.#client = undefined;
    this.#tracking.broadcast();
    // It covers kernels, which may be many or wait for a disk. The clock counts whole milliseconds.
    if (latency.thresholdMs !== 0 && (this.isTimed || engine.readsDisk)) {
      latency.note("command-batch", this.microseconds / 1000 - 1, this.nowMs);
    }
    if (lane.calls === 0) return;
    client.lastCommand = this.#services.table.entries[lane.lastCommandId];
    this.#accountLane(client);
    this.closeEffects(client);
    this.#observers.settle();
  }

  /** Hands over what a client has changed, and notes how far it is for WAIT. */
  closeEffects(client: Client, isTransaction = false): void {
    const { effects } = this.#services;
    if (effects.isRecording) this.#closeRecorded(client, isTransaction);
  }

  #closeRecorded(client: Client, isTransaction: boolean): void {
    const { effects, replication } = this.#services;
    const { offset } = effects;
    effects.close(isTransaction);
    if (effects.offset === offset) return;
    client.writtenPosition = effects.offset;
    replication.noteWritten(client);
  }

  /**
   * Counts what the fast lane ran so far for the client whose turn it is. Returns the
   * microseconds that it took if it was one command, and otherwise 0.
   */
  settle(): number {
    const { calls } = this.#lane;
    if (calls === 0) return 0;
    const client = this.#client ?? this.#services.executor.call.client;
    const microseconds = this.#accountLane(client);
    return calls === 1 ? microseconds : 0;
  }

  #accountLane(client: Client): number {
    const lane = this.#lane;
    const { clock, stats, commandStats } = this.#services;
    client.knowsData ||= lane.toldOfData;
    let microseconds = lane.calls * this.#microsecondsACall;
    if (this.#startMs !== UNTIMED) {
      const nowMs = clock.monotonicMs();
      microseconds = Math.max(0, nowMs - this.#startMs) * 1000;
      this.#microsecondsACall = microseconds / lane.calls;
      this.#startMs = nowMs;
    }
    const calls = lane.account(commandStats, microseconds);
    stats.commandsProcessed += calls;
    stats.laneCommands += calls;
    client.commandsProcessed += calls;
    return microseconds;
  }

  /** After each command that ran through its handler; `startMs` is undefined if it was not timed. */
  afterCommand(startMs: number | undefined, microseconds: number): void {
    // The time a turn sees is not to be older than a command that took long.
    if (microseconds >= SLOW_COMMAND_MS * 1000) this.tick();
    if (startMs === undefined) this.#startMs = UNTIMED;
    else this.exclude(startMs, microseconds);
    this.#services.settleChanges(this.#services.executor.call.client);
  }

  /** The fast lane's commands in this turn are not to be charged with this time. */
  exclude(startMs: number, microseconds: number): void {
    const durationMs = microseconds / 1000;
    if (this.#lane.calls === 0) this.#startMs = startMs + durationMs;
    else if (this.#startMs !== UNTIMED) this.#startMs += durationMs;
  }
}
