/**
 * The ledger of transactions in the store, in pieces under the server's keys `ledger0`,
 * `ledger1` and so on:
 *
 *   u64 epoch of the batch, big-endian   up to 16 MiB of the ledger
 *
 * Only the mark says whether they count. A release that does not know them writes a mark
 * without them, so stale records never come back.
 */

import { concatenated } from "../../base/byte_string.ts";
import {
  decodeLedger,
  LedgerCorruption,
  type LedgerEntry,
} from "../ledger/mod.ts";
import { piecesOf } from "../snapshots/observer_state.ts";
import type { LedgerPlace } from "./mark.ts";
import { serverKey } from "./spaces.ts";
import type { Batch, LsmStore } from "./store.ts";

const PIECE_BYTES = 16 * 1024 * 1024;
const EPOCH_BYTES = 8;

const keyOf = (index: number): Uint8Array => serverKey(`ledger${index}`);

/**
 * Reads the ledger that a mark names. Throws `LedgerCorruption`, and the errors of `get`.
 */
export function readLedger(
  { epoch, pieces }: LedgerPlace,
  get: (key: Uint8Array) => Uint8Array | null,
): LedgerEntry[] {
  const values: Uint8Array[] = [];
  for (let index = 0; index < pieces; index++) {
    const value = get(keyOf(index));
    const isCurrent = value !== null && value.length > EPOCH_BYTES &&
      new DataView(value.buffer, value.byteOffset).getBigUint64(0) ===
        BigInt(epoch);
    if (!isCurrent) throw new LedgerCorruption("missing from the LSM store");
    values.push(value.subarray(EPOCH_BYTES));
  }
  return decodeLedger(concatenated(values));
}

/** Writes the ledger with each checkpoint. */
export class LedgerWriter {
  readonly #store: LsmStore;
  /** Pieces that the store may have; a checkpoint deletes those that it does not write. */
  #piecesMax: number;

  constructor(store: LsmStore, place: LedgerPlace | undefined) {
    this.#store = store;
    this.#piecesMax = place?.pieces ?? 0;
  }

  /** Adds a ledger to the batch that is open, and returns what the mark must say of it. */
  addTo(batch: Batch, state: Uint8Array): LedgerPlace | undefined {
    const epoch = this.#store.epoch + 1;
    const head = new Uint8Array(EPOCH_BYTES);
    new DataView(head.buffer).setBigUint64(0, BigInt(epoch));
    let pieces = 0;
    for (const piece of piecesOf(state, PIECE_BYTES)) {
      batch.put(keyOf(pieces++), concatenated([head, piece]));
    }
    for (let index = pieces; index < this.#piecesMax; index++) {
      batch.delete(keyOf(index));
    }
    this.#piecesMax = Math.max(this.#piecesMax, pieces);
    return pieces === 0 ? undefined : { epoch, pieces };
  }
}
