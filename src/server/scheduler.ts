/**
 * The scheduler of background work (docs/internals/decisions/0094-debts.md). The _pressure_
 * of a debt is its multiple of its bound, if it has grown since it passed that bound and since
 * the last run of the cron, and otherwise 0. Effort grows with it in three steps:
 *
 *   any work     a slice for all chores, then a pause of a millisecond or more
 *   from 1 on    writers assist, for the time of their commands times the pressure
 *   from 2 on    the chore also gets a slice after each round of clients, and long turns yield
 */

import { SLICE_MS } from "../base/limits.ts";
import type { Background, Chore, Debt } from "../framework/chore.ts";
import type { Services } from "../framework/services.ts";

const ASSIST_PRESSURE = 1;
const URGENT_PRESSURE = 2;
/** Paying a debt takes no more than so many times as long as incurring it. */
const PRESSURE_MAX = 32;
/** The time of commands after which the debts are read. It is shorter under high pressure. */
const LOOK_MS = 0.5;
/** The longest assist, unless the commands before it took longer. */
const ASSIST_MS_MAX = 2;

/** What the scheduler needs of the server. */
type Parts = Pick<
  Services,
  | "afterWaitingEvents"
  | "clock"
  | "commandStats"
  | "core"
  | "debug"
  | "effects"
  | "isSettled"
  | "settleChanges"
  | "state"
  | "stats"
  | "turns"
>;

/** A chore whose debt has a bound. */
interface Account {
  readonly work: NonNullable<Chore["work"]>;
  readonly amount: () => number;
  readonly bound: () => number;
  /** The amount at the last run of the cron, or when it passed the bound after that. */
  mark: number;
}

/** Divides the thread's time between clients and chores. */
export class Scheduler implements Background {
  readonly debts: Debt[] = [];
  readonly #parts: Parts;
  readonly #afterPause: (callback: () => void) => void;
  readonly #works: NonNullable<Chore["work"]>[] = [];
  readonly #accounts: Account[] = [];
  #isRunning = false;
  #isSlicePending = false;
  #isUrgentPending = false;
  #endMs = 0;
  /** The total time of commands, and the count of changes, when the debts were last read. */
  #lookedMicroseconds = 0;
  #lookedDirty = 0;
  /** That time when `isUrgent` last read them. */
  #askedMicroseconds = 0;
  #lookAfterMicroseconds = LOOK_MS * 1000;

  constructor(parts: Parts, afterPause: (callback: () => void) => void) {
    this.#parts = parts;
    this.#afterPause = afterPause;
  }

  /** A slice runs chores in the order in which they were added. */
  add({ work, debt }: Chore): void {
    if (debt !== undefined) this.debts.push(debt);
    if (work === undefined) return;
    this.#works.push(work);
    if (debt?.bound === undefined) return;
    const { amount, bound } = debt;
    this.#accounts.push({ work, amount, bound, mark: 0 });
  }

  start(): void {
    this.#isRunning = true;
  }

  stop(): void {
    this.#isRunning = false;
  }

  /** Whether the data is in nobody's hands: neither a suspended script's nor the loader's. */
  get mayWork(): boolean {
    const { debug, state } = this.#parts;
    return this.#isRunning && !debug.cronPaused && !state.isScriptBusy &&
      !state.isLoading;
  }

  /** To be called by the cron, if `mayWork`. */
  tick(): void {
    this.#slice();
    for (const account of this.#accounts) account.mark = account.amount();
  }

  readonly #isTimeUp = (): boolean =>
    this.#parts.clock.monotonicMs() >= this.#endMs;

  #slice(): void {
    const startMs = this.#parts.clock.monotonicMs();
    this.#endMs = startMs + SLICE_MS;
    let isBehind = false;
    for (const work of this.#works) {
      isBehind = work(this.#isTimeUp, startMs) || isBehind;
    }
    this.#publish();
    if (!isBehind) return;
    this.#sliceSoon();
    this.#hurry();
  }

  #publish(): void {
    this.#parts.effects.close();
    this.#parts.settleChanges(undefined);
  }

  #sliceSoon(): void {
    if (this.#isSlicePending) return;
    this.#isSlicePending = true;
    this.#afterPause(() => {
      this.#isSlicePending = false;
      if (!this.mayWork) return;
      this.#parts.turns.tick();
      this.#slice();
    });
  }

  #hurry(): void {
    if (this.#isUrgentPending) return;
    this.#isUrgentPending = true;
    this.#parts.afterWaitingEvents(() => {
      this.#isUrgentPending = false;
      if (!this.mayWork) return;
      this.#parts.turns.tick();
      let isBehind = false;
      for (const account of this.#accounts) {
        if (pressureOf(account) < URGENT_PRESSURE) continue;
        isBehind = this.#pay(account, SLICE_MS) || isBehind;
      }
      if (isBehind) this.#hurry();
    });
  }

  /** Gives one chore some time; true if it has more to do. */
  #pay({ work }: Account, durationMs: number): boolean {
    const startMs = this.#parts.clock.monotonicMs();
    this.#endMs = startMs + durationMs;
    const isBehind = work(this.#isTimeUp, startMs);
    this.#publish();
    return isBehind;
  }

  isUrgent(): boolean {
    const { microseconds } = this.#parts.commandStats;
    const spent = Math.abs(microseconds - this.#askedMicroseconds);
    if (spent < ASSIST_MS_MAX * 1000) return false;
    this.#askedMicroseconds = microseconds;
    return this.mayWork &&
      this.#accounts.some((account) => pressureOf(account) >= URGENT_PRESSURE);
  }

  assist(): void {
    // The total begins again when the statistics are reset.
    const { microseconds } = this.#parts.commandStats;
    const spent = Math.abs(microseconds - this.#lookedMicroseconds);
    if (spent < this.#lookAfterMicroseconds) return;
    this.#lookedMicroseconds = microseconds;
    this.#look(Math.min(spent, microseconds) / 1000);
  }

  #look(commandsMs: number): void {
    const { clock, core, stats, turns } = this.#parts;
    const dirty = core.x.dirtyCount();
    const hasWritten = dirty !== this.#lookedDirty;
    this.#lookedDirty = dirty;
    let pressureMax = 0;
    if (hasWritten && this.mayWork && this.#parts.isSettled) {
      for (const account of this.#accounts) {
        const pressure = pressureOf(account);
        if (pressure < ASSIST_PRESSURE) continue;
        const owedMs = commandsMs * pressure;
        const limitMs = Math.max(ASSIST_MS_MAX, commandsMs * URGENT_PRESSURE);
        const startMs = clock.monotonicMs();
        turns.tick();
        if (this.#pay(account, Math.min(owedMs, limitMs))) {
          pressureMax = Math.max(pressureMax, pressure);
          this.#sliceSoon();
        }
        stats.assistMicroseconds += (clock.monotonicMs() - startMs) * 1000;
      }
    }
    const lookMs = Math.min(LOOK_MS, ASSIST_MS_MAX / pressureMax);
    this.#lookAfterMicroseconds = lookMs * 1000;
  }
}

function pressureOf(account: Account): number {
  const owed = account.amount();
  const bound = account.bound();
  // A debt that arises at once, as by a flush, says nothing about who is winning.
  if (account.mark < bound) account.mark = owed;
  return owed > account.mark ? Math.min(owed / bound, PRESSURE_MAX) : 0;
}
