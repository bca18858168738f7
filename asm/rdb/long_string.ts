/**
 * Writes a long string in pieces. RDB states the compressed length first, so the pieces are
 * compressed twice: to measure them, and to write them. LZF blocks that are compressed apart
 * form a valid block together.
 */
import { lzfCompress } from "../base/lzf";
import { PIECE_BYTES } from "../rewrite/progress";
import { STRING_LZF } from "./layout";
import { compressedBytesMax, outReserve, outTruncate, putByte, putLength, putRaw, putString, rdbCompresses, rdbOutLength } from "./out";

/** LZF adds a byte to every 32 that it cannot compress. */
const ROOM_BYTES: u32 = PIECE_BYTES + (PIECE_BYTES >> 4);

/** The address of so many bytes of a string from an offset on, which are used before the next call. */
export type PieceReader = (source: u32, offset: u32, bytes: u32) => u32;

let mayPack: bool = false;
let packedBytes: u32 = 0;
let isPacked: bool = false;

/** Only a caller that writes no other string in pieces meanwhile may allow compression. */
export function stringPiecesCompress(isAllowed: bool): void {
  mayPack = isAllowed;
}

/** Compresses a piece into the output, and returns its length. */
function pack(ptr: u32, length: u32, isKept: bool): u32 {
  const to = outReserve(ROOM_BYTES);
  if (to == 0) return 0;
  const bytes = lzfCompress(ptr, length, to, ROOM_BYTES);
  if (bytes == 0) unreachable();
  outTruncate(rdbOutLength() - ROOM_BYTES + (isKept ? bytes : 0));
  return bytes;
}

/** Measures a piece. After the last one, or if compression is not worth it, writes the header. */
function measure(read: PieceReader, source: u32, length: u32, done: u32): u32 {
  if (done == 0) packedBytes = 0;
  const bytes = min<u32>(length - done, PIECE_BYTES);
  isPacked = mayPack && rdbCompresses();
  if (isPacked) packedBytes += pack(read(source, done, bytes), bytes, false);
  isPacked = isPacked && packedBytes <= compressedBytesMax(length);
  if (isPacked && done + bytes < length) return done + bytes;
  if (isPacked) {
    putByte(0xc0 | STRING_LZF);
    putLength(packedBytes);
  }
  putLength(length);
  return length;
}

/** Does the next step of `putString` of less than 2 GiB. `done` is 0 or the last result, which is 0 after the last step. */
export function putStringPiece(ptr: u32, length: u32, done: u32): u32 {
  if (<i32>length >= 0) return putPieceOf((source: u32, offset: u32, _bytes: u32): u32 => source + offset, ptr, length, done);
  putString(ptr, length);
  return 0;
}

/** `putStringPiece` of a string that need not be contiguous. */
export function putPieceOf(read: PieceReader, source: u32, length: u32, done: u32): u32 {
  if (length <= PIECE_BYTES) {
    putString(read(source, 0, length), length);
    return 0;
  }
  if (done < length) return measure(read, source, length, done);
  const at = done - length;
  const bytes = min<u32>(length - at, PIECE_BYTES);
  if (isPacked) pack(read(source, at, bytes), bytes, true);
  else putRaw(read(source, at, bytes), bytes);
  return at + bytes == length ? 0 : done + bytes;
}

/** All steps of `putPieceOf`. Another string may be under way. */
export function putStringOf(read: PieceReader, source: u32, length: u32): void {
  const couldPack = mayPack, wasPacked = isPacked, bytesBefore = packedBytes;
  mayPack = true;
  for (let done = putPieceOf(read, source, length, 0); done != 0;) done = putPieceOf(read, source, length, done);
  mayPack = couldPack;
  isPacked = wasPacked;
  packedBytes = bytesBefore;
}
