/** Work on tables with a module instance of its own, in whatever thread this is. */

import type { Files } from "../../base/interfaces.ts";
import { MERGED_TABLES_MAX } from "../../base/limits.ts";
import { type LsmCore, present } from "../../core/mod.ts";
import {
  BlockFiles,
  HUGE_BYTES,
  invalidBlock,
  neededBlock,
} from "./block_files.ts";
import { ReadAhead } from "./read_ahead.ts";
import { compareBytes } from "./byte_codec.ts";
import {
  BUDGET,
  CORRUPT,
  DISORDER,
  END,
  FOUND,
  NEED,
  OUT_OF_MEMORY,
  OUTPUT,
  SPLIT,
} from "./codes.ts";
import { LsmCorruption } from "./errors.ts";
import { measureGarbage } from "./garbage.ts";
import { tableName } from "./names.ts";
import { findStaleTimes } from "./stale_times.ts";
import { readTableFile } from "./table_footer.ts";
import type { TableInfo } from "./table_info.ts";
import { type OutputPlace, TableOutput } from "./table_output.ts";
import type {
  BuildJob,
  CompactJob,
  MeasureJob,
  TablesWritten,
  TableWorker,
  VerifyJob,
} from "./table_worker.ts";
import { KeyWalk, versionOf, type WalkParts } from "./table_walk.ts";
import { findUntouched, spansAround } from "./untouched.ts";
import { makeTable } from "./versions.ts";

/** Blocks that work on tables keeps. It reads them once, so they fit the CPU's cache. */
const CACHE_BYTES = 256 * 1024;
/** Lookups need the filters of all of level 0 at once. */
const LOOKUP_CACHE_BYTES = 32 * 1024 * 1024;

/** A table below this share of the full size is merged anyway, so that few stay small. */
const KEPT_SHARE_MIN = 1 / 8;

/** Blocks read between two turns of others: some milliseconds. */
const TURN_BLOCKS = 64;

/** Gives other work its turn. */
export type Pause = () => Promise<void>;

export class LocalTables implements TableWorker {
  readonly #place: OutputPlace;
  readonly #core: LsmCore;
  readonly #pause: Pause;
  readonly #blocks: BlockFiles;
  #isClosed = false;
  #blocksRead = 0;
  /** The end of the queue of `#exclusively`. */
  #hugeWork: Promise<void> = Promise.resolve();

  /** @param core an instance that nobody else uses */
  constructor(files: Files, directory: string, core: LsmCore, pause: Pause) {
    const describe = (number: number): TableInfo => {
      try {
        return readTableFile(files, directory, number, core, this.#blocks);
      } finally {
        this.#blocks.close(number);
      }
    };
    this.#place = { files, directory, core, describe };
    this.#core = core;
    this.#pause = pause;
    this.#blocks = new BlockFiles(files, directory, core, MERGED_TABLES_MAX);
    core.x.cacheSetLimit(CACHE_BYTES);
    core.x.cacheSetDataLimit(CACHE_BYTES);
  }

  close(): void {
    this.#isClosed = true;
    this.#blocks.closeAll();
  }

  /**
   * Runs work that brings a huge value into the module, one at a time: jobs share 4 GiB,
   * and each needs two copies. The caller has until the next turn to release the value.
   */
  #exclusively<T>(bytes: number, work: () => T | Promise<T>): Promise<T> {
    const result = this.#hugeWork.then(() => {
      if (this.#isClosed) throw new Error("closed");
      this.#core.x.heapPrepareFor(bytes);
      return work();
    });
    const pause = (): Promise<void> => this.#pause();
    this.#hugeWork = result.then(pause, pause);
    return result;
  }

  async build(job: BuildJob): Promise<TablesWritten> {
    const { chunks, index } = job;
    if (index === undefined) return await this.#buildInTurn(job);
    const { tombstones, sweptTo } = await this.#withLookups((parts) =>
      findStaleTimes(parts, index, chunks)
    );
    const whole = { ...job, chunks: [...tombstones, ...chunks] };
    return { ...await this.#buildInTurn(whole), sweptTo };
  }

  #buildInTurn(job: BuildJob): Promise<TablesWritten> {
    const bytes = Math.max(...job.chunks.map(({ length }) => length));
    return bytes > HUGE_BYTES
      ? this.#exclusively(bytes, () => this.#build(job))
      : this.#build(job);
  }

  async #build(job: BuildJob): Promise<TablesWritten> {
    const { x } = this.#core;
    const epochs = { epochFrom: job.epoch, epochTo: job.epoch };
    const output = new TableOutput(this.#place, { ...job, ...epochs });
    const batch = present(x.batchNew());
    try {
      for (const chunk of job.chunks) {
        const ptr = this.#core.alloc(chunk.length);
        this.#core.u8.set(chunk, ptr >>> 0);
        const code = x.batchAddChunk(batch, ptr, chunk.length);
        if (code !== FOUND) this.#fail(code);
        // Frees the chunk without waiting for the garbage collector.
        chunk.buffer.transfer(0);
      }
      if (!x.batchSort(batch)) present(0);
      await this.#run(
        () => x.batchRun(batch, output.writer, output.tableBytes),
        output,
      );
      return { tables: await output.finish(), kept: [] };
    } catch (error) {
      output.abandon();
      throw error;
    } finally {
      x.batchFree(batch);
    }
  }

  /** The tables that a compaction leaves as they are. */
  async #untouched(job: CompactJob): Promise<TableInfo[]> {
    const { levels, lowerLevel, options } = job;
    if (lowerLevel === undefined) return [];
    const large = levels[lowerLevel].filter(({ fileBytes }) =>
      fileBytes >= options.tableBytes * KEPT_SHARE_MIN
    );
    const parts = this.#walkParts();
    return await findUntouched(parts, levels.slice(0, lowerLevel), large);
  }

  async compact(job: CompactJob): Promise<TablesWritten> {
    const { x } = this.#core;
    const kept = await this.#untouched(job);
    const levels = job.levels.map((tables) =>
      tables.filter((table) => !kept.includes(table))
    );
    const inputs = levels.flat();
    const output = new TableOutput(this.#place, {
      ...job,
      epochFrom: Math.min(...inputs.map((table) => table.epochFrom)),
      epochTo: Math.max(...inputs.map((table) => table.epochTo)),
    });
    const parts = this.#walkParts();
    using version = versionOf(parts, levels, job.drops);
    using walk = new KeyWalk(parts, version.ptr);
    try {
      const spans = spansAround(kept);
      for (const [index, { from, end }] of spans.entries()) {
        walk.seek(from, end);
        output.reservedNumbers = spans.length - 1 - index;
        await this.#run(() => {
          const { writer, tableBytes } = output;
          return x.compactRun(walk.merge, writer, job.isBottom, tableBytes);
        }, output);
        await output.endTable();
      }
      const tables = await output.finish();
      return { tables, kept: kept.map(({ number }) => number) };
    } catch (error) {
      output.abandon();
      throw error;
    } finally {
      x.compactAbandon();
    }
  }

  #walkParts(): WalkParts {
    const ahead = new ReadAhead(this.#blocks);
    return {
      core: this.#core,
      loadNeeded: () => this.#loadNeeded(ahead),
      closeTable: (number) => this.#blocks.close(number),
      turn: () => this.#turn(),
      fail: (code) => this.#fail(code),
    };
  }

  measure(job: MeasureJob): Promise<number> {
    return this.#withLookups((parts) => measureGarbage(parts, job));
  }

  /** Runs work that looks keys up in their order, with a cache for the filters. */
  async #withLookups<T>(work: (parts: WalkParts) => Promise<T>): Promise<T> {
    const { x } = this.#core;
    const parts = this.#walkParts();
    try {
      return await work({
        ...parts,
        loadNeeded: () => {
          // A scrub that runs meanwhile resets the limit.
          x.cacheSetLimit(LOOKUP_CACHE_BYTES);
          return parts.loadNeeded();
        },
      });
    } finally {
      x.cacheSetLimit(CACHE_BYTES);
    }
  }

  /** Runs until the end, with what it needs from files and gives to them. */
  async #run(run: () => number, output?: TableOutput): Promise<void> {
    const ahead = new ReadAhead(this.#blocks, true);
    let pinned = 0;
    try {
      for (;;) {
        const code = run();
        this.#core.x.cacheUnpin(pinned);
        pinned = 0;
        if (code === NEED) pinned = await this.#loadNeeded(ahead);
        else if (code === OUTPUT) await output!.drain();
        else if (code === SPLIT) await output!.endTable();
        else if (code === BUDGET) await this.#turn();
        else if (code === END) return;
        else this.#fail(code);
      }
    } finally {
      this.#core.x.cacheUnpin(pinned);
    }
  }

  async #turn(): Promise<void> {
    await this.#pause();
    if (this.#isClosed) throw new Error("closed");
  }

  /** The block that the module needs, pinned. */
  async #loadNeeded(ahead: ReadAhead): Promise<number> {
    const { x } = this.#core;
    const needed = neededBlock(this.#core);
    const [, , stored] = needed;
    const load = (): number => ahead.loadNow(needed);
    if (stored > HUGE_BYTES) return await this.#exclusively(stored, load);
    const block = load();
    if (++this.#blocksRead % TURN_BLOCKS !== 0) return block;
    try {
      await this.#turn();
    } catch (error) {
      x.cacheUnpin(block);
      throw error;
    }
    return block;
  }

  #fail(code: number): never {
    if (code === CORRUPT) throw invalidBlock(this.#core);
    if (code === OUT_OF_MEMORY) present(0);
    if (code === DISORDER) throw new Error("SSTable keys are out of order");
    throw new Error(`unexpected code ${code}`);
  }

  async verify(job: VerifyJob): Promise<void> {
    const { x } = this.#core;
    const { table } = job;
    // Blocks in the cache would not be read again.
    x.cacheSetLimit(0);
    x.cacheSetLimit(CACHE_BYTES);
    const different = difference(table, this.#place.describe(table.number));
    if (different !== null) {
      throw new LsmCorruption(
        tableName(table.number),
        0,
        `the SSTable does not match the manifest: ${different}`,
      );
    }
    const version = present(x.versionNew());
    const ptr = makeTable(this.#core, table);
    const verify = present(x.verifyNew(version, ptr));
    try {
      await this.#run(() => x.verifyRun(verify));
      if (
        x.verifyEntries(verify) !== table.entries ||
        x.verifyTombstones(verify) !== table.tombstones
      ) {
        throw new LsmCorruption(
          tableName(table.number),
          table.indexOffset,
          `${x.verifyEntries(verify)} entries instead of ${table.entries}`,
        );
      }
    } finally {
      x.verifyFree(verify);
      x.tableFree(ptr);
      x.versionFree(version);
      this.#blocks.close(table.number);
    }
  }
}

/** The first thing in which two tables differ; `null` if none. */
function difference(a: TableInfo, b: TableInfo): string | null {
  for (const key of Object.keys(a) as (keyof TableInfo)[]) {
    const left = a[key];
    const right = b[key];
    const same = left instanceof Uint8Array
      ? compareBytes(left, right as Uint8Array) === 0
      : left === right;
    if (!same) return key;
  }
  return null;
}
