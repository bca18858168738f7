/** Returns the due pages of a WASM heap to the operating system (asm/base/decay.ts). */

import type { ReleasePages } from "../base/interfaces.ts";

/** The most that one system call releases. */
const STEP_BYTES = 2 * 1024 * 1024;

/** A WASM instance with the allocator: the core, the LSM store's module or that of search. */
export interface DecayingHeap {
  readonly x: {
    memoryDecay(seconds: number): void;
    memoryDueStart(): number;
    memoryDueBytes(start: number, bytesMax: number): number;
    memoryReleased(start: number, bytes: number): void;
  };
  view(ptr: number, length: number): Uint8Array<ArrayBuffer>;
}

/**
 * Releases due pages, at least one step of them; true if the time ran out first.
 * Pages that the system refuses stay due.
 */
export function releaseDue(
  heap: DecayingHeap,
  releasePages: ReleasePages,
  isTimeUp: () => boolean,
): boolean {
  const { x } = heap;
  do {
    const start = x.memoryDueStart();
    if (start === 0) return false;
    const bytes = x.memoryDueBytes(start, STEP_BYTES);
    if (!releasePages(heap.view(start, bytes))) return false;
    x.memoryReleased(start, bytes);
  } while (!isTimeUp());
  return true;
}
