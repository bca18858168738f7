/**
 * The schedule of active defragmentation: when a pass starts, and its share of the CPU
 * time. The core moves the blocks (asm/keyspace/defrag.ts).
 */

import { DEFRAG_DONE, DEFRAG_MORE } from "../core/mod.ts";
import type { Services } from "../framework/services.ts";

/** Blocks examined between two looks at the clock. */
const STEP_BLOCKS = 256;
/** The largest `active-defrag-max-scan-fields` that the core is given. */
const FIELDS_MAX = 2 ** 30;
/** A cycle that starts late may run this long to keep its share of the time. */
const CATCH_UP_MS = 2;
/**
 * A pass that frees less than this share of the fragmentation is the last one, until
 * the fragmentation has grown by the same share.
 */
const PROGRESS_SHARE = 0.05;

/** Continues the core's pass until `endMs` of the monotonic clock, and returns DEFRAG_*. */
export function continuePass(
  { clock, config, core: { x } }: Pick<Services, "clock" | "config" | "core">,
  endMs: number,
): number {
  const fieldsMax = Math.min(
    config.values.activeDefragMaxScanFields,
    FIELDS_MAX,
  );
  let result: number;
  do result = x.defragStep(STEP_BLOCKS, fieldsMax); while (
    result === DEFRAG_MORE && clock.monotonicMs() < endMs
  );
  return result;
}

/** Runs passes of defragmentation in short cycles, which a token bucket paces. */
export class Defragmenter {
  readonly #services: Services;
  /** The fragmentation that passes could not remove, in bytes. */
  #remainderBytes = 0;
  /** The fragmentation when the current pass began, and the bytes of the pages it has freed. */
  #startBytes = 0;
  #freedBytes = 0;
  /** The effort that the current pass has needed at most, from 0 to 1. */
  #effort = 0;
  /** The time that cycles may take, and when it was last added to. */
  #creditMs = 0;
  #creditedAtMs = 0;

  constructor(services: Services) {
    this.#services = services;
  }

  get #isRunning(): boolean {
    return this.#services.stats.defrag.percent !== 0;
  }

  /** Bytes of the pages in use that no block takes. */
  get #fragmentedBytes(): number {
    const { x } = this.#services.core;
    return x.memoryActive() - x.memoryUsed();
  }

  /** Starts a pass if one is needed, and adjusts its effort. To be called by the cron. */
  check(): void {
    this.#check(this.#services.config.values.activeDefragIgnoreBytes);
  }

  #check(ignoreBytes: number): void {
    const { config: { values }, core: { x }, stats } = this.#services;
    if (!values.activedefrag) {
      this.#remainderBytes = 0;
      return;
    }
    const bytes = this.#fragmentedBytes;
    // The second tier compacts itself, so its size must not hide the heap's fragmentation.
    const percent = bytes * 100 / (x.memoryUsed() - x.tieredBytes());
    if (!this.#isRunning) {
      this.#remainderBytes = Math.min(this.#remainderBytes, bytes);
      if (bytes < ignoreBytes || !this.#start(bytes, percent)) return;
    }
    const lower = values.activeDefragThresholdLower;
    const upper = values.activeDefragThresholdUpper;
    const effort = percent >= upper
      ? 1
      : Math.max(0, percent - lower) / Math.max(1, upper - lower);
    // As in Redis, a pass does not slow down when its own work lowers the fragmentation.
    this.#effort = Math.max(this.#effort, effort);
    const { activeDefragCycleMin: min, activeDefragCycleMax: max } = values;
    stats.defrag.percent = min +
      Math.floor(this.#effort * Math.max(0, max - min));
  }

  #start(bytes: number, percent: number): boolean {
    const { config: { values }, core: { x }, clock, log, stats } =
      this.#services;
    if (
      percent < values.activeDefragThresholdLower ||
      bytes <= this.#remainderBytes * (1 + PROGRESS_SHARE)
    ) return false;
    if (x.defragBegin(0) === 0) {
      this.#remainderBytes = bytes;
      return false;
    }
    this.#startBytes = bytes;
    this.#freedBytes = this.#effort = this.#creditMs = 0;
    stats.defrag.sinceMs = this.#creditedAtMs = clock.monotonicMs();
    log.verbose(
      `Starting active defrag, frag=${percent.toFixed()}%, frag_bytes=${bytes}`,
    );
    return true;
  }

  /**
   * Runs a cycle if it is due. Returns the milliseconds until the next one; undefined if
   * no pass is running, or if it has to wait for the cron.
   */
  cycle(): number | undefined {
    if (!this.#isRunning) return undefined;
    const { config: { values }, clock, stats } = this.#services;
    if (!values.activedefrag) {
      this.#stop();
      return undefined;
    }
    const share = stats.defrag.percent / 100;
    const cycleMs = values.activeDefragCycleUs / 1000;
    const startMs = clock.monotonicMs();
    this.#creditMs = Math.min(
      this.#creditMs + (startMs - this.#creditedAtMs) * share,
      Math.max(cycleMs, CATCH_UP_MS),
    );
    this.#creditedAtMs = startMs;
    if (this.#creditMs >= cycleMs && !this.#run(startMs)) return undefined;
    return Math.max(0, cycleMs - this.#creditMs) / share;
  }

  /** Spends the credit; true if the pass can continue at once. */
  #run(startMs: number): boolean {
    const { core: { x }, clock, latency } = this.#services;
    const activeBytes = x.memoryActive();
    const result = continuePass(this.#services, startMs + this.#creditMs);
    const elapsedMs = clock.monotonicMs() - startMs;
    this.#creditMs -= elapsedMs;
    this.#freedBytes += activeBytes - x.memoryActive();
    latency.note("active-defrag-cycle", elapsedMs, clock.nowMs());
    if (result === DEFRAG_DONE) this.#finish();
    return result === DEFRAG_MORE;
  }

  #finish(): void {
    const bytes = this.#fragmentedBytes;
    // Fragmentation that arose during the pass was not part of its plan.
    const leftBytes = Math.min(bytes, this.#startBytes);
    const hasHelped = this.#freedBytes >= leftBytes * PROGRESS_SHARE;
    this.#remainderBytes = hasHelped ? 0 : leftBytes;
    this.#services.log.verbose(
      `Active defrag done, freed_bytes=${this.#freedBytes}, frag_bytes=${bytes}`,
    );
    this.#stop();
    // `active-defrag-ignore-bytes` applies to the first of a series of passes.
    if (hasHelped) this.#check(0);
  }

  #stop(): void {
    const { core: { x }, clock, stats: { defrag } } = this.#services;
    x.defragEnd();
    defrag.totalMs += clock.monotonicMs() - defrag.sinceMs;
    defrag.percent = 0;
  }
}
