/**
 * A block as it is in a file: the bytes, perhaps compressed, and a trailer.
 *
 *   payload | u8 compression | u32 bytes of the block | u32 crc32c
 *
 * The checksum covers everything before it, and begins with the number of the
 * table and the block's place in it: a block found elsewhere is not sound.
 */
import { bufferData, bufferLength, bufferReserve, bufferSetLength } from "../base/buffer";
import { crc32c } from "../base/crc32c";
import { lz4Compress, lz4Decompress } from "../base/lz4";
import { recentAdd, recentCompress } from "./recent_blocks";

export const TRAILER_BYTES: u32 = 9;
export const COMPRESSION_NONE: u32 = 0;
export const COMPRESSION_LZ4: u32 = 1;

/** Larger blocks, which hold one huge value, are stored as they are. */
export const COMPRESS_BYTES_MAX: u32 = 16 << 20;

const PLACE: u32 = <u32>memory.data(8, 8);

function checksum(table: u32, offset: u32, ptr: u32, length: u32): u32 {
  store<u32>(PLACE, table);
  store<u32>(PLACE, offset, 4);
  return crc32c(crc32c(0, PLACE, 8), ptr, length);
}

/**
 * Appends a block to the buffer `out`, compressed if that saves an eighth, and
 * returns the bytes stored; 0 when out of memory. A block that is not compressed
 * may be in its place already.
 */
export function storedAppend(
  out: u32,
  table: u32,
  offset: u32,
  ptr: u32,
  bytes: u32,
  compress: bool,
): u32 {
  if (!bufferReserve(out, bytes + TRAILER_BYTES)) return 0;
  const start = bufferData(out) + bufferLength(out);
  let kind = COMPRESSION_NONE;
  let length: u32 = 0;
  if (compress && bytes <= COMPRESS_BYTES_MAX) {
    const room = bytes - (bytes >> 3);
    length = recentCompress(ptr, bytes, start, room);
    if (length == 0) length = lz4Compress(ptr, bytes, start, room);
    if (length != 0) kind = COMPRESSION_LZ4;
  }
  if (kind == COMPRESSION_NONE) {
    if (ptr != start) memory.copy(start, ptr, bytes);
    length = bytes;
  }
  store<u8>(start + length, <u8>kind);
  store<u32>(start + length, bytes, 1);
  store<u32>(start + length, checksum(table, offset, start, length + 5), 5);
  const stored = length + TRAILER_BYTES;
  bufferSetLength(out, bufferLength(out) + stored);
  return stored;
}

/** Bytes of the block once read, or 0xffffffff when it is not sound. */
export function storedBytes(
  table: u32,
  offset: u32,
  ptr: u32,
  stored: u32,
): u32 {
  if (stored < TRAILER_BYTES) return 0xffffffff;
  const length = stored - TRAILER_BYTES;
  const trailer = ptr + length;
  if (load<u32>(trailer, 5) != checksum(table, offset, ptr, length + 5)) {
    return 0xffffffff;
  }
  const kind = <u32>load<u8>(trailer);
  const bytes = load<u32>(trailer, 1);
  if (kind == COMPRESSION_NONE) return bytes == length ? bytes : 0xffffffff;
  if (kind != COMPRESSION_LZ4 || bytes > COMPRESS_BYTES_MAX) return 0xffffffff;
  return bytes;
}

/** Puts the block at `target`, which has `bytes` bytes; false when it is not sound. */
export function storedRead(
  ptr: u32,
  stored: u32,
  target: u32,
  bytes: u32,
): bool {
  const length = stored - TRAILER_BYTES;
  if (<u32>load<u8>(ptr + length) == COMPRESSION_NONE) {
    memory.copy(target, ptr, bytes);
    return true;
  }
  if (lz4Decompress(ptr, length, target, bytes) != bytes) return false;
  recentAdd(target, bytes, ptr, length);
  return true;
}
