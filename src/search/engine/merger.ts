/**
 * Seals the mutable segment of an index and runs its merges. The cron advances them, and so
 * does every write in proportion to its size, which bounds segments and garbage under any load.
 */

import { CAP_CHANGES, CAP_NONE, SEARCH_STEP_EFFORT } from "../../core/mod.ts";
import { isFetchFailure } from "../../keyspace/mod.ts";
import type { Work } from "../../base/work.ts";
import { GRAPH_VECTORS_MIN, merge } from "./merge.ts";
import {
  type Candidate,
  dueRuns,
  GARBAGE_SHARE_MAX,
  type Pressure,
} from "./merge_policy.ts";
import { Segment } from "./segment.ts";
import type { Store } from "./store.ts";

/** A mutable segment with less garbage than this is not sealed for it. */
const GARBAGE_BYTES_MIN = 32 * 1024;
/** Under light writes, a mutable segment is sealed so that this many vectors get a graph. */
const MUTABLE_VECTORS_MAX = 4 * GRAPH_VECTORS_MIN;
/** While sealing fails, a mutable segment takes writes up to this multiple of its limit. */
const OVERSIZE_MAX = 4;
/** Merges may set aside this multiple of the largest vector field together. */
const BUILDING_MAX = 5 / 4;
/** The calls of `work` in which no merge starts after one has failed. */
const RETRY_TICKS = 20;

interface Job {
  readonly work: Work<void>;
  readonly vectorBytes: number;
}

function lacksGraph({ vectors }: Segment, countMin: number): boolean {
  return vectors.some(({ field, isLinked, count }) =>
    field.algorithm === "HNSW" && !isLinked && count >= countMin
  );
}

function candidateOf(segment: Segment): Candidate {
  const { isMerging, garbageShare, liveCount, vectors } = segment;
  const vectorBytes = Math.max(0, ...vectors.map((one) => one.mergedBytes));
  return {
    isMerging,
    bytes: segment.bytes * (1 - garbageShare),
    documentCount: liveCount,
    vectorBytes: vectorBytes * liveCount / segment.count,
    garbageShare,
    lacksGraph: lacksGraph(segment, GRAPH_VECTORS_MIN),
  };
}

export class Merger {
  /** How often writes have filled the mutable segment. */
  fillCount = 0;
  /** Merges wait while this is above 0. */
  pauseCount = 0;
  readonly #store: Store;
  /** They take turns. */
  readonly #jobs: Job[] = [];
  /** The effort that writes have paid for and no step has spent. */
  #credit = 0;
  #retryTicks = 0;
  /** The pressure under which no merge was left to start; undefined after a change. */
  #settledUnder: Pressure | undefined = undefined;

  constructor(store: Store) {
    this.#store = store;
  }

  get mergeCount(): number {
    return this.#jobs.length;
  }

  /** Seals the mutable segment, if it has documents, without yielding. If it throws, nothing has changed. */
  seal(): void {
    const store = this.#store;
    const { mutable } = store;
    const isLinked = mutable.vectors.some((codes) => codes.isLinked);
    if (mutable.count === 0 && !isLinked) return;
    const next = Segment.mutable(store.pool, store.layout);
    try {
      if (mutable.liveCount === 0) store.replace([mutable]);
      else for (const _ of merge(store, [mutable]));
    } catch (error) {
      next.release();
      throw error;
    }
    store.segments.push(next);
    this.#settledUnder = undefined;
  }

  #isMostlyGarbage({ bytes, garbageShare }: Segment): boolean {
    return garbageShare > GARBAGE_SHARE_MAX &&
      bytes * garbageShare >= GARBAGE_BYTES_MIN;
  }

  /** Seals the mutable segment before a write, if that is due. */
  makeRoom(): void {
    const { mutable, pool } = this.#store;
    const fill = mutable.bytes / pool.limits.mutableBytes;
    if (fill < 1 && !this.#isMostlyGarbage(mutable)) return;
    if (fill >= 1) this.fillCount++;
    if (fill >= OVERSIZE_MAX) this.seal();
    else this.#attempt(() => this.seal());
    this.#plan("heavy");
  }

  /** Advances each merge by the effort (`asm/search/effort.ts`) of a write. */
  pay(effort: number): void {
    this.#settledUnder = undefined;
    if (this.pauseCount > 0) return;
    this.#credit += effort * Math.max(1, this.#jobs.length);
    while (this.#credit >= SEARCH_STEP_EFFORT) {
      this.#credit -= SEARCH_STEP_EFFORT;
      if (this.#jobs.length > 0) this.#step();
      else this.#credit = 0;
    }
    if (this.#store.hasNewGarbage) this.#plan("heavy");
  }

  /** Works for about a millisecond, and returns whether there is more to do. */
  work(pressure: Pressure): boolean {
    if (this.pauseCount > 0 && pressure !== "short") return false;
    if (this.#retryTicks > 0) this.#retryTicks--;
    else if (this.#settledUnder !== pressure) {
      const { mutable } = this.#store;
      const isDue = this.#isMostlyGarbage(mutable) ||
        mutable.liveCount === 0 ||
        pressure === "short" && mutable.garbageShare > 0 ||
        pressure === "light" && lacksGraph(mutable, MUTABLE_VECTORS_MAX);
      if (isDue) this.#attempt(() => this.seal());
      this.#plan(pressure);
    }
    if (this.#jobs.length === 0) return false;
    this.#step();
    return true;
  }

  #plan(pressure: Pressure): void {
    const store = this.#store;
    const { pool } = store;
    store.hasNewGarbage = false;
    store.dropEmpty();
    if (this.#retryTicks > 0) return;
    this.#settledUnder = pressure;
    const sealed = store.segments.slice(0, -1);
    const runs = dueRuns(sealed.map(candidateOf), pool.limits, pressure);
    for (const { start, end, vectorBytes: share } of runs) {
      const vectorBytes = Math.ceil(share);
      const bytesMax = pool.limits.vectorBytes * BUILDING_MAX;
      const competes = pool.buildingBytes > 0 && vectorBytes > 0;
      if (competes && pool.buildingBytes + vectorBytes > bytesMax) {
        this.#settledUnder = undefined;
        continue;
      }
      pool.buildingBytes += vectorBytes;
      const work = merge(store, sealed.slice(start, end));
      this.#jobs.unshift({ work, vectorBytes });
      // The first step takes hold of the inputs.
      this.#step();
    }
  }

  #step(): void {
    const { pool } = this.#store;
    const job = this.#jobs.shift()!;
    if (this.#attempt(() => job.work.next())?.done === false) {
      this.#jobs.push(job);
    } else {
      pool.buildingBytes -= job.vectorBytes;
      this.#settledUnder = undefined;
    }
    pool.trim();
  }

  #attempt<Result>(work: () => Result): Result | undefined {
    const { x } = this.#store;
    try {
      // Queries keep the other half of the headroom.
      x.memoryCap(CAP_CHANGES);
      return work();
    } catch (error) {
      if (!isFetchFailure(error)) throw error;
      this.#retryTicks = RETRY_TICKS;
    } finally {
      x.memoryCap(CAP_NONE);
    }
  }

  /** Abandons all merges. */
  stop(): void {
    for (const { work, vectorBytes } of this.#jobs.splice(0)) {
      work.return();
      this.#store.pool.buildingBytes -= vectorBytes;
    }
  }
}
