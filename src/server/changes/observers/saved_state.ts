/**
 * The saved state of all observers as one byte string
 * (docs/internals/formats/observers.md). Numbers are big-endian.
 *
 *   u32 format   u64 keys in all databases   u32 observers
 *   for each observer: u32 length, identity in UTF-8, u32 length, state
 */

import {
  lengthOf,
  PieceReader,
  type Pieces,
  u32Bytes,
} from "../../../base/pieces.ts";

const FORMAT = 1;
const HEAD_BYTES = 16;

/** The contents of a saved state. */
export interface SavedState {
  /** Keys that all databases had, expired ones included. */
  readonly keyCount: number;
  /** Each observer's bytes, by the identity of its subscription. */
  readonly states: ReadonlyMap<string, Pieces>;
}

function withLength(bytes: Pieces): Pieces {
  return [u32Bytes(lengthOf(bytes)), ...bytes];
}

export function encodeState({ keyCount, states }: SavedState): Pieces {
  const head = new DataView(new ArrayBuffer(HEAD_BYTES));
  head.setUint32(0, FORMAT);
  head.setBigUint64(4, BigInt(keyCount));
  head.setUint32(12, states.size);
  const encoder = new TextEncoder();
  const parts = [...states].flatMap(([identity, state]) => [
    ...withLength([encoder.encode(identity)]),
    ...withLength(state),
  ]);
  return [new Uint8Array(head.buffer), ...parts];
}

/** Undefined if the bytes have another format, or their lengths do not add up. */
export function decodeState(bytes: Pieces): SavedState | undefined {
  const reader = new PieceReader(bytes);
  const head = reader.bytes(HEAD_BYTES);
  const view = head && new DataView(head.buffer);
  if (view?.getUint32(0) !== FORMAT) return undefined;
  const states = new Map<string, Pieces>();
  for (let left = view.getUint32(12); left > 0; left--) {
    const identity = reader.bytes(reader.u32());
    const state = reader.take(reader.u32());
    if (identity === undefined || state === undefined) return undefined;
    states.set(new TextDecoder().decode(identity), state);
  }
  if (reader.remainingBytes > 0) return undefined;
  return { keyCount: Number(view.getBigUint64(4)), states };
}
