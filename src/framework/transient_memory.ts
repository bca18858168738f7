/**
 * The one budget for memory that work takes beside the data: queries, replies, and whatever
 * a command builds on its way. No key is evicted for it. Work that does not fit waits, or is
 * refused before it changes anything. docs/reference/limits.md states the rule.
 */

import { assert } from "../base/assert.ts";
import { type Core, REPLY_ROOM_BYTES_MIN } from "../core/mod.ts";
import type { Keyspace } from "../keyspace/mod.ts";

/** The share of the budget for search and time series queries, whose rows leave garbage in V8's heap. */
const QUERY_SHARE = 1 / 2;

/** Says how much transient memory work may take now, and counts what is held between turns. */
export class TransientMemory {
  readonly #core: Core;
  readonly #keyspace: Keyspace;
  readonly #onRelease: () => void;
  #heldBytes = 0;

  /** @param onRelease is called when held memory has become free */
  constructor(core: Core, keyspace: Keyspace, onRelease: () => void) {
    this.#core = core;
    this.#keyspace = keyspace;
    this.#onRelease = onRelease;
  }

  /**
   * The budget: what one command may take. It is 64 MiB plus half of the memory that data
   * may still take. The core computes it, because it bounds replies without the host.
   */
  get bytesMax(): number {
    return Math.floor(this.#core.x.replyRoomBytes());
  }

  /** What running search and time series queries may hold together. */
  get queryBytesMax(): number {
    const { engine, queries } = this.#keyspace;
    // The LSM engine takes memory from its cache of keys for them.
    if (engine !== undefined) return queries.bytesMax;
    return Math.floor(this.bytesMax * QUERY_SHARE);
  }

  /** The `usedBytes` from which clients wait. Without `maxmemory`, none does. */
  get sharedBytesMax(): number {
    const { bufferRoomBytes } = this.#keyspace.capacity;
    return bufferRoomBytes + (this.bytesMax - REPLY_ROOM_BYTES_MIN);
  }

  /** The long buffers in the core, and what is held outside it. */
  get usedBytes(): number {
    return this.#core.x.memoryTemporary() + this.#heldBytes;
  }

  /** Counts memory outside the core that outlasts a turn, until `release`. */
  hold(bytes: number): void {
    this.#heldBytes += bytes;
  }

  release(bytes: number): void {
    assert(bytes <= this.#heldBytes, "more is released than was held");
    this.#heldBytes -= bytes;
    if (bytes > 0) this.#onRelease();
  }
}
