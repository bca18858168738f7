/** Compacts in the background, one task after the other, as long as one is wanted. */

import {
  neededDrops,
  pickSinking,
  pickTask,
  type Pointers,
  type Task,
} from "./pick.ts";
import { applyEdit, type Edit, type State } from "./edit.ts";
import { LsmCorruption } from "./errors.ts";
import { parseName } from "./names.ts";
import type { LsmOptions } from "./options.ts";
import type { StateLog } from "./state_log.ts";
import type { Counters } from "./statistics.ts";
import { sumBytes, type TableInfo } from "./table_info.ts";
import type { TableWorker } from "./table_worker.ts";

/** Numbers beyond what the inputs' size asks for: the outputs may compress less well. */
const SPARE_NUMBERS = 4;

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

  /** Compacts all there is; resolves when that is done, or goes no further. */
  async sink(): Promise<void> {
    this.#isSinking = true;
    this.wake();
    await this.idle();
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
      const { excluded } = this;
      const { state } = this.#log;
      const task = pickTask(state, this.#options, this.#pointers, excluded) ??
        (this.#isSinking ? pickSinking(state, this.#pointers, excluded) : null);
      if (task === null) {
        this.#isSinking = false;
        return;
      }
      try {
        await this.#do(task);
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

  async #do(task: Task): Promise<void> {
    const version = this.#log.versions.hold();
    this.#isTaskRunning = true;
    try {
      if (task.isMove) await this.#commit(task, task.upper);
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
    const count = Math.ceil(bytes / this.#options.tableBytes) + SPARE_NUMBERS;
    const levels = state.levels.map(() => [] as readonly TableInfo[]);
    levels[task.fromLevel] = upper;
    if (lower.length > 0) levels[task.toLevel] = lower;
    const { blockBytes, tableBytes, bitsPerKey, compress } = this.#options;
    const work = this.#tables.compact({
      levels,
      drops: state.drops,
      isBottom: task.isBottom,
      numbers: this.#log.takeNumbers(count),
      dropsApplied: state.lastDrop,
      options: { blockBytes, tableBytes, bitsPerKey, compress },
    });
    this.onMerge(work);
    const written = await work;
    await this.#commit(task, written.tables);
    this.#counters.compactions++;
    this.#counters.compactedReadBytes += written.readBytes;
    this.#counters.compactedWrittenBytes += sumBytes(written.tables);
    this.#counters.tombstonesLeftOut += written.skipped;
  }

  async #commit(task: Task, outputs: readonly TableInfo[]): Promise<void> {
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
      const edit: Edit = {
        removed,
        added: outputs.map((table) => ({ level: task.toLevel, table })),
      };
      const after = applyEdit(state, edit);
      const needed = neededDrops(after);
      const dropsRemoved = after.drops.filter((drop) => !needed.includes(drop))
        .map(({ number }) => number);
      return { ...edit, dropsRemoved };
    });
    if (task.isMove) this.#counters.moves++;
  }
}
