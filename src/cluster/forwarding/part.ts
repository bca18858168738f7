/** The commands of one client's scatter for one node, and their replies until they are merged. */

import { Queue } from "../../base/queue.ts";
import type { Pipeline } from "./pipeline.ts";
import type { Persona } from "./session.ts";

/** One command of a scatter. */
export interface ScatteredCommand {
  /** Its RESP is from `start` to `end` of these bytes. */
  bytes: Uint8Array;
  readonly start: number;
  readonly end: number;
  readonly slot: number;
  readonly isRepeatable: boolean;
}

/** Bytes that have arrived together. They are copied only if segments outlast their arrival. */
export interface Chunk {
  bytes: Uint8Array;
  segmentCount: number;
}

/** A reply, or as much of it as one chunk has. */
export interface Segment {
  readonly chunk: Chunk;
  readonly start: number;
  readonly end: number;
  readonly endsReply: boolean;
}

/** The scatter of a part. */
export interface PartOwner {
  readonly isClosed: boolean;
  persona(): Persona;
  /** A part has new segments, or has lost its carrier. */
  merge(): void;
}

/** The share in which a part travels. */
export interface Carrier {
  /** The part has no segments left. */
  onDrained(): void;
  /** The part's client is gone. */
  onClosed(): void;
  renewPersona(persona: Persona): void;
}

/** See the top of the file. */
export class Part {
  commands: ScatteredCommand[] = [];
  byteCount = 0;
  /** Replies that have arrived whole. */
  replyCount = 0;
  readonly segments = new Queue<Segment>();
  /** Present while replies are to come from it. */
  carrier: Carrier | undefined = undefined;
  /** Why the remaining commands have no carrier, and will get none. */
  end: "refused" | "lost" | undefined = undefined;
  /** The way that they take then. */
  fallback: Pipeline | undefined = undefined;

  constructor(readonly owner: PartOwner, readonly node: string) {}

  get isAnswered(): boolean {
    return this.replyCount === this.commands.length;
  }

  receive(chunk: Chunk, start: number, end: number, endsReply: boolean): void {
    if (endsReply) this.replyCount++;
    if (this.owner.isClosed) return;
    chunk.segmentCount++;
    this.segments.push({ chunk, start, end, endsReply });
  }
}
