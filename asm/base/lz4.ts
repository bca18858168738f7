/**
 * The LZ4 block format: sequences of a token, literals and a match.
 *
 *   token    high four bits: literals, low four: length of the match - 4;
 *            15 means that bytes follow which are added, up to one below 255
 *   literals as they are
 *   offset   u16, how far back the match is; the last sequence ends before it
 *
 * Source: the public description of the format (lz4_Block_format.md). The last
 * match begins at least 12 bytes before the end, and the last 5 bytes are
 * literals. Matches are found by a hash of the next four bytes.
 */
import { bytesCopy, commonBytes } from "./bytes";

const HASH_BITS: u32 = 12;
const TABLE_BYTES: u32 = 2 << HASH_BITS;
/** For each hash, the low 16 bits of the offset at which it was last seen. */
const TABLE: u32 = <u32>memory.data(8192, 16);

const DISTANCE_MAX: u32 = 65535;
const MATCH_BYTES_MIN: u32 = 4;
const LAST_LITERALS: u32 = 5;
const MATCH_START_MARGIN: u32 = 12;
/** After every 16 probes without a match, the search goes on in larger steps. */
const SKIP_SHIFT: u32 = 4;
const INPUT_BYTES_MAX: u32 = 0x40000000;
/** Lengths up to this are copied by a loop, which is cheaper than a call. */
const LOOP_BYTES_MAX: u32 = 1024;

/** Result of `lz4Decompress` for input that is not sound. */
export const LZ4_UNSOUND: u32 = 0xffffffff;

/** Address behind what is written. */
let out: u32 = 0;
let outEnd: u32 = 0;

// @ts-ignore: decorator
@inline
function slotOf(four: u32): u32 {
  return TABLE + (four * 0x9e3779b1 >> 32 - HASH_BITS << 1);
}

/** Writes what a length has beyond 15. */
function putLength(rest: u32): void {
  while (rest >= 255) {
    store<u8>(out, 255);
    out++;
    rest -= 255;
  }
  store<u8>(out, <u8>rest);
  out++;
}

/** Writes a sequence, without its match if `matched` is 0; false when it does not fit. */
function putSequence(
  literals: u32,
  count: u32,
  distance: u32,
  matched: u32,
): bool {
  const room = outEnd - out;
  // The parts one by one: their sum could wrap.
  if (count > room) return false;
  if (room - count < 5 + count / 255 + matched / 255) return false;
  const token = out;
  out++;
  let first = min<u32>(count, 15) << 4;
  if (count >= 15) putLength(count - 15);
  // Literals before a match are not at the end of the input, so whole words can be read.
  if (matched != 0 && count <= LOOP_BYTES_MAX && outEnd - out - count >= 8) {
    for (let i: u32 = 0; i < count; i += 8) store<u64>(out + i, load<u64>(literals + i));
  } else bytesCopy(out, literals, count);
  out += count;
  if (matched != 0) {
    store<u16>(out, <u16>distance);
    out += 2;
    const code = matched - MATCH_BYTES_MIN;
    first |= min<u32>(code, 15);
    if (code >= 15) putLength(code - 15);
  }
  store<u8>(token, <u8>first);
  return true;
}

/**
 * Compresses `length` bytes into at most `room` bytes at `target`; returns how
 * many, or 0 when they may not fit.
 */
export function lz4Compress(
  ptr: u32,
  length: u32,
  target: u32,
  room: u32,
): u32 {
  if (length > INPUT_BYTES_MAX) return 0;
  memory.fill(TABLE, 0, TABLE_BYTES);
  out = target;
  outEnd = target + room;
  let literals: u32 = 0;
  if (length > MATCH_START_MARGIN) {
    const startLast = length - MATCH_START_MARGIN;
    const matchEnd = length - LAST_LITERALS;
    let at: u32 = 0;
    let misses: u32 = 0;
    while (at <= startLast) {
      const four = load<u32>(ptr + at);
      const slot = slotOf(four);
      const distance = at - <u32>load<u16>(slot) & DISTANCE_MAX;
      store<u16>(slot, <u16>at);
      let from = at - distance;
      if (load<u32>(ptr + from) != four || distance == 0) {
        at += 1 + (misses >> SKIP_SHIFT);
        misses++;
        continue;
      }
      while (
        at > literals && from > 0 &&
        load<u8>(ptr + at - 1) == load<u8>(ptr + from - 1)
      ) {
        at--;
        from--;
      }
      const matched = MATCH_BYTES_MIN + commonBytes(
        ptr + at + MATCH_BYTES_MIN,
        ptr + from + MATCH_BYTES_MIN,
        matchEnd - at - MATCH_BYTES_MIN,
      );
      if (!putSequence(ptr + literals, at - literals, distance, matched)) return 0;
      at += matched;
      literals = at;
      misses = 0;
      if (at <= startLast) {
        store<u16>(slotOf(load<u32>(ptr + at - 2)), <u16>(at - 2));
      }
    }
  }
  if (!putSequence(ptr + literals, length - literals, 0, 0)) return 0;
  return out - target;
}

/** For each distance below 16, the lanes that repeat so many bytes across a vector. */
const PATTERNS: u32 = <u32>memory.data(256, 16);
/** For each of those distances, its greatest multiple that is at most 16. */
const PATTERN_STEPS: u32 = <u32>memory.data(16);

function fillPatterns(): void {
  for (let distance: u32 = 1; distance < 16; distance++) {
    for (let lane: u32 = 0; lane < 16; lane++) {
      store<u8>(PATTERNS + (distance << 4) + lane, <u8>(lane % distance));
    }
    store<u8>(PATTERN_STEPS + distance, <u8>(16 - 16 % distance));
  }
}
fillPatterns();

/**
 * Decompresses into at most `room` bytes at `target`; returns how many, or
 * `LZ4_UNSOUND` when the input is not sound or does not fit. Never reads or
 * writes outside. Where there is room it copies whole vectors, and what follows
 * overwrites the excess.
 */
export function lz4Decompress(
  ptr: u32,
  length: u32,
  target: u32,
  room: u32,
): u32 {
  return lz4DecompressLinked(ptr, length, target, room, 0);
}

/** `lz4Decompress` for a block whose matches may begin in the `historyBytes` before `target`. */
export function lz4DecompressLinked(ptr: u32, length: u32, target: u32, room: u32, historyBytes: u32): u32 {
  const first = target - historyBytes;
  const inputEnd = ptr + length;
  const targetEnd = target + room;
  let input = ptr;
  let to = target;
  while (true) {
    if (input == inputEnd) return LZ4_UNSOUND;
    const token = <u32>load<u8>(input++);
    let count = token >> 4;
    if (count < 15 && inputEnd - input >= 16 && targetEnd - to >= 16) {
      v128.store(to, v128.load(input));
    } else {
      for (let more = count == 15; more;) {
        if (input == inputEnd || count > room) return LZ4_UNSOUND;
        const byte = <u32>load<u8>(input++);
        count += byte;
        more = byte == 255;
      }
      const available = min<u32>(inputEnd - input, targetEnd - to);
      if (count > available) return LZ4_UNSOUND;
      if (count <= LOOP_BYTES_MAX && available - count >= 16) copyVectors(to, input, count);
      else bytesCopy(to, input, count);
      if (count == inputEnd - input) return to + count - target;
      if (inputEnd - input - count < 2) return LZ4_UNSOUND;
    }
    input += count;
    to += count;
    const distance = <u32>load<u16>(input);
    input += 2;
    if (distance - 1 >= to - first) return LZ4_UNSOUND;
    let matched = (token & 15) + MATCH_BYTES_MIN;
    for (let more = (token & 15) == 15; more;) {
      if (input == inputEnd || matched > room) return LZ4_UNSOUND;
      const byte = <u32>load<u8>(input++);
      matched += byte;
      more = byte == 255;
    }
    if (matched > targetEnd - to) return LZ4_UNSOUND;
    copyBack(to, distance, matched, targetEnd - to);
    to += matched;
  }
}

/** Copies `length` bytes, and up to 16 more. */
// @ts-ignore: decorator
@inline
function copyVectors(target: u32, source: u32, length: u32): void {
  let i: u32 = 0;
  do {
    v128.store(target + i, v128.load(source + i));
    i += 16;
  } while (i < length);
}

/** Repeats bytes written before, which may overlap with what is written. */
// @ts-ignore: decorator
@inline
function copyBack(target: u32, distance: u32, length: u32, room: u32): void {
  const source = target - distance;
  // The part that vectors can write without leaving the room.
  const fast: u32 = room < 32 ? 0 : min<u32>(length, room - 16);
  if (fast != 0 && distance >= 16) {
    copyVectors(target, source, fast);
  } else if (fast != 0) {
    const pattern = i8x16.swizzle(v128.load(source), v128.load(PATTERNS + (distance << 4)));
    const step = <u32>load<u8>(PATTERN_STEPS + distance);
    for (let i: u32 = 0; i < fast; i += step) v128.store(target + i, pattern);
  }
  for (let i = fast; i < length; i++) store<u8>(target + i, load<u8>(source + i));
}
