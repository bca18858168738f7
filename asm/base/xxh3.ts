/**
 * XXH3 with 64 bits, the hash of DIGEST, and with 128, that of XADD IDMPAUTO. Source:
 * the public description of xxHash, version 0.8; the seed is 0 and the secret its default one.
 *
 * How it goes depends on the length: one multiplication up to 16 bytes, one for
 * each 16 bytes up to 240. Beyond, eight sums of 64 bits take in stripes of 64
 * bytes, and are scrambled after each block of 16 stripes.
 */
import { mulWide, mulWideHigh } from "./_wide";

const PRIME32_1: u64 = 0x9e3779b1;
const PRIME32_2: u64 = 0x85ebca77;
const PRIME32_3: u64 = 0xc2b2ae3d;
const PRIME64_1: u64 = 0x9e3779b185ebca87;
const PRIME64_2: u64 = 0xc2b2ae3d27d4eb4f;
const PRIME64_3: u64 = 0x165667b19e3779f9;
const PRIME64_4: u64 = 0x85ebca77c2b2ae63;
const PRIME64_5: u64 = 0x27d4eb2f165667c5;
const PRIME_MX1: u64 = 0x165667919e3779f9;
const PRIME_MX2: u64 = 0x9fb21c651e98df25;

const STRIPE_BYTES: u32 = 64;
const BLOCK_STRIPES: u32 = 16;
const BLOCK_BYTES: u32 = STRIPE_BYTES * BLOCK_STRIPES;

/** Each stripe of a block begins 8 bytes further in the secret. */
const SECRET_STEP: u32 = 8;

/** The 192 bytes that all lengths are mixed with. */
const SECRET: u32 = <u32>memory.data<u64>([
  0xbe4ba423396cfeb8, 0x1cad21f72c81017c, 0xdb979083e96dd4de,
  0x1f67b3b7a4a44072, 0x78e5c0cc4ee679cb, 0x2172ffcc7dd05a82,
  0x8e2443f7744608b8, 0x4c263a81e69035e0, 0xcb00c391bb52283c,
  0xa32e531b8b65d088, 0x4ef90da297486471, 0xd8acdea946ef1938,
  0x3f349ce33f76faa8, 0x1d4f0bc7c7bbdcf9, 0x3159b4cd4be0518a,
  0x647378d9c97e9fc8, 0xc3ebd33483acc5ea, 0xeb6313faffa081c5,
  0x49daf0b751dd0d17, 0x9e68d429265516d3, 0xfca1477d58be162b,
  0xce31d07ad1b8f88f, 0x280416958f3acb45, 0x7e404bbbcafbd7af,
]);

/** The eight sums of a long input. */
const SUMS: u32 = <u32>memory.data(64, 16);

/** The halves of a 128-bit product, folded. */
// @ts-ignore: decorator
@inline
function fold(a: u64, b: u64): u64 {
  return mulWide(a, b) ^ mulWideHigh();
}

// @ts-ignore: decorator
@inline
function avalanche(hash: u64): u64 {
  const mixed = (hash ^ hash >> 37) * PRIME_MX1;
  return mixed ^ mixed >> 32;
}

/** The last steps of XXH64. */
function avalanche64(hash: u64): u64 {
  let mixed = (hash ^ hash >> 33) * PRIME64_2;
  mixed = (mixed ^ mixed >> 29) * PRIME64_3;
  return mixed ^ mixed >> 32;
}

/** 16 bytes of input with 16 of the secret. */
// @ts-ignore: decorator
@inline
function mix16(ptr: u32, secret: u32): u64 {
  return fold(
    load<u64>(ptr) ^ load<u64>(secret),
    load<u64>(ptr, 8) ^ load<u64>(secret, 8),
  );
}

/** Up to 16 bytes. */
function hashShort(ptr: u32, length: u32): u64 {
  if (length > 8) {
    const low = load<u64>(ptr) ^ load<u64>(SECRET, 24) ^ load<u64>(SECRET, 32);
    const high = load<u64>(ptr + length - 8) ^ load<u64>(SECRET, 40) ^
      load<u64>(SECRET, 48);
    return avalanche(<u64>length + bswap<u64>(low) + high + fold(low, high));
  }
  if (length >= 4) {
    const both = <u64>load<u32>(ptr) << 32 | <u64>load<u32>(ptr + length - 4);
    let hash = both ^ load<u64>(SECRET, 8) ^ load<u64>(SECRET, 16);
    hash = (hash ^ rotl<u64>(hash, 49) ^ rotl<u64>(hash, 24)) * PRIME_MX2;
    hash = (hash ^ (hash >> 35) + <u64>length) * PRIME_MX2;
    return hash ^ hash >> 28;
  }
  if (length == 0) {
    return avalanche64(load<u64>(SECRET, 56) ^ load<u64>(SECRET, 64));
  }
  const bytes = <u32>load<u8>(ptr) << 16 |
    <u32>load<u8>(ptr + (length >> 1)) << 24 |
    <u32>load<u8>(ptr + length - 1) | length << 8;
  return avalanche64(<u64>(bytes ^ load<u32>(SECRET) ^ load<u32>(SECRET, 4)));
}

/** 17 to 240 bytes. */
function hashMiddle(ptr: u32, length: u32): u64 {
  const end = ptr + length;
  let sum = <u64>length * PRIME64_1;
  if (length <= 128) {
    // From both ends towards the middle, which may be taken twice.
    for (let at: u32 = 0; at << 1 < length; at += 16) {
      sum += mix16(ptr + at, SECRET + (at << 1));
      sum += mix16(end - 16 - at, SECRET + (at << 1) + 16);
    }
    return avalanche(sum);
  }
  for (let at: u32 = 0; at < 128; at += 16) sum += mix16(ptr + at, SECRET + at);
  sum = avalanche(sum);
  for (let at: u32 = 128; at + 16 <= length; at += 16) {
    sum += mix16(ptr + at, SECRET + 3 + at - 128);
  }
  return avalanche(sum + mix16(end - 16, SECRET + 136 - 17));
}

/** Two of the sums after 16 bytes of a stripe. */
// @ts-ignore: decorator
@inline
function take(sums: v128, ptr: u32, secret: u32): v128 {
  const data = v128.load(ptr);
  const keyed = v128.xor(data, v128.load(secret));
  const product = i64x2.extmul_low_i32x4_u(
    v128.shuffle<u32>(keyed, keyed, 0, 2, 0, 2),
    v128.shuffle<u32>(keyed, keyed, 1, 3, 1, 3),
  );
  const swapped = v128.shuffle<u64>(data, data, 1, 0);
  return i64x2.add(sums, i64x2.add(product, swapped));
}

/** Takes stripes into the sums. */
function takeStripes(ptr: u32, secret: u32, count: u32): void {
  let a = v128.load(SUMS);
  let b = v128.load(SUMS, 16);
  let c = v128.load(SUMS, 32);
  let d = v128.load(SUMS, 48);
  for (; count != 0; count--) {
    a = take(a, ptr, secret);
    b = take(b, ptr + 16, secret + 16);
    c = take(c, ptr + 32, secret + 32);
    d = take(d, ptr + 48, secret + 48);
    ptr += STRIPE_BYTES;
    secret += SECRET_STEP;
  }
  v128.store(SUMS, a);
  v128.store(SUMS, b, 16);
  v128.store(SUMS, c, 32);
  v128.store(SUMS, d, 48);
}

/** After each whole block. */
function scramble(): void {
  for (let at: u32 = 0; at < 64; at += 8) {
    const sum = load<u64>(SUMS + at);
    const keyed = sum ^ sum >> 47 ^ load<u64>(SECRET + 128 + at);
    store<u64>(SUMS + at, keyed * PRIME32_1);
  }
}

/** More than 240 bytes. */
function hashLong(ptr: u32, length: u32): u64 {
  store<u64>(SUMS, PRIME32_3);
  store<u64>(SUMS, PRIME64_1, 8);
  store<u64>(SUMS, PRIME64_2, 16);
  store<u64>(SUMS, PRIME64_3, 24);
  store<u64>(SUMS, PRIME64_4, 32);
  store<u64>(SUMS, PRIME32_2, 40);
  store<u64>(SUMS, PRIME64_5, 48);
  store<u64>(SUMS, PRIME32_1, 56);
  // The last stripe is taken apart, and ends where the input does.
  let left = length - 1;
  let at = ptr;
  for (; left >= BLOCK_BYTES; left -= BLOCK_BYTES) {
    takeStripes(at, SECRET, BLOCK_STRIPES);
    scramble();
    at += BLOCK_BYTES;
  }
  takeStripes(at, SECRET, left / STRIPE_BYTES);
  takeStripes(ptr + length - STRIPE_BYTES, SECRET + 121, 1);
  let hash = <u64>length * PRIME64_1;
  for (let i: u32 = 0; i < 64; i += 16) hash += mix16(SUMS + i, SECRET + 11 + i);
  return avalanche(hash);
}

export function xxh3(ptr: u32, length: u32): u64 {
  if (length <= 16) return hashShort(ptr, length);
  return length <= 240 ? hashMiddle(ptr, length) : hashLong(ptr, length);
}

// ------------------------------------------------------------------- 128 bits

/** The halves of the last hash of 128 bits; accumulators while it is made. */
export let xxh3Low: u64 = 0;
export let xxh3High: u64 = 0;

/** Exactly 8 bytes. */
function wideOfWord(ptr: u32): void {
  const keyed = load<u64>(ptr) ^ load<u64>(SECRET, 16) ^ load<u64>(SECRET, 24);
  let low = mulWide(keyed, PRIME64_1 + (8 << 2));
  const high = mulWideHigh() + (low << 1);
  low ^= high >> 3;
  low = (low ^ low >> 35) * PRIME_MX2;
  xxh3Low = low ^ low >> 28;
  xxh3High = avalanche(high);
}

/** 9 to 16 bytes. */
function wideShort(ptr: u32, length: u32): void {
  const last = load<u64>(ptr + length - 8);
  const both = load<u64>(ptr) ^ last ^ load<u64>(SECRET, 32) ^ load<u64>(SECRET, 40);
  const keyed = last ^ load<u64>(SECRET, 48) ^ load<u64>(SECRET, 56);
  const low = mulWide(both, PRIME64_1) + (<u64>(length - 1) << 54);
  const high = mulWideHigh() + keyed + <u64><u32>keyed * (PRIME32_2 - 1);
  xxh3Low = avalanche(mulWide(low ^ bswap<u64>(high), PRIME64_2));
  xxh3High = avalanche(mulWideHigh() + high * PRIME64_2);
}

/** Takes two pieces of 16 bytes into the accumulators. */
function mix32(a: u32, b: u32, secret: u32): void {
  xxh3Low = xxh3Low + mix16(a, secret) ^ load<u64>(b) + load<u64>(b, 8);
  xxh3High = xxh3High + mix16(b, secret + 16) ^ load<u64>(a) + load<u64>(a, 8);
}

/** 17 to 240 bytes. */
function wideMiddle(ptr: u32, length: u32): void {
  const end = ptr + length;
  xxh3Low = <u64>length * PRIME64_1;
  xxh3High = 0;
  if (length <= 128) {
    // From the middle towards both ends.
    for (let at = <i32>((length - 1) >> 5 << 4); at >= 0; at -= 16) {
      mix32(ptr + at, end - 16 - at, SECRET + (at << 1));
    }
  } else {
    for (let at: u32 = 0; at < 128; at += 32) mix32(ptr + at, ptr + at + 16, SECRET + at);
    xxh3Low = avalanche(xxh3Low);
    xxh3High = avalanche(xxh3High);
    for (let at: u32 = 128; at + 32 <= length; at += 32) {
      mix32(ptr + at, ptr + at + 16, SECRET + 3 + at - 128);
    }
    mix32(end - 16, end - 32, SECRET + 136 - 17 - 16);
  }
  const high = xxh3Low * PRIME64_1 + xxh3High * PRIME64_4 + <u64>length * PRIME64_2;
  xxh3Low = avalanche(xxh3Low + xxh3High);
  xxh3High = 0 - avalanche(high);
}

/** More than 240 bytes: the lower half is the hash of 64 bits. */
function wideLong(ptr: u32, length: u32): void {
  xxh3Low = hashLong(ptr, length);
  let hash = ~(<u64>length * PRIME64_2);
  for (let i: u32 = 0; i < 64; i += 16) hash += mix16(SUMS + i, SECRET + 117 + i);
  xxh3High = avalanche(hash);
}

/** XXH3-128 of at least 8 bytes, in `xxh3Low` and `xxh3High`. */
export function xxh3Wide(ptr: u32, length: u32): void {
  if (INVARIANTS) if (length < 8) unreachable();
  if (length == 8) wideOfWord(ptr);
  else if (length <= 16) wideShort(ptr, length);
  else if (length <= 240) wideMiddle(ptr, length);
  else wideLong(ptr, length);
}
