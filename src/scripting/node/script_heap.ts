/**
 * Bounds what a script holds in V8's heap by the budget of transient memory. A script's
 * share is the growth of the heap since the meter first looked at it, which most scripts
 * end before. Only a collection tells live data from garbage, so one precedes a refusal.
 */

import type { TransientMemory } from "../../framework/transient_memory.ts";
import type { Heap, HeapRoom } from "../../server/execution/heap_room.ts";

/** The share of the budget for live data. The rest is for garbage, so that collections are rare. */
const LIVE_SHARE = 3 / 4;
/** So much of one script's garbage must not count as the next one's starting point. */
const LEFTOVER_BYTES_MAX = 32 * 2 ** 20;

/** What is known about the memory of one script. */
export class HeapUse {
  /** False before and after the script, and in a replay, which must not fail. */
  isBounded = false;
  /** The long arguments, which the script may copy besides its budget. */
  argumentBytes = 0;
  /** The size of the heap without the script's data. */
  startBytes: number | undefined = undefined;

  reset(): void {
    this.argumentBytes = 0;
    this.startBytes = undefined;
  }
}

/** Answers the meter's question of how much the script that is executing may allocate. */
export class ScriptHeap {
  /** The script that is executing. */
  use: HeapUse = new HeapUse();
  readonly #heap: Heap;
  readonly #room: HeapRoom;
  readonly #budget: Pick<TransientMemory, "bytesMax">;
  #hasLeftovers = false;

  constructor(
    heap: Heap,
    room: HeapRoom,
    budget: Pick<TransientMemory, "bytesMax">,
  ) {
    this.#heap = heap;
    this.#room = room;
    this.#budget = budget;
  }

  /** The bytes that the script may allocate before it asks again; below `wantedBytes` if it must end. */
  roomBytes(wantedBytes: number): number {
    const roomBytes = this.#room.bytes(wantedBytes);
    const { use } = this;
    if (!use.isBounded) {
      use.argumentBytes += wantedBytes;
      return roomBytes;
    }
    const bytesMax = this.#budget.bytesMax + use.argumentBytes;
    // What is wanted is an estimate from above, so it is not added to what is held.
    if (wantedBytes > bytesMax) return -1;
    if (use.startBytes === undefined && this.#hasLeftovers) this.#collect();
    if (this.#heldBytes() <= bytesMax) return roomBytes;
    this.#collect();
    return this.#heldBytes() > bytesMax * LIVE_SHARE ? -1 : roomBytes;
  }

  #heldBytes(): number {
    const usedBytes = this.#heap.objectBytes?.() ?? this.#heap.heapUsedBytes();
    const { use } = this;
    use.startBytes = Math.min(use.startBytes ?? usedBytes, usedBytes);
    const heldBytes = usedBytes - use.startBytes;
    this.#hasLeftovers ||= heldBytes > LEFTOVER_BYTES_MAX;
    return heldBytes;
  }

  #collect(): void {
    this.#heap.collectGarbage();
    this.#hasLeftovers = false;
  }
}
