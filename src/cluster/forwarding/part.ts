/** The commands of one client's scatter for one node, and their replies until they are merged. */

import { returnBytes } from "../../base/byte_pool.ts";
import type { Pipeline } from "./pipeline.ts";
import type { ClientIdentity } from "./session.ts";

/** Bytes that have arrived together. They are copied only if segments outlast their arrival. */
export interface Chunk {
  bytes: Uint8Array;
  segmentCount: number;
  /** They are a copy, which the last segment gives back. */
  isBorrowed: boolean;
}

/** What a chunk has of one part's replies, and is not merged yet. */
export interface Segment {
  readonly chunk: Chunk;
  start: number;
  readonly end: number;
  next: Segment | undefined;
}

/** The scatter of a part. */
export interface PartOwner {
  readonly isClosed: boolean;
  /** The commands of all parts as RESP, until it is closed. */
  readonly bytes: Uint8Array;
  identity(): ClientIdentity;
  /** A part has new segments, or has lost its carrier. */
  merge(): void;
}

/** The share in which a part travels. */
export interface Carrier {
  /** The part has no segments left. */
  onDrained(): void;
  /** The part's client is gone. */
  onClosed(): void;
  renewIdentity(identity: ClientIdentity): void;
}

/** A range of its scatter's bytes, and a queue of reply segments. */
export class Part {
  /** Where its commands are in the owner's bytes. */
  start = 0;
  byteCount = 0;
  commandCount = 0;
  /** Replies that have arrived whole. */
  replyCount = 0;
  /** The ends of the list of its segments. */
  first: Segment | undefined = undefined;
  #last: Segment | undefined = undefined;
  /** Present while replies are to come from it. */
  carrier: Carrier | undefined = undefined;
  /** Why the remaining commands have no carrier, and will get none. */
  end: "refused" | "lost" | undefined = undefined;
  /** The way that they take then, and what lets that go on once the segments are merged. */
  fallback:
    | { readonly pipeline: Pipeline; readonly onDrained: (() => void)[] }
    | undefined = undefined;

  constructor(readonly owner: PartOwner, readonly node: string) {}

  /** A view of its commands from an offset on. */
  bytesFrom(offset: number): Uint8Array {
    const { start } = this;
    return this.owner.bytes.subarray(start + offset, start + this.byteCount);
  }

  receive(chunk: Chunk, start: number, end: number): void {
    if (this.owner.isClosed) return;
    chunk.segmentCount++;
    const segment = { chunk, start, end, next: undefined };
    if (this.first === undefined) this.first = segment;
    else this.#last!.next = segment;
    this.#last = segment;
  }

  /** The first segment has been merged. */
  drop(): void {
    const { chunk, next } = this.first!;
    if (--chunk.segmentCount === 0 && chunk.isBorrowed) {
      returnBytes(chunk.bytes);
    }
    this.first = next;
    if (next !== undefined) return;
    this.carrier?.onDrained();
    if (this.fallback === undefined) return;
    for (const resolve of this.fallback.onDrained.splice(0)) resolve();
  }
}
