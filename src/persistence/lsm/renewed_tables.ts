/**
 * Returns the memory of the thread for tables. A large batch or value grows its WASM heap, which
 * cannot shrink, and the thread may not call `madvise`. Jobs leave only caches there, so an idle
 * thread replaces the whole instance.
 */

import type {
  BuildJob,
  CompactJob,
  MeasureJob,
  TablesWritten,
  TableWorker,
  VerifyJob,
} from "./table_worker.ts";

/** A heap up to this size is kept. */
const KEPT_BYTES_MAX = 24 * 1024 * 1024;

/** A worker, and the size of the heap that it has to itself. */
export interface TablesInstance {
  readonly tables: TableWorker;
  heapBytes(): number;
}

/** What {@linkcode RenewedTables} needs from its thread. */
export interface RenewalParts {
  start(): Promise<TablesInstance>;
  /** Resolves after a time that is longer than the gaps between the jobs of a busy store. */
  rest(): Promise<void>;
  collectGarbage(): void;
}

/** Passes jobs to the current instance, and replaces that when it is large and idle. */
export class RenewedTables implements TableWorker {
  readonly #parts: RenewalParts;
  #instance: TablesInstance;
  #running = 0;
  /** Whether a table was written since the last rest began. The scrub never stops, so it does not count. */
  #hasWritten = false;
  #isWatching = false;
  #isClosed = false;

  constructor(first: TablesInstance, parts: RenewalParts) {
    this.#instance = first;
    this.#parts = parts;
  }

  build(job: BuildJob): Promise<TablesWritten> {
    return this.#run(true, (tables) => tables.build(job));
  }

  compact(job: CompactJob): Promise<TablesWritten> {
    return this.#run(true, (tables) => tables.compact(job));
  }

  verify(job: VerifyJob): Promise<void> {
    return this.#run(false, (tables) => tables.verify(job));
  }

  measure(job: MeasureJob): Promise<number> {
    return this.#run(false, (tables) => tables.measure(job));
  }

  close(): void {
    this.#isClosed = true;
    this.#instance.tables.close();
  }

  async #run<Result>(
    writes: boolean,
    work: (tables: TableWorker) => Promise<Result>,
  ): Promise<Result> {
    this.#running++;
    try {
      return await work(this.#instance.tables);
    } finally {
      this.#running--;
      this.#hasWritten ||= writes;
      if (!this.#isWatching) void this.#watch();
    }
  }

  get #isIdle(): boolean {
    return this.#running === 0 && !this.#hasWritten && !this.#isClosed;
  }

  async #watch(): Promise<void> {
    this.#isWatching = true;
    while (!this.#isClosed && this.#instance.heapBytes() > KEPT_BYTES_MAX) {
      this.#hasWritten = false;
      await this.#parts.rest();
      if (this.#isIdle && await this.#renew()) this.#parts.collectGarbage();
    }
    this.#isWatching = false;
  }

  /** False if a job has come meanwhile, or there is no memory for another instance. */
  async #renew(): Promise<boolean> {
    const fresh = await this.#parts.start().catch(() => undefined);
    if (fresh === undefined || !this.#isIdle) return false;
    this.#instance.tables.close();
    this.#instance = fresh;
    return true;
  }
}
