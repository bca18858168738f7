/**
 * CRC-64 as Redis uses it for RDB files and DUMP payloads: the Jones
 * polynomial 0xAD93D23594C935A9, reflected, starting at 0.
 */
import { crcReduce } from "./crc_reduce";

/** Shorter byte strings are faster by the tables alone. */
const REDUCE_BYTES_MIN: u32 = 4096;
const REMAINDER_BYTES: u32 = 976;

/** The sum of x to the powers 974, 817, 790, 657, 396, 392, 212, 196, 30 and 0, for `crcReduce`. */
@unmanaged
class ZeroPolynomial {
  @inline remainderBytes(): u32 {
    return REMAINDER_BYTES;
  }

  @inline carriedTo(at: u32): v128 {
    const from = at - 974;
    const low = v128.xor(
      v128.xor(v128.load(from), v128.load(from, 30)),
      v128.xor(v128.load(from, 196), v128.load(from, 212)),
    );
    const high = v128.xor(
      v128.xor(v128.load(from, 392), v128.load(from, 396)),
      v128.xor(v128.load(from, 657), v128.load(from, 790)),
    );
    return v128.xor(v128.xor(low, high), v128.load(from, 817));
  }
}

/** Sixteen tables of 256 u64 (slicing-by-16). */
const TABLES: u32 = <u32> memory.data(16 * 256 * 8, 16);

/** The polynomial with its bits reversed. */
const REFLECTED: u64 = 0x95ac9329ac4bc9b5;

function fillTables(): void {
  for (let byte: u32 = 0; byte < 256; byte++) {
    let crc = <u64> byte;
    for (let bit = 0; bit < 8; bit++) {
      crc = crc & 1 ? crc >> 1 ^ REFLECTED : crc >> 1;
    }
    store<u64>(TABLES + (byte << 3), crc);
  }
  for (let i: u32 = 256; i < 4096; i++) {
    const before = load<u64>(TABLES + (i - 256 << 3));
    const step = load<u64>(TABLES + ((<u32> before & 255) << 3));
    store<u64>(TABLES + (i << 3), before >> 8 ^ step);
  }
}
fillTables();

// @ts-ignore: decorator
@inline
function table(index: u32, byte: u32): u64 {
  return load<u64>(TABLES + (index << 11) + (byte << 3));
}

/** The remainder of eight bytes that `behind` more bytes follow. */
// @ts-ignore: decorator
@inline
function slice(behind: u32, word: u64): u64 {
  const low = <u32> word;
  const high = <u32> (word >> 32);
  return (table(behind + 7, low & 255) ^ table(behind + 6, low >> 8 & 255)) ^
    (table(behind + 5, low >> 16 & 255) ^ table(behind + 4, low >> 24)) ^
    ((table(behind + 3, high & 255) ^ table(behind + 2, high >> 8 & 255)) ^
      (table(behind + 1, high >> 16 & 255) ^ table(behind, high >> 24)));
}

/** Continues `crc` (0 to begin) over a byte string. */
export function crc64(crc: u64, ptr: u32, length: u32): u64 {
  if (length < REDUCE_BYTES_MIN) return slicingBy16(crc, ptr, length);
  const bytes = length & ~15;
  const reduced = slicingBy16(0, crcReduce<ZeroPolynomial>(crc, ptr, bytes), REMAINDER_BYTES);
  return slicingBy16(reduced, ptr + bytes, length - bytes);
}

function slicingBy16(crc: u64, ptr: u32, length: u32): u64 {
  let i: u32 = 0;
  for (; length - i >= 16; i += 16) {
    // The second word does not wait for the step before.
    crc = slice(0, load<u64>(ptr + i, 8)) ^ slice(8, load<u64>(ptr + i) ^ crc);
  }
  if (length - i >= 8) {
    crc = slice(0, load<u64>(ptr + i) ^ crc);
    i += 8;
  }
  for (; i < length; i++) {
    crc = crc >> 8 ^ table(0, (<u32> crc ^ <u32> load<u8>(ptr + i)) & 255);
  }
  return crc;
}
