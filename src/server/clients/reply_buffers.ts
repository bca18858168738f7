/** Buffers of replies as `CLIENT LIST` tells of them, in the terms of Redis. */

import type { ReplyBuffers } from "../../framework/client.ts";

/** Replies up to here are counted as one buffer, as Redis's first 16 KiB are. */
export const REPLY_BUFFER_BYTES = 16384;

/** How long `rbp` in CLIENT LIST remembers, milliseconds. */
const REPLY_PEAK_MS = 5000;

/** The most bytes of replies that waited lately. */
export class ReplyPeak {
  bytes = 0;
  #sinceMs: number;

  constructor(nowMs: number) {
    this.#sinceMs = nowMs;
  }

  note(bytes: number): void {
    if (bytes > this.bytes) this.bytes = bytes;
  }

  /** Forgets what was long ago. */
  age(nowMs: number): void {
    if (nowMs - this.#sinceMs <= REPLY_PEAK_MS) return;
    this.#sinceMs = nowMs;
    this.bytes = 0;
  }
}

/** Sizes of a connection's output, in bytes. */
export interface OutputSizes {
  /** Room of the block that gathers replies. */
  readonly capacity: number;
  /** The block on its way to the socket, 0 if there is none. */
  readonly sending: number;
  /** Replies that have not been sent. */
  readonly waiting: number;
  /** The most that waited lately. */
  readonly peak: number;
}

export function replyBuffersOf(sizes: OutputSizes): ReplyBuffers {
  const { capacity, sending, waiting, peak } = sizes;
  const isShort = waiting <= REPLY_BUFFER_BYTES;
  const isLong = capacity > REPLY_BUFFER_BYTES;
  return {
    capacityBytes: isLong ? 0 : capacity,
    peakBytes: Math.min(peak, REPLY_BUFFER_BYTES),
    bufferedBytes: isShort ? waiting : 0,
    blocks: isShort ? 0 : Number(sending > 0) + Number(isLong),
    blockBytes: isShort ? 0 : sending + (isLong ? capacity : 0),
  };
}
