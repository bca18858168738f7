/**
 * The memory for replies that a node combines from several shards. They cannot be streamed,
 * and are copied on their way, so they are refused while they arrive if they do not fit.
 */

import { OUTPUT_STALL_BYTES } from "../../base/limits.ts";

export const NO_ROOM =
  "OOM The replies of the shards need more memory than maxmemory leaves for them; ask for less at a time";

/** So many bytes of replies always fit. */
export const SHORT_REPLY_BYTES: number = OUTPUT_STALL_BYTES;

/** The server's memory, as the room sees it. */
export interface ReplyRoomParts {
  /** Bytes of replies that may be under way. */
  bytesMax(): number;
  /** Whether the long replies that clients have yet to read take all the room for those. */
  isShort(): boolean;
}

/** Counts the long replies that a node is combining. */
export class ReplyRoom {
  takenBytes = 0;

  constructor(readonly parts: ReplyRoomParts) {}
}

/** The share of one command or transaction in the room. */
export class ReplyClaim {
  readonly #room: ReplyRoom;
  #totalBytes = 0;
  #heldBytes = 0;

  constructor(room: ReplyRoom) {
    this.#room = room;
  }

  /** Asks for room for further bytes. `later`: others have it at the moment. */
  take(bytes: number): "granted" | "later" | "never" {
    const room = this.#room;
    this.#totalBytes += bytes;
    if (this.#totalBytes <= SHORT_REPLY_BYTES) return "granted";
    const bytesMax = room.parts.bytesMax();
    if (this.#totalBytes > bytesMax) return "never";
    if (room.takenBytes + bytes > bytesMax || room.parts.isShort()) {
      return "later";
    }
    room.takenBytes += bytes;
    this.#heldBytes += bytes;
    return "granted";
  }

  release(): void {
    this.#room.takenBytes -= this.#heldBytes;
    this.#heldBytes = 0;
  }

  /** Releases the room, and refuses what is still to come. */
  close(): void {
    this.release();
    this.#totalBytes = Infinity;
  }
}
