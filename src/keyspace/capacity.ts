/** The limits on data that hold whatever `maxmemory` says. */

import type { Core } from "../core/mod.ts";

/** Eviction keeps this share of the headroom free in addition, for fragmentation. */
const SLACK_SHARE = 0.5;
/** Eviction keeps JSON documents within this share of their limit. */
const JSON_SHARE = 0.9;
/** Data take at most this share of the system's memory, unless `maxmemory` is higher. */
const SYSTEM_SHARE = 0.85;
/** The least that the core's heap holds when it is full. */
const FIRST_TIER_BYTES = 3.5 * 2 ** 30;

/** The sizes of the two tiers and of the share of V8's heap that holds edited JSON documents. */
export class Capacity {
  /** Bytes that the trees of JSON documents may take. */
  jsonBytesMax = Infinity;
  readonly #core: Core;

  constructor(core: Core) {
    this.#core = core;
  }

  get jsonBytes(): number {
    return this.#core.x.jsonTotalBytes();
  }

  /** Bytes that data may take in the core's heap. */
  get heapBytesMax(): number {
    return this.#core.x.memoryDataMax();
  }

  /** Bytes that data may take in both tiers. */
  get dataBytesMax(): number {
    return this.heapBytesMax + this.#core.x.tierSecondMax();
  }

  /** Bytes of the heap's free pages; free slots in other pages fit one size only. */
  get heapFreeBytes(): number {
    return Math.max(0, this.#core.x.memoryDataFree());
  }

  /** The `used_memory` at which writes are refused or keys evicted; `maxmemory` may be 0. */
  effectiveLimit(maxmemory: number): number {
    return Math.min(maxmemory || Infinity, this.dataBytesMax + this.jsonBytes);
  }

  /** Bytes to evict so that neither heap is about to run out; 0 or less if none. */
  get excessBytes(): number {
    const { x } = this.#core;
    const { jsonBytes } = this;
    const heapLimit = this.dataBytesMax - x.memoryHeadroom() * SLACK_SHARE;
    return Math.max(
      x.memoryUsed() - jsonBytes - heapLimit,
      jsonBytes - this.jsonBytesMax * JSON_SHARE,
    );
  }
}

/**
 * Bytes that the second tier may take on a machine or in a container of `systemBytes`.
 * A `maxmemory` above the usual share is followed as far as the memory exists.
 */
export function secondTierBytes(
  systemBytes: number,
  maxmemory: number,
): number {
  const bytes = Math.max(
    systemBytes * SYSTEM_SHARE,
    Math.min(maxmemory, systemBytes),
  );
  return Math.max(0, Math.floor(bytes - FIRST_TIER_BYTES));
}
