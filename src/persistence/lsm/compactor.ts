/** Compacts in the background, one task after the other, as long as one is wanted. */

import {
  type Garbage,
  neededDrops,
  pickReclaiming,
  pickSinking,
  pickTask,
  type Pointers,
  type Task,
} from "./pick.ts";
import { applyEdit, type Edit, type State } from "./edit.ts";
import { LsmCorruption } from "./errors.ts";
import {
  inheritGarbage,
  type LiveBytes,
  liveBytesOf,
  pickMeasuring,
} from "./live_bytes.ts";
import { parseName } from "./names.ts";
import { type LsmOptions, tableOptionsOf } from "./options.ts";
import type { StateLog } from "./state_log.ts";
import type { Counters } from "./statistics.ts";
import { sumBytes, type TableInfo } from "./table_info.ts";
import type { MeasureJob, TableWorker } from "./table_worker.ts";

/** Numbers beyond what the inputs' size asks for: the outputs may compress less well. */
const SPARE_NUMBERS = 4;

/** How reclaiming has ended: nothing is left, it was no longer allowed, or it failed. */
export type ReclaimOutcome = "done" | "interrupted" | "failed";

/** A request to reclaim space. */
interface Reclaiming {
  readonly isAllowed: () => boolean;
  outcome: ReclaimOutcome;
}

export class Compactor {
  /** Tables that a merge could not read; they are left where they are. */
  readonly excluded = new Set<number>();
  /** Called when a compaction has failed. */
  onFailure: (error: Error) => void = () => {};
  /** Called when tables begin to be merged. */
  onMerge: (done: Promise<unknown>) => void = () => {};
  readonly #log: StateLog;
  readonly #tables: TableWorker;
  readonly #options: LsmOptions;
  readonly #counters: Counters;
  readonly #pointers: Pointers = new Map();
  /** A table's garbage stays the same while the tables below it are compacted. */
  readonly #garbage: Garbage = new WeakMap();
  #reclaiming: Reclaiming | null = null;
  /** Tables above this size are reclaimed unasked; unless it is infinite, all are measured. */
  #fileBytesMax = Infinity;
  #running: Promise<void> | null = null;
  #isTaskRunning = false;
  #isClosed = false;
  /** Everything is to go down to the last level. */
  #isSinking = false;
  #waiting: (() => void)[] = [];

  constructor(
    log: StateLog,
    tables: TableWorker,
    options: LsmOptions,
    counters: Counters,
  ) {
    this.#log = log;
    this.#tables = tables;
    this.#options = options;
    this.#counters = counters;
  }

  /** Whether tables are being merged: what they held may come back as other tables. */
  get isTaskRunning(): boolean {
    return this.#isTaskRunning;
  }

  /** Whether it is at work, or about to be. */
  get isBusy(): boolean {
    return this.#running !== null;
  }

  /** Looks whether there is something to do. */
  wake(): void {
    if (this.#running !== null || this.#isClosed) return;
    this.#running = this.#run().finally(() => {
      this.#running = null;
      this.#notify();
    });
  }

  /** Sets the size from which garbage is reclaimed unasked; `Infinity` for none. */
  limitSpace(fileBytesMax: number): void {
    if (fileBytesMax === this.#fileBytesMax) return;
    this.#fileBytesMax = fileBytesMax;
    this.wake();
  }

  /** The live data, as far as they are measured. */
  get liveBytes(): LiveBytes | undefined {
    return liveBytesOf(this.#log.state, this.#garbage);
  }

  /** Compacts all there is; resolves when that is done, or goes no further. */
  async sink(): Promise<void> {
    this.#isSinking = true;
    this.wake();
    await this.idle();
  }

  /** Compacts where that frees enough space, after all other tasks. One call at a time. */
  async reclaim(isAllowed: () => boolean): Promise<ReclaimOutcome> {
    await this.idle();
    const reclaiming: Reclaiming = { isAllowed, outcome: "failed" };
    this.#reclaiming = reclaiming;
    this.wake();
    await this.idle();
    this.#reclaiming = null;
    return reclaiming.outcome;
  }

  /** Resolves when a task has ended, well or not, or there is none. */
  progress(): Promise<void> {
    if (this.#running === null) return Promise.resolve();
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  /** Resolves when there is nothing left to do, or it cannot be done. */
  async idle(): Promise<void> {
    while (this.#running !== null) await this.#running;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.idle();
  }

  #notify(): void {
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const resolve of waiting) resolve();
  }

  async #run(): Promise<void> {
    while (!this.#isClosed) {
      const task = this.#pick();
      if (task === null) {
        this.#isSinking = false;
        return;
      }
      try {
        await ("older" in task ? this.#measure(task) : this.#do(task));
      } catch (error) {
        if (this.#isClosed) return;
        this.#counters.backgroundErrors++;
        this.#counters.lastBackgroundError = (error as Error).message;
        this.onFailure(error as Error);
        if (!(error instanceof LsmCorruption)) return;
        // Without the table, whatever else is to be done can be.
        const name = parseName(error.file);
        if (name === null) return;
        this.excluded.add(name.number);
      }
      this.#notify();
    }
  }

  #pick(): Task | MeasureJob | null {
    const { excluded } = this;
    const { state } = this.#log;
    const garbage = this.#garbage;
    const task = pickTask(state, this.#options, this.#pointers, excluded) ??
      (this.#isSinking ? pickSinking(state, this.#pointers, excluded) : null);
    if (this.#fileBytesMax === Infinity) return task ?? this.#pickReclaiming();
    const isOver = sumBytes(state.levels.flat()) > this.#fileBytesMax;
    return pickMeasuring(state, garbage, task) ?? task ??
      (isOver
        ? pickReclaiming(state, this.#options, garbage, excluded)
        : null) ??
      this.#pickReclaiming();
  }

  #pickReclaiming(): Task | MeasureJob | null {
    const reclaiming = this.#reclaiming;
    if (reclaiming === null) return null;
    const isAllowed = reclaiming.isAllowed();
    const step = isAllowed
      ? pickReclaiming(
        this.#log.state,
        this.#options,
        this.#garbage,
        this.excluded,
      )
      : null;
    if (step === null) reclaiming.outcome = isAllowed ? "done" : "interrupted";
    return step;
  }

  async #measure(job: MeasureJob): Promise<void> {
    const version = this.#log.versions.hold();
    try {
      this.#garbage.set(job.table, await this.#tables.measure(job));
    } catch (error) {
      if (!(error instanceof LsmCorruption)) throw error;
      // The scrub reports it. No table is excluded, because a merge reads no filters.
      this.#garbage.set(job.table, 0);
    } finally {
      this.#log.versions.release(version);
    }
  }

  async #do(task: Task): Promise<void> {
    const version = this.#log.versions.hold();
    this.#isTaskRunning = true;
    try {
      if (task.isMove) await this.#commit(task, task.upper, version.state);
      else await this.#merge(task, version.state);
      const last = task.upper.at(-1)!;
      this.#pointers.set(task.fromLevel, last.first);
    } finally {
      this.#isTaskRunning = false;
      this.#log.versions.release(version);
    }
  }

  async #merge(task: Task, state: State): Promise<void> {
    const { upper, lower } = task;
    const bytes = sumBytes(upper) + sumBytes(lower);
    // Each table that is left as it is may cut an output short.
    const count = Math.ceil(bytes / this.#options.tableBytes) + SPARE_NUMBERS +
      lower.length;
    const levels = state.levels.map(() => [] as readonly TableInfo[]);
    levels[task.fromLevel] = upper;
    if (lower.length > 0) levels[task.toLevel] = lower;
    const work = this.#tables.compact({
      levels,
      ...lower.length > 0 ? { lowerLevel: task.toLevel } : {},
      drops: state.drops,
      isBottom: task.isBottom,
      numbers: this.#log.takeNumbers(count),
      dropsApplied: state.lastDrop,
      options: tableOptionsOf(
        this.#options,
        task.toLevel,
        sumBytes(state.levels.flat()),
      ),
    });
    this.onMerge(work);
    const written = await work;
    const done: Task = {
      ...task,
      lower: lower.filter(({ number }) => !written.kept.includes(number)),
    };
    if (this.#fileBytesMax !== Infinity) {
      inheritGarbage(state, this.#garbage, done, written.tables);
    }
    await this.#commit(done, written.tables, state);
    this.#counters.compactions++;
    this.#counters.compactedWrittenBytes += sumBytes(written.tables);
  }

  /** `before` is the state from which the task was picked. */
  async #commit(
    task: Task,
    outputs: readonly TableInfo[],
    before: State,
  ): Promise<void> {
    await this.#log.commit((state) => {
      const isThere = (level: number, { number }: TableInfo) =>
        state.levels[level].some((table) => table.number === number);
      // A drop may have removed tables meanwhile; it hides what came of them.
      const removed = [
        ...task.upper.map((table) => ({ level: task.fromLevel, table })),
        ...task.lower.map((table) => ({ level: task.toLevel, table })),
      ].filter(({ level, table }) => isThere(level, table))
        .map(({ level, table }) => ({ level, number: table.number }));
      if (task.isMove && removed.length === 0) return null;
      // An addition to level 0 is its newest table, so later batches are added again.
      const newer = task.toLevel !== 0 ? [] : state.levels[0]
        .filter((table) => !before.levels[0].includes(table)).reverse();
      const edit: Edit = {
        removed: [
          ...removed,
          ...newer.map(({ number }) => ({ level: 0, number })),
        ],
        added: [...outputs, ...newer].map((table) => ({
          level: task.toLevel,
          table,
        })),
      };
      const after = applyEdit(state, edit);
      const needed = neededDrops(after);
      const dropsRemoved = after.drops.filter((drop) => !needed.includes(drop))
        .map(({ number }) => number);
      return { ...edit, dropsRemoved };
    });
  }
}
