/**
 * Records of a snapshot that its output has not taken yet. Writes make a snapshot serialize
 * keys ahead of a slow disk or replica, up to the whole data set. Delaying the writes would
 * let one replica stall the server, so what exceeds a bound waits in a file.
 */

import { assert } from "../../base/assert.ts";
import { Queue } from "../../base/queue.ts";
import {
  type SpilledPiece,
  SpillFile,
  type SpillPlace,
} from "../../base/spill_file.ts";

/** A queue of pieces. Some can be deferred, and join the queue's end together later. */
export class Spill {
  /** The bytes in the queue, without the deferred ones. */
  length = 0;
  readonly #pieceBytes: number;
  readonly #file: SpillFile;
  #queue = new Queue<SpilledPiece>();
  readonly #deferred: SpilledPiece[] = [];

  /** Without a place, everything stays in memory. */
  constructor(pieceBytes: number, place: SpillPlace | undefined) {
    this.#pieceBytes = pieceBytes;
    this.#file = new SpillFile(place);
  }

  /** The bytes in memory, with the deferred ones. */
  get memoryBytes(): number {
    return this.#file.memoryBytes;
  }

  /** Adds a copy of the bytes. */
  add(bytes: Uint8Array): void {
    for (const piece of this.#store(bytes)) this.#enqueue(piece);
  }

  /** Keeps a copy of the bytes for `resumeDeferred`. */
  defer(bytes: Uint8Array): void {
    for (const piece of this.#store(bytes)) this.#deferred.push(piece);
  }

  resumeDeferred(): void {
    for (const piece of this.#deferred.splice(0)) this.#enqueue(piece);
  }

  #enqueue(piece: SpilledPiece): void {
    this.#queue.push(piece);
    this.length += piece.length;
  }

  *#store(bytes: Uint8Array): Iterable<SpilledPiece> {
    for (let at = 0; at < bytes.length; at += this.#pieceBytes) {
      yield this.#file.add(bytes.subarray(at, at + this.#pieceBytes));
    }
  }

  /** The length of the next piece; 0 if there is none. */
  get nextLength(): number {
    return this.#queue.first?.length ?? 0;
  }

  /** Moves the next piece to `target`, which has its length. Throws `FileError`. */
  takeInto(target: Uint8Array): void {
    const piece = this.#queue.shift();
    assert(piece.length === target.length, "a piece does not fit its target");
    this.length -= piece.length;
    this.#file.read(piece, target);
    this.#file.release(piece);
  }

  /** Forgets all pieces, and removes the file. */
  close(): void {
    this.#queue = new Queue();
    this.#deferred.length = this.length = 0;
    this.#file.close();
  }
}
