/**
 * Seals the mutable segment of an index and runs its merges. The cron advances them, and so
 * does every write in proportion to its size, which bounds segments and garbage under any load.
 * While the pool has too much garbage, the worst segments are rewritten and writes pay more.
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
/** Under light writes, a mutable segment is sealed so that this many vectors get a graph, or can return to their documents. */
const MUTABLE_VECTORS_MAX = 4 * GRAPH_VECTORS_MIN;
/** While sealing fails, a mutable segment takes writes up to this multiple of its limit. */
const OVERSIZE_MAX = 4;
/** Merges may set aside this multiple of the largest vector field together. */
const BUILDING_MAX = 5 / 4;
/** The calls of `work` in which a merge, or sealing, is not tried again after it has failed. */
const RETRY_TICKS = 20;
/** With twice the garbage that the pool allows, a write pays this multiple of its effort in addition. */
const ASSIST_FACTOR_MAX = 32;
/** Segments are rewritten with the worst one if they have this much of its share of garbage. */
const NEARLY_WORST = 7 / 8;

interface Job {
  readonly work: Work<void>;
  readonly documentCount: number;
  /** Its parts of the pool's `buildingBytes`, `reservedBytes` and `mergingBytes`. */
  readonly vectorBytes: number;
  readonly reservedBytes: number;
  mergingBytes: number;
}

function lacksGraph({ vectors }: Segment, countMin: number): boolean {
  return vectors.some(({ field, isLinked, count }) =>
    field.algorithm === "HNSW" && !isLinked && count >= countMin
  );
}

function candidateOf(segment: Segment): Candidate {
  const { isMerging, garbageShare, keptCount, lenderCount, vectors } = segment;
  const vectorBytes = Math.max(0, ...vectors.map((one) => one.mergedBytes));
  const graphBytes = vectors.reduce(
    (sum, one) => sum + (one.isLinked ? one.bytes : 0),
    0,
  );
  return {
    isMerging,
    bytes: segment.bytes * (1 - garbageShare),
    documentCount: keptCount,
    lenderCount,
    vectorBytes: vectorBytes * keptCount / segment.count,
    garbageShare,
    isMostlyGraphs: 2 * graphBytes > segment.bytes,
    lacksGraph: lacksGraph(segment, GRAPH_VECTORS_MIN),
  };
}

export class Merger {
  /** How often writes have filled the mutable segment. */
  fillCount = 0;
  /** Merges wait while this is above 0, unless memory is short. */
  pauseCount = 0;
  readonly #store: Store;
  /** They take turns. */
  readonly #jobs: Job[] = [];
  /** The effort that writes have paid for and no step has spent. */
  #credit = 0;
  /** Kept apart, since a merge may free the memory that sealing lacks. */
  readonly #retryTicks = { merge: 0, seal: 0 };
  /** The documents of the jobs, and those of the due merges that wait for memory. */
  #runningCount = 0;
  #waitingCount = 0;
  /** The pressure under which no merge was left to start; undefined after a change. */
  #settledUnder: Pressure | undefined = undefined;

  constructor(store: Store) {
    this.#store = store;
  }

  get mergeCount(): number {
    return this.#jobs.length;
  }

  /** The documents of the merges that are running or waiting to start; 0 during a pause. */
  get debt(): number {
    return this.pauseCount > 0 ? 0 : this.#runningCount + this.#waitingCount;
  }

  /** Whether `work` has nothing to do under this pressure. */
  isSettled(pressure: Pressure): boolean {
    return this.#settledUnder === pressure && this.#jobs.length === 0 &&
      this.#retryTicks.merge + this.#retryTicks.seal === 0 &&
      !this.#owesGarbage;
  }

  get #owesGarbage(): boolean {
    const { garbageBytes, pool } = this.#store;
    return garbageBytes > 0 && pool.garbageExcess > 0;
  }

  /** The share of garbage above which a segment is rewritten. */
  #garbageShareMax(candidates: readonly Candidate[]): number {
    const { pool, segments } = this.#store;
    const leavingBytes = segments.reduce(
      (sum, one) => sum + (one.isMerging ? one.garbageBytes : 0),
      0,
    );
    if (pool.garbageBytes - leavingBytes <= pool.garbageBytesMax) {
      return GARBAGE_SHARE_MAX;
    }
    const worst = candidates.reduce(
      (most, one) => Math.max(most, one.isMerging ? 0 : one.garbageShare),
      0,
    );
    // Below the mean, it is cheaper to collect the garbage of another index.
    const mean = pool.garbageBytes / pool.usedBytes;
    return Math.min(Math.max(worst, mean) * NEARLY_WORST, GARBAGE_SHARE_MAX);
  }

  /** Seals the mutable segment, if it has documents, without yielding. If it throws, nothing has changed. */
  seal(): void {
    const store = this.#store;
    const { mutable } = store;
    if (mutable.count === 0) return;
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
    else this.#attempt("seal", () => this.seal());
    this.#plan("heavy");
  }

  /** Advances each merge by the effort (`asm/search/effort.ts`) of a write. */
  pay(effort: number): void {
    this.#settledUnder = undefined;
    if (this.pauseCount > 0) return;
    const factor = Math.min(this.#store.pool.garbageExcess, 1) *
      ASSIST_FACTOR_MAX;
    this.#credit += effort * Math.max(1, this.#jobs.length) +
      Math.min(effort * factor, SEARCH_STEP_EFFORT);
    while (this.#credit >= SEARCH_STEP_EFFORT) {
      this.#credit -= SEARCH_STEP_EFFORT;
      if (this.#jobs.length > 0) this.#step();
      else this.#credit = 0;
    }
    const mayCollect = this.#jobs.length === 0 && this.#owesGarbage;
    if (this.#store.hasNewGarbage || mayCollect) this.#plan("heavy");
  }

  /** Works for about a millisecond, and returns whether there is more to do. */
  work(pressure: Pressure): boolean {
    if (this.pauseCount > 0 && pressure !== "short") return false;
    const retryTicks = this.#retryTicks;
    for (const kind of ["merge", "seal"] as const) {
      if (retryTicks[kind] > 0 && --retryTicks[kind] === 0) {
        this.#settledUnder = undefined;
      }
    }
    if (this.#settledUnder !== pressure || this.#owesGarbage) {
      const { mutable, pool } = this.#store;
      const isDue = this.#isMostlyGarbage(mutable) ||
        mutable.liveCount === 0 ||
        this.#owesGarbage &&
          mutable.garbageShare > pool.garbageBytes / pool.usedBytes ||
        pressure === "short" && mutable.garbageShare > 0 ||
        pressure === "light" &&
          (lacksGraph(mutable, MUTABLE_VECTORS_MAX) ||
            mutable.borrowerCount >= MUTABLE_VECTORS_MAX);
      if (isDue && retryTicks.seal === 0) {
        this.#attempt("seal", () => this.seal());
      }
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
    this.#waitingCount = 0;
    this.#settledUnder = pressure;
    if (this.#retryTicks.merge > 0) return;
    const sealed = store.segments.slice(0, -1);
    const candidates = sealed.map(candidateOf);
    const shareMax = this.#garbageShareMax(candidates);
    for (const run of dueRuns(candidates, pool.limits, pressure, shareMax)) {
      this.#start(sealed.slice(run.start, run.end), Math.ceil(run.vectorBytes));
    }
  }

  /** Starts a merge, unless it must wait for the memory of others. */
  #start(inputs: readonly Segment[], vectorBytes: number): void {
    const { pool, pool: { limits } } = this.#store;
    let [documentCount, bytes] = [0, 0];
    for (const input of inputs) {
      documentCount += input.keptCount;
      bytes += input.bytes - input.garbageBytes;
    }
    // A segment from before `maxmemory` was lowered must not block all small merges.
    const reservedBytes = Math.min(bytes, Math.floor(limits.segmentBytes));
    const competes = pool.buildingBytes > 0 && vectorBytes > 0;
    if (
      competes &&
        pool.buildingBytes + vectorBytes > limits.vectorBytes * BUILDING_MAX ||
      pool.reservedBytes + reservedBytes > limits.reservedBytes
    ) {
      this.#waitingCount += documentCount;
      this.#settledUnder = undefined;
      return;
    }
    pool.buildingBytes += vectorBytes;
    pool.reservedBytes += reservedBytes;
    this.#runningCount += documentCount;
    const work = merge(this.#store, inputs);
    this.#jobs.unshift({
      work,
      documentCount,
      vectorBytes,
      reservedBytes,
      mergingBytes: 0,
    });
    // The first step takes hold of the inputs.
    this.#step();
  }

  #step(): void {
    const { pool } = this.#store;
    const job = this.#jobs.shift()!;
    const bytesBefore = pool.ownedBytes;
    if (this.#attempt("merge", () => job.work.next())?.done === false) {
      const addedBytes = pool.ownedBytes - bytesBefore;
      job.mergingBytes += addedBytes;
      pool.mergingBytes += addedBytes;
      this.#jobs.push(job);
    } else {
      this.#end(job);
      this.#settledUnder = undefined;
    }
    pool.trim();
  }

  #end(job: Job): void {
    const { pool } = this.#store;
    pool.buildingBytes -= job.vectorBytes;
    pool.reservedBytes -= job.reservedBytes;
    pool.mergingBytes -= job.mergingBytes;
    this.#runningCount -= job.documentCount;
  }

  #attempt<Result>(
    kind: "merge" | "seal",
    work: () => Result,
  ): Result | undefined {
    const { x } = this.#store;
    try {
      // Queries keep the other half of the headroom.
      x.memoryCap(CAP_CHANGES);
      return work();
    } catch (error) {
      if (!isFetchFailure(error)) throw error;
      this.#retryTicks[kind] = RETRY_TICKS;
    } finally {
      x.memoryCap(CAP_NONE);
    }
  }

  /** Abandons all merges. */
  stop(): void {
    for (const job of this.#jobs.splice(0)) {
      job.work.return();
      this.#end(job);
    }
    this.#waitingCount = 0;
  }
}
