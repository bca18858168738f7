/**
 * A client's query buffer: a block in the core that holds what has been read
 * and not been executed. It is allocated when the first bytes arrive, sized by
 * what the parser says it needs, and given back when the client is idle, by the
 * rules of Redis's clientsCronResizeQueryBuffer.
 */

import { assert } from "../../base/assert.ts";
import {
  LOGIN_QUERY_BYTES_MIN,
  QUERY_BYTES_MIN,
  QUERY_IDLE_SECONDS,
  QUERY_LARGE_BYTES,
  QUERY_SLACK_BYTES,
  READ_BYTES_MAX,
} from "../../base/limits.ts";
import { type Core, LONG_BUFFER_BYTES } from "../../core/mod.ts";

/** Above this a command could not be held in 4 GiB anyway. */
const QUERY_BYTES_MAX = 0xfff00000;

/** Copying fewer bytes one by one is quicker than making a view of them. */
const LOOP_BYTES_MAX = 96;

/** A block larger than this grows by half rather than by what is needed. */
const EXACT_BYTES_MAX = 64 * 1024;

/**
 * Blocks are 16 KiB apart, so their first lines would all fall into the same
 * sets of the processor's caches; each buffer starts at another line.
 */
const CACHE_LINE_BYTES = 64;
const COLORS = 32;

/** Unread bytes of one client. */
export class QueryBuffer {
  /** The block in the core, 0 if there is none. */
  block = 0;
  /** Unread bytes. */
  length = 0;
  /** Bytes the block has room for. */
  room = 0;
  /** Bytes below which parsing again is useless. */
  needed = 0;
  /** Takes no more room than what has come needs: its client has not logged in. */
  isSparing = false;
  /** It reserves no more than this for bytes that have not come yet. */
  admittedBytes = Infinity;
  readonly #core: Core;
  /** Where in the block the unread bytes start. */
  #start = 0;
  /** Most bytes it held since the last look. */
  #peak = 0;
  /** How many bytes were appended last. */
  #lastCount = 0;
  /** The last result of `freeSpace`. */
  #offered: Uint8Array | undefined = undefined;

  #offeredStart = 0;
  /** Where bytes go when there are none before them. */
  readonly #color: number;

  /** `number` tells the buffers of a server apart. */
  constructor(core: Core, number: number) {
    this.#core = core;
    this.#color = (number % COLORS) * CACHE_LINE_BYTES;
  }

  /** Address of the first unread byte. */
  get ptr(): number {
    return (this.block + this.#start) | 0;
  }

  /** Whether there may be something to execute. */
  get isReady(): boolean {
    return this.length > 0 && this.length >= this.needed;
  }

  /**
   * The space behind the unread bytes, if a read like the last fits. `append` takes bytes
   * from there without a copy, if it is called at once. The view is kept while it is right.
   */
  freeSpace(): Uint8Array | undefined {
    // The small block of a login would split a short pipeline between two reads.
    if (this.room < QUERY_BYTES_MIN) return undefined;
    const used = this.#start + this.length;
    const free = Math.min(this.room - used, READ_BYTES_MAX);
    if (free <= this.#lastCount && free < READ_BYTES_MAX) return undefined;
    const start = (this.block >>> 0) + used;
    if (start !== this.#offeredStart || free !== this.#offered?.length) {
      this.#offered = this.#core.view(start, free);
      this.#offeredStart = start;
    }
    return this.#offered;
  }

  /** Adds `count` of `bytes` from `from` on; false when there is no memory for them. */
  append(
    bytes: Uint8Array,
    from: number,
    count: number,
    loopBytesMax: number = LOOP_BYTES_MAX,
  ): boolean {
    const length = this.length + count;
    if (this.#start + length > this.room && !this.#makeRoom(length)) {
      return false;
    }
    const { u8 } = this.#core;
    const start = (this.block >>> 0) + this.#start + this.length;
    if (bytes === this.#offered) {
      if (this.#offeredStart + from !== start) {
        assert.fail("the query buffer has moved");
      }
    } else if (count <= loopBytesMax) {
      for (let i = 0; i < count; i++) u8[start + i] = bytes[from + i];
    } else {
      const isAll = count === bytes.length;
      u8.set(isAll ? bytes : bytes.subarray(from, from + count), start);
    }
    this.#lastCount = count;
    this.length = length;
    if (length > this.#peak) this.#peak = length;
    return true;
  }

  /** Room for `bytes` in all, by moving them to the front or by growing. */
  #makeRoom(bytes: number): boolean {
    this.#moveToFront();
    if (bytes <= this.room) return true;
    // The length of a long bulk is known: neither grow step by step nor beyond.
    let wanted = this.isSparing
      ? Math.max(bytes, LOGIN_QUERY_BYTES_MIN)
      : Math.max(bytes, this.#reservedBytes, QUERY_BYTES_MIN);
    if (wanted === bytes && bytes > EXACT_BYTES_MAX) {
      // The read that ends a long argument comes here too, and needs little more.
      wanted += bytes >>> (bytes > LONG_BUFFER_BYTES ? 3 : 1);
    }
    wanted = Math.min(wanted, QUERY_BYTES_MAX);
    return this.#resize(wanted) || this.#resize(bytes) ||
      this.#resizeAfterDemotion(wanted);
  }

  get #reservedBytes(): number {
    return this.needed <= this.admittedBytes ? this.needed : 0;
  }

  /** Moves ever more keys to the second tier until the heap has room in one piece. */
  #resizeAfterDemotion(bytes: number): boolean {
    const { x } = this.#core;
    for (let freed = bytes; x.tierMakeRoom(freed) !== 0; freed *= 2) {
      if (this.#resize(bytes)) return true;
    }
    return false;
  }

  /**
   * Takes the memory that is needed at once, as Redis does, so that it shows who is going
   * to need much. If there is none now, there may be when the bytes come.
   */
  reserve(): void {
    const bytes = this.#reservedBytes;
    if (bytes <= this.room - this.#start || this.isSparing) return;
    this.#moveToFront();
    if (bytes > this.room) this.#resize(Math.max(bytes, QUERY_BYTES_MIN));
  }

  #moveToFront(): void {
    if (this.#start === 0) return;
    const block = this.block >>> 0;
    const from = block + this.#start;
    this.#core.u8.copyWithin(block, from, from + this.length);
    this.#start = 0;
  }

  #resize(bytes: number): boolean {
    const { x } = this.#core;
    const block = x.resizeTemporary(this.block, bytes);
    if (block === 0) return false;
    this.block = block;
    this.room = x.usableSize(block) >>> 0;
    return true;
  }

  /** Everything was executed. */
  clear(): void {
    this.#start = this.#color;
    this.length = 0;
    this.needed = 0;
  }

  /** `length` bytes at `position`, within the block, are left. */
  keep(position: number, length: number, needed: number): void {
    this.#start = (position >>> 0) - (this.block >>> 0);
    this.length = length;
    this.needed = needed;
    this.reserve();
  }

  /** Gives back what an idle client, or a past large command, does not need. */
  trim(idleSeconds: number): void {
    const used = Math.max(this.length, this.needed);
    const isIdle = idleSeconds > QUERY_IDLE_SECONDS;
    if (isIdle && this.length === 0) this.free();
    else if (this.room - this.length > QUERY_SLACK_BYTES) {
      const fits = Math.max(used, this.#peak, 1);
      if (isIdle) this.#shrinkTo(this.length);
      else if (
        this.room > QUERY_LARGE_BYTES && this.room / 2 > this.#peak
      ) this.#shrinkTo(fits);
    }
    this.#peak = used;
  }

  /** Gives back all that the unread bytes do not need. */
  shrink(): void {
    if (this.length === 0) this.free();
    else this.#shrinkTo(this.length);
  }

  #shrinkTo(bytes: number): void {
    this.#moveToFront();
    this.#resize(bytes);
  }

  free(): void {
    this.#core.x.free(this.block);
    this.block = 0;
    this.room = 0;
    this.clear();
  }
}
