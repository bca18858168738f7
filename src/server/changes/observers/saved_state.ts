/**
 * The saved state of all observers as one byte string
 * (docs/internals/formats/observers.md). Numbers are big-endian.
 *
 *   u32 format   u64 keys in all databases   u32 observers
 *   for each observer: u32 length, identity in UTF-8, u64 length (in format 1, u32), state
 */

import { decodeText } from "../../../base/byte_string.ts";
import {
  joinPieces,
  type LazyPieces,
  lengthOf,
  PieceReader,
  type Pieces,
  u32Bytes,
} from "../../../base/pieces.ts";

const FORMAT = 2;

/** `keyCount` is that of all databases, expired keys included. The states are by the identity of their subscriptions. */
export function encodeState(
  keyCount: number,
  states: ReadonlyMap<string, Pieces | LazyPieces>,
): LazyPieces {
  const parts = [...states].flatMap(([identity, state]) => {
    const name = new TextEncoder().encode(identity);
    return [[u32Bytes(name.length), name, ...u64Bytes(lengthOf(state))], state];
  });
  const head = [u32Bytes(FORMAT), ...u64Bytes(keyCount), u32Bytes(states.size)];
  return joinPieces([head, ...parts]);
}

function u64Bytes(value: number): Pieces {
  return [u32Bytes(Math.floor(value / 2 ** 32)), u32Bytes(value % 2 ** 32)];
}

/**
 * Each identity with its state, which is valid until the next. There are none if the bytes
 * have another format or another count of keys, and no more once a length is wrong.
 */
export function* decodeState(
  bytes: Pieces | LazyPieces,
  keyCount: number,
): Generator<[identity: string, state: LazyPieces]> {
  const reader = new PieceReader(bytes);
  const u64 = (): number => reader.u32() * 2 ** 32 + reader.u32();
  const format = reader.u32();
  if (format !== FORMAT && format !== 1 || u64() !== keyCount) return;
  for (let left = reader.u32(); left > 0; left--) {
    const identity = reader.bytes(reader.u32());
    const length = format === 1 ? reader.u32() : u64();
    const state = reader.takeLazily(length);
    if (identity === undefined || state === undefined) return;
    if (left === 1 && length !== reader.remainingBytes) return;
    const text = decodeText(identity);
    if (text === undefined) return;
    yield [text, state];
    state.release();
  }
}
