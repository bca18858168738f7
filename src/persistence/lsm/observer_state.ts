/**
 * The state of key observers in the store, in as many entries as it needs. It is valid
 * only with the checkpoint that wrote it: a release that does not know it, or a repair,
 * leaves an older epoch in it.
 *
 *   entry: u64 epoch of the batch, big-endian   a piece of the state
 */

import { concatenated } from "../../base/byte_string.ts";
import { FileError } from "../../base/file_error.ts";
import {
  type LazyPieces,
  PieceReader,
  type Pieces,
} from "../../base/pieces.ts";
import { LsmCorruption } from "./errors.ts";
import { serverKey } from "./spaces.ts";
import type { Batch, LsmStore } from "./store.ts";

const EPOCH_BYTES = 8;

const keyOf = (index: number): Uint8Array =>
  serverKey(`observers${index || ""}`);

/** Writes the state with each checkpoint, and reads that of the last one. */
export class StoredObserverState {
  /** The most bytes of the state in one entry. */
  pieceBytes = 4 * 1024 * 1024;
  readonly #store: LsmStore;
  /** Entries that the store may have; a checkpoint deletes those that it does not write. */
  #entriesMax = 0;

  constructor(store: LsmStore) {
    this.#store = store;
  }

  /** Adds a state, which may be empty, to the batch that is open. */
  addTo(batch: Batch, state: Pieces | LazyPieces): void {
    const head = new Uint8Array(EPOCH_BYTES);
    new DataView(head.buffer).setBigUint64(0, BigInt(this.#store.epoch + 1));
    const reader = new PieceReader(state);
    let index = 0;
    while (reader.remainingBytes > 0) {
      const length = Math.min(this.pieceBytes, reader.remainingBytes);
      batch.put(keyOf(index++), concatenated([head, ...reader.take(length)!]));
    }
    this.#entriesMax = Math.max(this.#entriesMax, index);
    while (index < this.#entriesMax) batch.delete(keyOf(index++));
  }

  /** The state of the last checkpoint, without the pieces that cannot be read. */
  read(): Pieces {
    const pieces: Uint8Array[] = [];
    for (let index = 0;; index++) {
      const value = this.#get(keyOf(index));
      if (value === null || value.length < EPOCH_BYTES) return pieces;
      this.#entriesMax = Math.max(this.#entriesMax, index + 1);
      const epoch = new DataView(value.buffer, value.byteOffset)
        .getBigUint64(0);
      if (Number(epoch) !== this.#store.epoch) continue;
      pieces.push(value.subarray(EPOCH_BYTES));
    }
  }

  #get(key: Uint8Array): Uint8Array | null {
    try {
      return this.#store.getNow(key);
    } catch (error) {
      if (error instanceof LsmCorruption) this.#store.noteCorruption(error);
      else if (!(error instanceof FileError)) throw error;
      return null;
    }
  }
}
