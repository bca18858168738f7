/**
 * Turns of clients: one time for all that happens in a turn, and the costs of what
 * the fast lane runs in it.
 */

import type { Clock } from "../../base/interfaces.ts";
import {
  SHORT_TURN_BYTES_MAX,
  SLOW_COMMAND_MS,
  TIMED_ONE_IN,
  TIMED_TURNS_MAX,
} from "../../base/limits.ts";
import type { Client } from "../../framework/client.ts";
import type { CommandTable } from "../../framework/entries.ts";
import type { Core } from "../../core/mod.ts";
import type { Effects } from "../../effects/mod.ts";
import type {
  CommandStats,
  ServerStats,
} from "../../monitoring/stats/stats.ts";
import type { Tracking } from "../changes/tracking.ts";
import type { Lane } from "./lane.ts";
import type { Pause } from "./pause.ts";

const UNTIMED = -1;

/** Parts of the server that turns use. */
export interface TurnParts {
  readonly core: Core;
  readonly clock: Clock;
  readonly table: CommandTable;
  readonly effects: Effects;
  readonly lane: Lane;
  readonly hotKeys: { readonly isOn: boolean; beginTurn(): void };
  readonly pause: Pause;
  readonly tracking: Tracking;
  readonly observers: { settle(): void };
  readonly replication: { noteWritten(client: Client): void };
  readonly stats: ServerStats;
  readonly commandStats: CommandStats;
  /** The client whose command is run, or ran last. */
  readonly executor: { readonly call: { readonly client: Client } };
  settleTouched(current: Client | undefined): void;
  /** `lsm-churn`: makes commands look for keys in the store. */
  churn(): void;
}

/** See the top of the file. */
export class Turns {
  /** Unix time in milliseconds of the current turn. */
  nowMs: number;
  readonly #parts: TurnParts;
  /** A turn is under way: the core has one input, which is that client's. */
  #isRunning = false;
  /** All that happens in the turn is timed. */
  isTimed = false;
  /** Bytes of the query with which it began, and of a command that was postponed. */
  bytes = 0;
  /** Where the time begins of what comes next, if it is known. */
  #startMs = 0;
  #timedTurns = 0;
  #shortTurns = 0;
  /** Time of a call in the last timed turn. */
  #microsecondsACall = 0;

  constructor(parts: TurnParts) {
    this.#parts = parts;
    this.nowMs = parts.clock.nowMs();
    parts.core.x.setClock(this.nowMs);
  }

  /** Reads the clock: a turn, and so a command, sees one time. */
  tick(): void {
    const nowMs = this.#parts.clock.nowMs();
    if (nowMs === this.nowMs) return;
    this.freeze(nowMs);
    this.#parts.pause.check(nowMs);
  }

  /** Sets the time, also back to that which a suspended script has seen. */
  freeze(nowMs: number): void {
    this.nowMs = nowMs;
    this.#parts.core.x.setClock(nowMs);
  }

  /**
   * Starts a client's turn. Reading the monotonic clock twice costs as much as
   * a small command, so of many short turns only some are timed (see
   * TIMED_TURNS_MAX); the others are charged the time of the last timed one.
   */
  begin(client: Client, bytes: number): void {
    this.tick();
    if (this.#isRunning) {
      throw new Error("a client has its turn within another's");
    }
    this.#isRunning = true;
    this.bytes = bytes;
    const { hotKeys } = this.#parts;
    if (hotKeys.isOn) hotKeys.beginTurn();
    this.#parts.churn();
    client.lastInteractionMs = this.nowMs;
    const isTimed = this.isTimed = this.#timedTurns < TIMED_TURNS_MAX ||
      bytes > SHORT_TURN_BYTES_MAX ||
      (++this.#shortTurns & TIMED_ONE_IN - 1) === 0;
    if (isTimed) this.#timedTurns++;
    this.#startMs = isTimed ? this.#parts.clock.monotonicMs() : UNTIMED;
  }

  /** A sampling period of turns begins. */
  resetTimed(): void {
    this.#timedTurns = 0;
  }

  /** Start of the command that is about to run, on the monotonic clock. */
  commandStartMs(): number {
    const { lane, clock } = this.#parts;
    const isKnown = this.#startMs !== UNTIMED && lane.calls === 0;
    return isKnown ? this.#startMs : clock.monotonicMs();
  }

  /** Time since the turn has begun, as exact as its time is. */
  get microseconds(): number {
    return Math.max(0, this.#parts.clock.nowMs() - this.nowMs) * 1000;
  }

  /** Accounts for the commands of the fast lane. */
  end(client: Client): void {
    const { tracking, lane, table } = this.#parts;
    this.#isRunning = false;
    tracking.broadcast();
    if (lane.calls === 0) return;
    client.lastCommand = table.entries[lane.lastCommandId];
    this.#accountLane(client);
    this.closeEffects(client);
    this.#parts.observers.settle();
  }

  /** Hands over what a client has changed, and notes how far it is for WAIT. */
  closeEffects(client: Client, isTransaction = false): void {
    const { effects } = this.#parts;
    if (effects.isRecording) this.#closeRecorded(client, isTransaction);
  }

  #closeRecorded(client: Client, isTransaction: boolean): void {
    const { effects, replication } = this.#parts;
    const { offset } = effects;
    effects.close(isTransaction);
    if (effects.offset === offset) return;
    client.writtenPosition = effects.offset;
    replication.noteWritten(client);
  }

  /** Counts what the fast lane ran so far for the client whose turn it is. */
  settle(): void {
    const { lane, executor } = this.#parts;
    if (lane.calls > 0) this.#accountLane(executor.call.client);
  }

  #accountLane(client: Client): void {
    const { lane, clock, stats, commandStats } = this.#parts;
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
    client.commandsProcessed += calls;
  }

  /** After each command that ran through its handler; times are undefined if it was not timed. */
  afterCommand(startMs: number | undefined, endMs: number | undefined): void {
    this.#parts.settleTouched(this.#parts.executor.call.client);
    if (startMs === undefined || endMs === undefined) {
      this.#startMs = UNTIMED;
      return;
    }
    // The time a turn sees is not to be older than a command that took long.
    if (endMs - startMs >= SLOW_COMMAND_MS) this.tick();
    this.exclude(startMs, endMs);
  }

  /** The fast lane's commands in this turn are not to be charged with this time. */
  exclude(startMs: number, endMs: number): void {
    if (this.#parts.lane.calls === 0) this.#startMs = endMs;
    else if (this.#startMs !== UNTIMED) this.#startMs += endMs - startMs;
  }
}
