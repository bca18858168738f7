/**
 * Digests of data, as Redis's `DEBUG DIGEST` makes them, of SHA-1 (FIPS 180-4).
 *
 * A digest is five words, zero at first. Adding something whose order does not
 * matter xors its SHA-1 in; where order matters, the digest then becomes its own
 * SHA-1. There are a few, known by number, so that one of an element can be
 * added to that of its key, and that to the one of all keys.
 */

const DIGESTS: u32 = 4;
const DIGEST_BYTES: u32 = 20;

const digests: u32 = <u32> memory.data(DIGESTS * DIGEST_BYTES, 16);
/** The 80 words of a block's schedule. */
const schedule: u32 = <u32> memory.data(80 * 4, 16);
/** The end of an input: at most two blocks. */
const tail: u32 = <u32> memory.data(128, 16);
/** A number, or a digest, on its way into another digest. */
const small: u32 = <u32> memory.data(32, 16);

/** The blocks that have been hashed so far, as a measure of work. */
export let digestBlocks: u64 = 0;

let state0: u32 = 0;
let state1: u32 = 0;
let state2: u32 = 0;
let state3: u32 = 0;
let state4: u32 = 0;

// @ts-ignore: decorator
@inline
function word(index: u32): u32 {
  return load<u32>(schedule + (index << 2));
}

function start(): void {
  state0 = 0x67452301;
  state1 = 0xefcdab89;
  state2 = 0x98badcfe;
  state3 = 0x10325476;
  state4 = 0xc3d2e1f0;
}

/** Mixes the block whose 16 words begin the schedule into the state. */
function mixSchedule(): void {
  digestBlocks++;
  for (let at = schedule + 64; at < schedule + 320; at += 4) {
    const mixed = load<u32>(at - 12) ^ load<u32>(at - 32) ^
      load<u32>(at - 56) ^ load<u32>(at - 64);
    store<u32>(at, rotl(mixed, 1));
  }
  let a = state0;
  let b = state1;
  let c = state2;
  let d = state3;
  let e = state4;
  // Five steps at once, so that no value has to move to its next name.
  for (let i: u32 = 0; i < 20; i += 5) {
    e += rotl(a, 5) + (d ^ b & (c ^ d)) + 0x5a827999 + word(i);
    b = rotl(b, 30);
    d += rotl(e, 5) + (c ^ a & (b ^ c)) + 0x5a827999 + word(i + 1);
    a = rotl(a, 30);
    c += rotl(d, 5) + (b ^ e & (a ^ b)) + 0x5a827999 + word(i + 2);
    e = rotl(e, 30);
    b += rotl(c, 5) + (a ^ d & (e ^ a)) + 0x5a827999 + word(i + 3);
    d = rotl(d, 30);
    a += rotl(b, 5) + (e ^ c & (d ^ e)) + 0x5a827999 + word(i + 4);
    c = rotl(c, 30);
  }
  for (let i: u32 = 20; i < 40; i += 5) {
    e += rotl(a, 5) + (b ^ c ^ d) + 0x6ed9eba1 + word(i);
    b = rotl(b, 30);
    d += rotl(e, 5) + (a ^ b ^ c) + 0x6ed9eba1 + word(i + 1);
    a = rotl(a, 30);
    c += rotl(d, 5) + (e ^ a ^ b) + 0x6ed9eba1 + word(i + 2);
    e = rotl(e, 30);
    b += rotl(c, 5) + (d ^ e ^ a) + 0x6ed9eba1 + word(i + 3);
    d = rotl(d, 30);
    a += rotl(b, 5) + (c ^ d ^ e) + 0x6ed9eba1 + word(i + 4);
    c = rotl(c, 30);
  }
  for (let i: u32 = 40; i < 60; i += 5) {
    e += rotl(a, 5) + (b & c | d & (b | c)) + 0x8f1bbcdc + word(i);
    b = rotl(b, 30);
    d += rotl(e, 5) + (a & b | c & (a | b)) + 0x8f1bbcdc + word(i + 1);
    a = rotl(a, 30);
    c += rotl(d, 5) + (e & a | b & (e | a)) + 0x8f1bbcdc + word(i + 2);
    e = rotl(e, 30);
    b += rotl(c, 5) + (d & e | a & (d | e)) + 0x8f1bbcdc + word(i + 3);
    d = rotl(d, 30);
    a += rotl(b, 5) + (c & d | e & (c | d)) + 0x8f1bbcdc + word(i + 4);
    c = rotl(c, 30);
  }
  for (let i: u32 = 60; i < 80; i += 5) {
    e += rotl(a, 5) + (b ^ c ^ d) + 0xca62c1d6 + word(i);
    b = rotl(b, 30);
    d += rotl(e, 5) + (a ^ b ^ c) + 0xca62c1d6 + word(i + 1);
    a = rotl(a, 30);
    c += rotl(d, 5) + (e ^ a ^ b) + 0xca62c1d6 + word(i + 2);
    e = rotl(e, 30);
    b += rotl(c, 5) + (d ^ e ^ a) + 0xca62c1d6 + word(i + 3);
    d = rotl(d, 30);
    a += rotl(b, 5) + (c ^ d ^ e) + 0xca62c1d6 + word(i + 4);
    c = rotl(c, 30);
  }
  state0 += a;
  state1 += b;
  state2 += c;
  state3 += d;
  state4 += e;
}

function mixBlock(ptr: u32): void {
  for (let i: u32 = 0; i < 64; i += 4) {
    store<u32>(schedule + i, bswap<u32>(load<u32>(ptr + i)));
  }
  mixSchedule();
}

/** Bytes of the current input so far. Those behind its last whole block are in `tail`. */
let inputBytes: u64 = 0;

/** Begins an input, which `digestFeed` gives in parts. */
export function digestOpen(): void {
  start();
  inputBytes = 0;
}

export function digestFeed(ptr: u32, length: u32): void {
  const have = <u32> inputBytes & 63;
  inputBytes += length;
  let at = min<u32>(64 - have & 63, length);
  memory.copy(tail + have, ptr, at);
  if (have + at === 64) mixBlock(tail);
  for (; length - at >= 64; at += 64) mixBlock(ptr + at);
  memory.copy(tail, ptr + at, length - at);
}

/** Leaves the SHA-1 of the input in the state. */
function finish(): void {
  const rest = <u32> inputBytes & 63;
  const end: u32 = rest < 56 ? 64 : 128;
  memory.fill(tail + rest, 0, end - rest);
  store<u8>(tail + rest, 0x80);
  store<u64>(tail + end - 8, bswap<u64>(inputBytes << 3));
  mixBlock(tail);
  if (end === 128) mixBlock(tail + 64);
}

function put(at: u32): void {
  store<u32>(at, state0);
  store<u32>(at, state1, 4);
  store<u32>(at, state2, 8);
  store<u32>(at, state3, 12);
  store<u32>(at, state4, 16);
}

/** Makes a digest that of nothing. */
export function digestClear(digest: u32): void {
  memory.fill(digests + digest * DIGEST_BYTES, 0, DIGEST_BYTES);
}

/** Adds bytes whose place among the others does not matter. */
export function digestXor(digest: u32, ptr: u32, length: u32): void {
  digestOpen();
  digestFeed(ptr, length);
  xorInput(digest);
}

function xorInput(digest: u32): void {
  finish();
  const at = digests + digest * DIGEST_BYTES;
  state0 ^= load<u32>(at);
  state1 ^= load<u32>(at, 4);
  state2 ^= load<u32>(at, 8);
  state3 ^= load<u32>(at, 12);
  state4 ^= load<u32>(at, 16);
  put(at);
}

/** Adds bytes after what was added before. */
export function digestMix(digest: u32, ptr: u32, length: u32): void {
  digestOpen();
  digestFeed(ptr, length);
  digestMixInput(digest);
}

/** `digestMix` of the bytes that were fed since `digestOpen`. */
export function digestMixInput(digest: u32): void {
  xorInput(digest);
  const at = digests + digest * DIGEST_BYTES;
  memory.copy(schedule, at, DIGEST_BYTES);
  memory.fill(schedule + DIGEST_BYTES, 0, 64 - DIGEST_BYTES);
  store<u32>(schedule, 0x80000000, DIGEST_BYTES);
  store<u32>(schedule, DIGEST_BYTES << 3, 60);
  start();
  mixSchedule();
  put(at);
}

/** `digestMix` of a number as four bytes, the highest first. */
export function digestMixNumber(digest: u32, value: u32): void {
  store<u32>(small, bswap<u32>(value));
  digestMix(digest, small, 4);
}

/** Adds a digest to another, as `digestXor` of its bytes. */
export function digestXorDigest(digest: u32, other: u32): void {
  for (let i: u32 = 0; i < 5; i++) {
    store<u32>(small + (i << 2), bswap<u32>(digestWord(other, i)));
  }
  digestXor(digest, small, DIGEST_BYTES);
}

/** A word of a digest, 0 to 4, the first being the highest. */
export function digestWord(digest: u32, index: u32): u32 {
  return load<u32>(digests + digest * DIGEST_BYTES + (index << 2));
}
