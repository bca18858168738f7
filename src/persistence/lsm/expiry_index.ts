/**
 * Keeps the expiry index free of stale entries. Each checkpoint deletes the entries of the
 * values that it replaces (stale_times.ts). If the mark does not say that the index is exact,
 * as in a store of an earlier release, checkpoints also sweep it, a step each.
 */

import type { Batch, IndexUpkeep } from "./batch.ts";
import type { State } from "./edit.ts";
import { decodeMark, type Mark } from "./mark.ts";
import { allTimesRange, indexedSpaceMax } from "./spaces.ts";
import type { LsmStore } from "./store.ts";
import type { IndexJob, TablesWritten } from "./table_worker.ts";

/** The main thread's part: it plans the worker's jobs, and knows how far the sweep is. */
export class ExpiryIndex implements IndexUpkeep {
  readonly #store: LsmStore;
  readonly #seed: bigint;
  /** Where the sweep continues, now and once the open batch is stored; undefined after its end. */
  #sweepFrom: Uint8Array | undefined;
  #sweptTo: Uint8Array | undefined = undefined;
  #isStepPlanned = false;
  /** Whether checkpoints are needed for the sweep, or to record its end. */
  wantsCheckpoint: boolean;

  constructor(store: LsmStore, mark: Mark | undefined, seed: bigint) {
    this.#store = store;
    this.#seed = seed;
    this.wantsCheckpoint = mark?.isIndexExact !== true &&
      indexedSpaceMax(store.tables) > 0;
    this.#sweepFrom = this.wantsCheckpoint ? allTimesRange(1).from : undefined;
  }

  get isExact(): boolean {
    return this.#sweepFrom === undefined;
  }

  /**
   * An upper estimate of the uncompressed bytes that the sweep has yet to delete: the
   * entries beyond one for each key and one for each TTL.
   */
  get staleBytes(): number {
    if (this.isExact) return 0;
    let entries = 0;
    let keyBytes = 0;
    let surplus = 0;
    for (const table of this.#store.tables) {
      entries += table.entries;
      keyBytes += table.keyBytes;
      surplus += table.entries - 2 * table.tombstones;
    }
    for (const each of decodeMark(this.#store.mark)?.databases ?? []) {
      surplus -= each.keys + each.volatileKeys;
    }
    return surplus > 0 ? surplus * keyBytes / entries : 0;
  }

  /** Begins the batch of a checkpoint. */
  beginBatch(): Batch {
    const batch = this.#store.beginBatch(this.#store.epoch + 1, this);
    this.#isStepPlanned = false;
    this.#sweptTo = undefined;
    return batch;
  }

  plan({ levels, drops }: State): IndexJob | undefined {
    if (indexedSpaceMax(levels.flat()) === 0) return undefined;
    // Only in the first part do the sweep's tombstones precede all new entries.
    const from = this.#isStepPlanned ? undefined : this.#sweepFrom;
    this.#isStepPlanned = true;
    return { levels, drops, sweep: from && { from, seed: this.#seed } };
  }

  built({ sweptTo }: TablesWritten): void {
    this.#sweptTo ??= sweptTo;
  }

  /** The batch is in the store, with this mark. */
  stored(mark: Mark): void {
    this.#sweepFrom = this.#sweptTo;
    if (mark.isIndexExact) this.wantsCheckpoint = false;
  }
}
