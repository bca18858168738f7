/**
 * Returns unused memory to the operating system
 * (docs/internals/decisions/0006-allocator-without-headers.md).
 */

import type { ReleasePages } from "../base/interfaces.ts";
import type { MemoryReleaseControl, Services } from "../framework/services.ts";
import { type DecayingHeap, releaseDue } from "../core/mod.ts";

/** An age that makes every dirty page due. */
const PURGE_SECONDS = 0xffff;
/** Garbage in V8's heap below this size is left to V8. */
const GARBAGE_BYTES_MIN = 32 * 1024 * 1024;
/**
 * A collection blocks the server, so the cron forces one only while there are so few
 * commands per second, so little live data, and both for so many seconds.
 */
const IDLE_COMMANDS_MAX = 5;
const LIVE_BYTES_MAX = 8 * 1024 * 1024;
const GARBAGE_SECONDS = 10;
/** Reading the resident size costs as much as the rest of INFO. Redis samples it as often. */
const RESIDENT_SAMPLE_MS = 100;
/** The CPU time between two trims of libc's heaps, which keeps their share of it small. */
const TRIM_CPU_SECONDS = 0.1;

/** Releases the free pages of the WASM heaps and of libc's, and V8's garbage after large deletions. */
export class MemoryRelease implements MemoryReleaseControl {
  /** The heaps of further WASM modules, which subsystems add. */
  readonly heaps: (() => DecayingHeap | undefined)[] = [];
  readonly #services: Services;
  readonly #releasePages: ReleasePages | undefined;
  /** The monotonic clock at the last decay, in whole seconds. */
  #second = 0;
  /** The most data that V8's heap has held since the last forced collection. */
  #outsidePeakBytes = 0;
  #garbageSeconds = 0;
  /** The count of commands at the last decay. */
  #commands = 0;
  #trimmedAtCpuSeconds = 0;
  #residentBytes = 0;
  /** When that was read, on the monotonic clock. */
  #residentMs = -Infinity;

  constructor(services: Services) {
    const { core, releasePages } = services;
    this.#services = services;
    this.#releasePages = releasePages;
    if (releasePages === undefined) return;
    core.tier.onSurplus = (ofHeap) => {
      if (!ofHeap) return void core.tier.release(releasePages, () => false);
      core.x.memoryDecay(PURGE_SECONDS);
      releaseDue(core, releasePages, () => false);
    };
  }

  get canReleasePages(): boolean {
    return this.#releasePages !== undefined;
  }

  /** One slice of the cron; true if more pages are due. */
  work(monotonicMs: number, isTimeUp: () => boolean): boolean {
    const seconds = Math.floor(monotonicMs / 1000) - this.#second;
    if (seconds > 0) {
      this.#second += seconds;
      this.#decay(Math.min(seconds, PURGE_SECONDS));
      this.#collectIfIdle(seconds);
      this.#trimIfUsed();
      this.#services.core.x.tierRetry();
    }
    return this.#release(isTimeUp);
  }

  purge(): void {
    this.#decay(PURGE_SECONDS);
    this.#release(() => false);
    if (this.#hasGarbage()) this.#collectGarbage();
    this.#residentMs = -Infinity;
  }

  residentBytes(): number {
    const { clock, process } = this.#services;
    const nowMs = clock.monotonicMs();
    if (nowMs - this.#residentMs >= RESIDENT_SAMPLE_MS) {
      this.#residentMs = nowMs;
      this.#residentBytes = process.residentBytes();
    }
    return this.#residentBytes;
  }

  /** The data that `used_memory` counts in V8's heap. */
  get #outsideBytes(): number {
    return Number(this.#services.core.x.externalBytes());
  }

  #heaps(): DecayingHeap[] {
    const { core, engine } = this.#services;
    return [core, engine.heap, ...this.heaps.map((get) => get())]
      .filter((heap) => heap !== undefined);
  }

  #decay(seconds: number): void {
    const { core } = this.#services;
    if (!this.canReleasePages) {
      if (core.tier.vacate()) this.#collectGarbage();
      return;
    }
    core.x.tierDecay(seconds === PURGE_SECONDS);
    // These two buffers otherwise stay large until their next use.
    core.scratch(0);
    core.x.emittedReset();
    for (const { x } of this.#heaps()) x.memoryDecay(seconds);
  }

  /** glibc keeps the tens of MiB that V8's compiler threads have freed. */
  #trimIfUsed(): void {
    const { process } = this.#services;
    if (process.trimMalloc === undefined) return;
    const { user, system } = process.mainThreadCpuSeconds();
    if (user + system - this.#trimmedAtCpuSeconds < TRIM_CPU_SECONDS) return;
    this.#trimmedAtCpuSeconds = user + system;
    process.trimMalloc();
  }

  #release(isTimeUp: () => boolean): boolean {
    const releasePages = this.#releasePages;
    return releasePages !== undefined &&
      (this.#heaps().some((heap) => releaseDue(heap, releasePages, isTimeUp)) ||
        this.#services.core.tier.release(releasePages, isTimeUp));
  }

  /** Samples the data in V8's heap; true if much of it has been deleted. */
  #hasGarbage(): boolean {
    const bytes = this.#outsideBytes;
    this.#outsidePeakBytes = Math.max(this.#outsidePeakBytes, bytes);
    return this.#outsidePeakBytes - bytes >= GARBAGE_BYTES_MIN;
  }

  #collectIfIdle(seconds: number): void {
    const { commandsProcessed } = this.#services.stats;
    const isWanted = this.#hasGarbage() &&
      this.#outsideBytes <= LIVE_BYTES_MAX &&
      commandsProcessed - this.#commands <= IDLE_COMMANDS_MAX * seconds;
    this.#commands = commandsProcessed;
    this.#garbageSeconds = isWanted ? this.#garbageSeconds + seconds : 0;
    if (this.#garbageSeconds >= GARBAGE_SECONDS) this.#collectGarbage();
  }

  #collectGarbage(): void {
    this.#services.process.collectGarbage();
    this.#outsidePeakBytes = 0;
    this.#garbageSeconds = 0;
  }
}
