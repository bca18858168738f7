/**
 * The saved state of all observers as one byte string
 * (docs/internals/formats/observers.md). Numbers are big-endian.
 *
 *   u32 format   u64 keys in all databases   u32 observers
 *   for each observer: u32 length, identity in UTF-8, u32 length, state
 */

import { concatenated } from "../../../base/byte_string.ts";

const FORMAT = 1;
const HEAD_BYTES = 16;
const LENGTH_BYTES = 4;

/** The contents of a saved state. */
export interface SavedState {
  /** Keys that all databases had, expired ones included. */
  readonly keyCount: number;
  /** Each observer's bytes, by the identity of its subscription. */
  readonly states: ReadonlyMap<string, Uint8Array>;
}

function withLength(bytes: Uint8Array): Uint8Array[] {
  const length = new Uint8Array(LENGTH_BYTES);
  new DataView(length.buffer).setUint32(0, bytes.length);
  return [length, bytes];
}

export function encodeState(
  { keyCount, states }: SavedState,
): Uint8Array<ArrayBuffer> {
  const head = new DataView(new ArrayBuffer(HEAD_BYTES));
  head.setUint32(0, FORMAT);
  head.setBigUint64(4, BigInt(keyCount));
  head.setUint32(12, states.size);
  const encoder = new TextEncoder();
  const parts = [...states].flatMap(([identity, state]) => [
    ...withLength(encoder.encode(identity)),
    ...withLength(state),
  ]);
  return concatenated([new Uint8Array(head.buffer), ...parts]);
}

/** Undefined if the bytes have another format, or their lengths do not add up. */
export function decodeState(bytes: Uint8Array): SavedState | undefined {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  if (bytes.length < HEAD_BYTES || view.getUint32(0) !== FORMAT) {
    return undefined;
  }
  let at = HEAD_BYTES;
  const next = (): Uint8Array | undefined => {
    const start = at + LENGTH_BYTES;
    if (start > bytes.length) return undefined;
    at = start + view.getUint32(at);
    return bytes.subarray(start, at);
  };
  const states = new Map<string, Uint8Array>();
  for (let left = view.getUint32(12); left > 0; left--) {
    const identity = next();
    const state = next();
    if (identity === undefined || state === undefined) return undefined;
    states.set(new TextDecoder().decode(identity), state);
  }
  if (at !== bytes.length) return undefined;
  return { keyCount: Number(view.getBigUint64(4)), states };
}
