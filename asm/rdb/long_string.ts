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
function measure(ptr: u32, length: u32, done: u32): u32 {
  if (done == 0) packedBytes = 0;
  const bytes = min<u32>(length - done, PIECE_BYTES);
  isPacked = mayPack && rdbCompresses();
  if (isPacked) packedBytes += pack(ptr + done, bytes, false);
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
  if (length <= PIECE_BYTES || <i32>length < 0) {
    putString(ptr, length);
    return 0;
  }
  if (done < length) return measure(ptr, length, done);
  const at = done - length;
  const bytes = min<u32>(length - at, PIECE_BYTES);
  if (isPacked) pack(ptr + at, bytes, true);
  else putRaw(ptr + at, bytes);
  return at + bytes == length ? 0 : done + bytes;
}
