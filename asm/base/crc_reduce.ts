/**
 * Shortens a message without changing its CRC, using only XOR of vectors: the
 * zero-polynomial method (Russell, "Chorba: A novel CRC32 implementation", 2024).
 * WASM has neither a CRC instruction nor carry-less multiplication.
 *
 * The CRC's polynomial divides some Z(x) with few terms, and so also Z(x)^8 = Z(x^8), whose
 * terms are whole bytes apart. Dividing by that takes a byte out of the message, and XORs it
 * into one later byte for each other term.
 *
 * A class `Z` has `remainderBytes`, which is the degree rounded up to whole vectors, and
 * `carriedTo(at)`, the XOR of the quotient's earlier bytes that are carried to a vector.
 */

const VECTOR_BYTES: u32 = 16;
const REMAINDER_BYTES_MAX: u32 = 976;
const WINDOW_BYTES: u32 = 8192;

/** A window of the quotient, behind its earlier bytes, which are zeros between two calls. */
const QUOTIENT: u32 = <u32>memory.data(REMAINDER_BYTES_MAX * 2 + WINDOW_BYTES, 16) + REMAINDER_BYTES_MAX;
const REMAINDER: u32 = <u32>memory.data(REMAINDER_BYTES_MAX, 16);

/**
 * Returns the address of `remainderBytes` that take the CRC register from 0 to where the
 * message takes it from `register`. They are valid until the next call. The length is a
 * multiple of 16, and above `remainderBytes`.
 */
export function crcReduce<Z>(register: u64, ptr: u32, length: u32): u32 {
  const z = changetype<Z>(0);
  const remainderBytes = z.remainderBytes();
  if (INVARIANTS) {
    if (length % VECTOR_BYTES != 0 || length <= remainderBytes || remainderBytes > REMAINDER_BYTES_MAX) unreachable();
  }
  v128.store(QUOTIENT, v128.xor(v128.load(ptr), i64x2.replace_lane(i64x2.splat(0), 0, register)));
  let left = length - remainderBytes;
  const slides = left > WINDOW_BYTES;
  for (let first = VECTOR_BYTES;; first = 0) {
    const bytes = min<u32>(left, WINDOW_BYTES);
    for (let i = first; i < bytes; i += VECTOR_BYTES) {
      const at = QUOTIENT + i;
      v128.store(at, v128.xor(v128.load(ptr + i), z.carriedTo(at)));
    }
    ptr += bytes;
    if (left == bytes) break;
    left -= bytes;
    memory.copy(QUOTIENT - remainderBytes, QUOTIENT + WINDOW_BYTES - remainderBytes, remainderBytes);
  }
  const end = QUOTIENT + left;
  for (let i: u32 = 0; i < remainderBytes; i += VECTOR_BYTES) {
    // The quotient has ended, so what follows it carries nothing.
    v128.store(end + i, i32x4.splat(0));
    v128.store(REMAINDER + i, v128.xor(v128.load(ptr + i), z.carriedTo(end + i)));
  }
  if (slides) memory.fill(QUOTIENT - remainderBytes, 0, remainderBytes);
  return REMAINDER;
}
