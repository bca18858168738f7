/**
 * The state of key observers in the store. It is valid only with the checkpoint that
 * wrote it: a release that does not know it, or a repair, leaves an older epoch in it.
 *
 *   u64 epoch of the batch, big-endian   the state
 */

import { FileError } from "../../base/file_error.ts";
import { LsmCorruption } from "./errors.ts";
import { serverKey } from "./spaces.ts";
import type { Batch, LsmStore } from "./store.ts";

const KEY = serverKey("observers");
const EPOCH_BYTES = 8;

/** Writes the state with each checkpoint, and reads that of the last one. */
export class StoredObserverState {
  readonly #store: LsmStore;
  /** The store may have a state, which a checkpoint without one deletes. */
  #mayBeStored = false;

  constructor(store: LsmStore) {
    this.#store = store;
  }

  /** Adds a state, which may be empty, to the batch that is open. */
  addTo(batch: Batch, state: Uint8Array): void {
    if (state.length === 0) {
      if (this.#mayBeStored) batch.delete(KEY);
      return;
    }
    const value = new Uint8Array(EPOCH_BYTES + state.length);
    new DataView(value.buffer).setBigUint64(0, BigInt(this.#store.epoch + 1));
    value.set(state, EPOCH_BYTES);
    batch.put(KEY, value);
    this.#mayBeStored = true;
  }

  /** The state of the last checkpoint; empty if it has none, or that cannot be read. */
  read(): Uint8Array {
    const value = this.#get();
    if (value === null || value.length < EPOCH_BYTES) return new Uint8Array(0);
    this.#mayBeStored = true;
    const epoch = new DataView(value.buffer, value.byteOffset).getBigUint64(0);
    const isCurrent = Number(epoch) === this.#store.epoch;
    return value.subarray(isCurrent ? EPOCH_BYTES : value.length);
  }

  #get(): Uint8Array | null {
    try {
      return this.#store.getNow(KEY);
    } catch (error) {
      if (error instanceof LsmCorruption) this.#store.noteCorruption(error);
      else if (!(error instanceof FileError)) throw error;
      return null;
    }
  }
}
