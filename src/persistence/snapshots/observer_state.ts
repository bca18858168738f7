/** The state of key observers in snapshots (docs/internals/formats/observers.md). */

import type { Pieces } from "../../base/pieces.ts";

/** The key observers, as saving and loading see them. */
export interface ObserverStates {
  /** Their state at this moment; empty if there is none. */
  save(): Pieces;
  /** All data is about to be loaded, or loaded again. `endLoad` follows. */
  beginLoad(): void;
  /**
   * The databases hold the snapshot that `state` came with, except for `skippedKeys`
   * keys that had expired.
   */
  restore(state: Pieces, skippedKeys: number): void;
  /** Reports the changes of a log that is being replayed. */
  settle(): void;
  /** Loading has ended, successfully or not. */
  endLoad(): void;
}

/** Cuts a state into pieces of `pieceBytes`, and a shorter last one. */
export function* piecesOf(
  state: Uint8Array,
  pieceBytes: number,
): Generator<Uint8Array> {
  for (let at = 0; at < state.length; at += pieceBytes) {
    yield state.subarray(at, at + pieceBytes);
  }
}
