/** The limits on data that hold whatever `maxmemory` says. */

import { WHOLE_VALUE_BYTES_MAX } from "../base/limits.ts";
import { type Core, TIER_FIRST_BYTES } from "../core/mod.ts";

/** Eviction keeps this share of the headroom free in addition, for fragmentation. */
const SLACK_SHARE = 0.5;
/** The share of the system's memory that data may take, and the least that is left to the rest. */
const USUAL = { share: 0.85, reserveBytes: 160 * 2 ** 20 };
/** The same where `maxmemory` asks for more. */
const UTMOST = { share: 0.95, reserveBytes: 128 * 2 ** 20 };

/** The temporary memory that clients may take when `maxmemory` is full, and the least on a full machine. */
export const BUFFER_ROOM_BYTES = 48 * 2 ** 20;
const BUFFER_ROOM_BYTES_MIN = 8 * 2 ** 20;

/** The sizes of the two tiers, and of the machine. */
export class Capacity {
  /** Bytes of V8's heap that the values of one JSON command may take. */
  jsonBytesMax = Infinity;
  /** The memory of the machine, or of the container. */
  systemBytes = Infinity;
  /** The `used_memory` that it has room for. The LSM engine has its own budget instead. */
  systemBytesMax = Infinity;
  /** The size of a value that the LSM engine stores whole. */
  wholeValueBytesMax: number = WHOLE_VALUE_BYTES_MAX;
  /** Memory of the indexes that merges will free. It counts in `used_memory`, but not for `maxmemory`. */
  uncountedIndexBytes = 0;
  /** The temporary memory from which clients may have to wait; infinite without `maxmemory`. */
  bufferRoomBytes = Infinity;
  readonly #core: Core;

  constructor(core: Core) {
    this.#core = core;
  }

  /** Gives temporary memory what the machine has beside the data and the runtime. */
  limitTemporary(maxmemory: number): void {
    const { systemBytes } = this;
    const dataBytes = Math.min(
      maxmemory || Infinity,
      systemBytesMax(systemBytes, maxmemory),
    );
    const spareBytes = systemBytes === Infinity
      ? Infinity
      : Math.max(0, systemBytes - dataBytes - UTMOST.reserveBytes);
    this.bufferRoomBytes = maxmemory === 0 ? Infinity : Math.min(
      BUFFER_ROOM_BYTES,
      Math.max(BUFFER_ROOM_BYTES_MIN, spareBytes / 2),
    );
    this.#core.x.temporaryLimits(spareBytes, this.bufferRoomBytes);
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

  /** Bytes of the system's memory that are left for a temporary copy of a value. */
  get spareBytes(): number {
    return this.systemBytes - this.#core.x.memoryUsed();
  }

  /** The `used_memory` that is checked before each command; `maxmemory` may be 0. */
  checkedLimit(maxmemory: number): number {
    return Math.min(maxmemory || Infinity, this.systemBytesMax);
  }

  /** The `used_memory` at which writes are refused or keys evicted; `maxmemory` may be 0. */
  effectiveLimit(maxmemory: number): number {
    return Math.min(
      this.checkedLimit(maxmemory),
      this.dataBytesMax,
    );
  }

  /** Bytes to evict so that the heap is not about to run out; 0 or less if none. */
  get excessBytes(): number {
    const { x } = this.#core;
    const heapLimit = this.dataBytesMax - x.memoryHeadroom() * SLACK_SHARE;
    return x.memoryUsed() - heapLimit;
  }
}

/** The `used_memory` that a machine or container of `systemBytes` has room for. */
export function systemBytesMax(systemBytes: number, maxmemory: number): number {
  const [usual, utmost] = [USUAL, UTMOST].map(({ share, reserveBytes }) =>
    Math.min(systemBytes * share, systemBytes - reserveBytes)
  );
  return Math.floor(
    Math.max(systemBytes / 2, usual, Math.min(maxmemory, utmost)),
  );
}

/** Bytes that the second tier needs so that both tiers hold `dataBytes`. */
export function secondTierBytes(dataBytes: number): number {
  return Math.max(0, dataBytes - TIER_FIRST_BYTES);
}
