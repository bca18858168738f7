/**
 * Shortens a message without changing its CRC-32C, using only XOR of vectors: the
 * zero-polynomial method (Russell, "Chorba: A novel CRC32 implementation", 2024).
 * WASM has neither a CRC instruction nor carry-less multiplication.
 *
 * The CRC's polynomial divides Z(x) = x^209 + x^144 + x^54 + x^39 + x^14 + 1, and so
 * also Z(x)^8 = Z(x^8), whose terms are whole bytes apart. Dividing by that takes a byte
 * out of the message and XORs it into those 65, 155, 170, 195 and 209 bytes later.
 */

const VECTOR_BYTES: u32 = 16;
/** The length of a reduced message: 209 bytes, rounded up to whole vectors. */
export const REMAINDER_BYTES: u32 = 224;
export const REDUCE_BYTES_MAX: u32 = 4096;

/** The bytes of the quotient, behind REMAINDER_BYTES of zeros. */
const QUOTIENT: u32 = <u32>memory.data(224 + 4096, 16) + REMAINDER_BYTES;
const REMAINDER: u32 = <u32>memory.data(224, 16);

/** The XOR of the quotient's earlier bytes that are carried to the vector at `at`. */
// @ts-ignore: decorator
@inline
function carriedTo(at: u32): v128 {
  const from = at - 209;
  return v128.xor(
    v128.xor(
      v128.xor(v128.load(from), v128.load(from, 14)),
      v128.xor(v128.load(from, 39), v128.load(from, 54)),
    ),
    v128.load(from, 144),
  );
}

/**
 * Returns the address of REMAINDER_BYTES that take the CRC register from 0 to where the
 * message takes it from `register`. They are valid until the next call. The length is a
 * multiple of 16, above REMAINDER_BYTES and at most REDUCE_BYTES_MAX.
 */
export function crc32cReduce(register: u32, ptr: u32, length: u32): u32 {
  if (INVARIANTS) {
    if (length % VECTOR_BYTES != 0) unreachable();
    if (length <= REMAINDER_BYTES || length > REDUCE_BYTES_MAX) unreachable();
  }
  const quotientBytes = length - REMAINDER_BYTES;
  const start = i32x4.replace_lane(i32x4.splat(0), 0, register);
  v128.store(QUOTIENT, v128.xor(v128.load(ptr), start));
  for (let i = VECTOR_BYTES; i < quotientBytes; i += VECTOR_BYTES) {
    const at = QUOTIENT + i;
    v128.store(at, v128.xor(v128.load(ptr + i), carriedTo(at)));
  }
  const end = QUOTIENT + quotientBytes;
  for (let i: u32 = 0; i < REMAINDER_BYTES; i += VECTOR_BYTES) {
    // The quotient has ended, so what follows it carries nothing.
    v128.store(end + i, i32x4.splat(0));
    const bytes = v128.load(ptr + quotientBytes + i);
    v128.store(REMAINDER + i, v128.xor(bytes, carriedTo(end + i)));
  }
  return REMAINDER;
}
