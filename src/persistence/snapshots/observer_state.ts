/** The state of key observers in snapshots (docs/internals/formats/observers.md). */

/** Cuts a state into pieces of `pieceBytes`, and a shorter last one. */
export function* piecesOf(
  state: Uint8Array,
  pieceBytes: number,
): Generator<Uint8Array> {
  for (let at = 0; at < state.length; at += pieceBytes) {
    yield state.subarray(at, at + pieceBytes);
  }
}
