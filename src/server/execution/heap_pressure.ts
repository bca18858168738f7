/**
 * Eviction after a failed allocation. A heap can run out below `maxmemory`: that may
 * be larger than the heap, and free slots fit one size only. The command is then run
 * again after keys have been evicted, more of them after each further failure.
 * Eviction frees slots all over the heap and hardly a whole slab, so from the second
 * failure on a pass of defragmentation follows it, whatever `activedefrag` says.
 */

import { DEFRAG_MORE } from "../../core/mod.ts";
import type { Client } from "../../framework/client.ts";
import { humanBytes } from "../../framework/info_text.ts";
import { evictBytes } from "../../keyspace/mod.ts";
import { continuePass } from "../defragmenter.ts";
import type { MemoryCheck } from "./memory_check.ts";
import type { Services } from "../../framework/services.ts";

/** The first attempt evicts at least this share of the heap: 1 MiB of 4 GiB. */
const STEP_SHARE_MIN = 1 / 4096;
/** Faster growth evicts more than is needed; slower growth takes more passes of defragmentation. */
const STEP_GROWTH = 1.5;
/** A command that has failed removes expired keys of at most this share of the heap. */
const EXPIRED_SHARE_MAX = 1 / 256;
/** Pause between two looks at a checkpoint that has to finish first. */
const STALL_MS = 10;
/** A pass visits every key, so it must have at least this share of the heap to gain. */
const FRAGMENTED_SHARE_MIN = 1 / 64;
/** Time for which defragmentation holds up the other clients. */
const DEFRAG_SLICE_MS = 1;
/** Shares of the heap that are demoted for a command, failure after failure. */
const DEMOTED_SHARES = [1 / 64, 1 / 8, 1 / 4, 1];
const LOG_INTERVAL_MS = 60_000;

/** One command's attempt to get memory. */
interface Attempt {
  /** Bytes that were to be evicted for it. */
  readonly stepBytes: number;
  /** Nothing was left to evict: another failure is final. */
  readonly isLast: boolean;
  /** The count of changes when it began; a later count belongs to a later command. */
  readonly dirty: number;
}

/** Evicts keys for commands whose allocations have failed. */
export class HeapPressure {
  readonly #services: Services;
  readonly #memoryCheck: MemoryCheck;
  /** The attempt of the command that is running again, if one is. */
  #attempt: Attempt | undefined = undefined;
  #loggedMs = -Infinity;
  /** How often keys have been demoted for the command that is running again. */
  #demotions = 0;
  /** Parked clients share one pass of defragmentation. */
  #isDefragmenting = false;

  constructor(services: Services, memoryCheck: MemoryCheck) {
    this.#services = services;
    this.#memoryCheck = memoryCheck;
  }

  /** Frees the memory of deleted values and of expired keys now; true if there was any. */
  freeRetired(): boolean {
    const { core: { x }, executor, keyspace } = this.#services;
    const usedBytes = x.memoryUsed();
    if (!keyspace.isExpiryPaused && !executor.call.isReplay) {
      const targetBytes = usedBytes -
        keyspace.capacity.heapBytesMax * EXPIRED_SHARE_MAX;
      keyspace.expireAllDue(() => x.memoryUsed() <= targetBytes);
    }
    const before = x.retiredCount();
    if (before === 0) return x.memoryUsed() < usedBytes;
    keyspace.freeAllRetired(0);
    keyspace.stats.lazyFreedKeys += before - x.retiredCount();
    return x.retiredCount() < before;
  }

  /** Moves keys to the second tier and calls `retry`; false if that cannot help. */
  demote(retry: () => void): boolean {
    const { core: { x }, keyspace: { capacity } } = this.#services;
    const failedBytes = x.memoryTakeFailure();
    const share = DEMOTED_SHARES.at(this.#demotions);
    if (
      failedBytes === 0 || failedBytes > capacity.heapBytesMax ||
      share === undefined ||
      x.tierMakeRoom(failedBytes + capacity.heapBytesMax * share) === 0
    ) {
      x.memoryNoteFailure(failedBytes);
      return false;
    }
    this.#demotions++;
    retry();
    this.#demotions--;
    return true;
  }

  /**
   * Defragments for a replayed write, for which the heap may have been defragmented when it
   * first ran. True if that has freed a slab.
   */
  compact(): boolean {
    const { x } = this.#services.core;
    const activeBytes = x.memoryActive();
    const failedBytes = x.memoryTakeFailure();
    if (failedBytes > 0) this.#defragment(Infinity);
    if (x.memoryActive() < activeBytes) return true;
    x.memoryNoteFailure(failedBytes);
    return false;
  }

  /**
   * Bytes to evict before the command that has just failed runs again; 0 if
   * eviction is not allowed or cannot help.
   */
  stepBytes(): number {
    const { core, keyspace: { capacity } } = this.#services;
    const failedBytes = core.x.memoryTakeFailure();
    if (failedBytes === 0 || failedBytes > capacity.heapBytesMax) return 0;
    const last = this.#lastAttempt;
    const mayEvict = this.#memoryCheck.mayEvict && last?.isLast !== true;
    this.#log(mayEvict);
    if (!mayEvict) return 0;
    return Math.max(
      failedBytes,
      capacity.heapBytesMax * STEP_SHARE_MIN,
      STEP_GROWTH * (last?.stepBytes ?? 0),
    );
  }

  /** The attempt after which the running command has failed again, if it has. */
  get #lastAttempt(): Attempt | undefined {
    const isOwn = this.#attempt?.dirty === this.#services.core.x.dirtyCount();
    return isOwn ? this.#attempt : undefined;
  }

  /** Evicts without yielding, then calls `retry`. For commands that cannot wait. */
  evictNow(stepBytes: number, retry: () => void): void {
    const isRepeated = this.#lastAttempt !== undefined;
    const { result } = this.#evict(stepBytes);
    if (isRepeated) this.#defragment(Infinity);
    this.#retry(stepBytes, result !== "ok", retry);
  }

  /** Parks a client whose command is postponed, evicts in time slices, and resumes it. */
  evictFor(client: Client, stepBytes: number): void {
    const services = this.#services;
    const { clock } = services;
    const wait = client.park({ state: "postponed", reason: "memory" });
    const resume = (isLast: boolean): void =>
      this.#retry(stepBytes, isLast, () => client.resume(wait));
    const defragment = (): void => {
      if (!this.#defragment(DEFRAG_SLICE_MS)) resume(false);
      else services.afterWaitingEvents(defragment);
    };
    const isRepeated = this.#lastAttempt !== undefined;
    let left = stepBytes;
    const slice = (): void => {
      if (client.isClosed) return;
      if (!this.#memoryCheck.mayEvict) return resume(false);
      const { result, leftBytes } = this.#evict(
        left,
        () => clock.monotonicMs(),
      );
      left = leftBytes;
      services.effects.close();
      services.settleChanges(undefined);
      if (result === "running") services.afterWaitingEvents(slice);
      else if (result === "stalled") setTimeout(slice, STALL_MS);
      else if (result === "ok" && isRepeated) defragment();
      else resume(result === "fail");
    };
    services.afterWaitingEvents(slice);
  }

  /** Begins or continues a pass; true if the time was up before its end. */
  #defragment(limitMs: number): boolean {
    const { clock, core: { x }, keyspace: { capacity } } = this.#services;
    const isWorthIt = x.memoryActive() - x.memoryUsed() >=
      capacity.heapBytesMax * FRAGMENTED_SHARE_MIN;
    const endMs = clock.monotonicMs() + limitMs;
    if (!this.#isDefragmenting && (!isWorthIt || x.defragBegin(0) === 0)) {
      return false;
    }
    this.#isDefragmenting = continuePass(this.#services, endMs) === DEFRAG_MORE;
    if (!this.#isDefragmenting) x.defragEnd();
    return this.#isDefragmenting;
  }

  /** While the second tier has room, the heap is full of keys that cannot move; only their eviction helps. */
  #evict(
    bytes: number,
    monotonicMs?: () => number,
  ): ReturnType<typeof evictBytes> {
    const { core: { x }, config, keyspace } = this.#services;
    const spares = x.tierIsOn() !== 0 && x.tieredBytes() < x.tierSecondMax();
    return evictBytes(keyspace, config.values, bytes, monotonicMs, spares);
  }

  #retry(stepBytes: number, isLast: boolean, run: () => void): void {
    const outer = this.#attempt;
    this.#attempt = {
      stepBytes,
      isLast,
      dirty: this.#services.core.x.dirtyCount(),
    };
    run();
    this.#attempt = outer;
  }

  #log(mayEvict: boolean): void {
    const { clock, core, log, keyspace: { capacity } } = this.#services;
    const nowMs = clock.monotonicMs();
    if (nowMs - this.#loggedMs < LOG_INTERVAL_MS) return;
    this.#loggedMs = nowMs;
    log.server.warning(
      `The heap has too little free space for a write (${
        humanBytes(core.x.heapBytes())
      } used of ${humanBytes(capacity.heapBytesMax)}): ${
        mayEvict ? "evicting keys" : "rejecting the write"
      }. See MEMORY DOCTOR for details.`,
    );
  }
}
