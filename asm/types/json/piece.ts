/**
 * The nodes of a document's text (rope.ts). A leaf has a piece of the text, and an inner node
 * has two children. Each sums up the structure of its text, so that a search can skip it: the
 * tree is a range min-max tree (Navarro and Sadakane) over the brackets.
 *
 *   leaf    | Node, with its filter of names as `left` | text ... |
 *   inner   | Node | u32 right |
 */
import { bytesCopy, bytesIndexOf } from "../../base/bytes";
import { allocTight, free } from "../../base/memory";
import { xxh64 } from "../../base/xxh64";
import { BACKSLASH, CLOSE_BRACE, COLON, COMMA, LETTER_U, OPEN_BRACE, QUOTE } from "./syntax";

/** Depths are relative to the start of the node's text. */
@unmanaged
export class Node {
  /** The parents and other owners. A node with several is never changed, except for its summary. */
  references: u32;
  bytes: u32;
  /** The commas at the lowest depth, which all belong to one container. */
  commas: u32;
  /** The bytes by which escapes are longer than their characters. */
  escapeBytes: u32;
  /** The depth at the end, and the lowest one. */
  excess: i16;
  lowest: i16;
  left: u32;
  /** 0 for a leaf. */
  height: u8;
  /** Whether the summary is out of date. The parents of such a node are stale too. */
  isStale: bool;
  /** Only for a leaf. No piece begins within an escape's first two bytes. */
  startsInString: bool;
}

@unmanaged
export class Inner extends Node {
  right: u32;
}

export const LEAF_HEAD_BYTES: u32 = <u32>offsetof<Node>();
export const PIECE_BYTES_MAX: u32 = 4096 - LEAF_HEAD_BYTES;

// @ts-ignore: decorator
@inline
export function nodeOf(text: u32): Inner {
  return changetype<Inner>(text);
}

// --------------------------------------------------------------------- blocks

export const BLOCK_BYTES: u32 = 64;
/** The bit in which a brace differs from a bracket. */
const BRACE_BIT: i8 = 0x20;
/** A copy of a piece's last bytes, since memory may end behind them. */
const lastBlock: u32 = <u32>memory.data(BLOCK_BYTES, 16);

/** One bit for each byte of the last block that opens, closes or separates, outside of strings. */
export let opens: u64 = 0;
export let closes: u64 = 0;
export let commas: u64 = 0;
/** The backslashes that begin an escape, and the bytes within strings. */
let escapes: u64 = 0;
let inString: u64 = 0;

// @ts-ignore: decorator
@inline
function maskOf(a: v128, b: v128, c: v128, d: v128, byte: u32): u64 {
  const wanted = i8x16.splat(<i8>byte);
  const low = <u32>(i8x16.bitmask(i8x16.eq(a, wanted)) | i8x16.bitmask(i8x16.eq(b, wanted)) << 16);
  const high = <u32>(i8x16.bitmask(i8x16.eq(c, wanted)) | i8x16.bitmask(i8x16.eq(d, wanted)) << 16);
  return <u64>high << 32 | <u64>low;
}

// @ts-ignore: decorator
@inline
function prefixXor(bits: u64): u64 {
  bits ^= bits << 1;
  bits ^= bits << 2;
  bits ^= bits << 4;
  bits ^= bits << 8;
  bits ^= bits << 16;
  return bits ^ bits << 32;
}

// @ts-ignore: decorator
@inline
export function blocksBegin(isInString: bool): void {
  inString = <u64>isInString << 63;
  escapes = 0;
}

/**
 * Turns the next block, of up to 64 of so many bytes, into bit masks, as simdjson does. A prefix
 * XOR of the quotes removes what is within strings.
 */
// @ts-ignore: decorator
@inline
export function blockClassify(block: u32, bytes: u32): void {
  if (bytes < BLOCK_BYTES) {
    memory.fill(lastBlock, 0, BLOCK_BYTES);
    bytesCopy(lastBlock, block, bytes);
    block = lastBlock;
  }
  let a = v128.load(block), b = v128.load(block, 16), c = v128.load(block, 32), d = v128.load(block, 48);
  const firstIsEscaped = escapes >> 63;
  let begun: u64 = 0;
  for (let rest = maskOf(a, b, c, d, BACKSLASH) & ~firstIsEscaped; rest != 0;) {
    const bit = rest & (0 - rest);
    begun |= bit;
    rest &= ~(bit | bit << 1);
  }
  escapes = begun;
  const quoted = prefixXor(maskOf(a, b, c, d, QUOTE) & ~(begun << 1 | firstIsEscaped)) ^ <u64>(<i64>inString >> 63);
  inString = quoted;
  commas = maskOf(a, b, c, d, COMMA) & ~quoted;
  const braceBit = i8x16.splat(BRACE_BIT);
  a = v128.or(a, braceBit);
  b = v128.or(b, braceBit);
  c = v128.or(c, braceBit);
  d = v128.or(d, braceBit);
  opens = maskOf(a, b, c, d, OPEN_BRACE) & ~quoted;
  closes = maskOf(a, b, c, d, CLOSE_BRACE) & ~quoted;
}

/** What the escapes in some bytes add to them. A canonical `\u` stands for a single byte. */
export function countEscapeBytes(ptr: u32, length: u32): u32 {
  let bytes: u32 = 0;
  for (let at = bytesIndexOf(ptr, length, BACKSLASH); at < length; at += bytesIndexOf(ptr + at, length - at, BACKSLASH)) {
    bytes += <u32>load<u8>(ptr + at, 1) == LETTER_U ? 5 : 1;
    at += 2;
  }
  return bytes;
}

// ---------------------------------------------------------------------- names

/**
 * A leaf has a Bloom filter of the names behind its lowest commas: a power of two of words,
 * which follows from their count. A name sets four bits of one word.
 */
const NO_NAMES: u32 = 0;
/** Instead of a filter: a name continues in the next piece, or there was no memory. */
const ANY_NAME: u32 = 1;
const NAMES_PER_WORD: u32 = 4;

/** The lowest commas of each block of the leaf that is being summed up. */
const lowestCommas: u32 = <u32>memory.data(4096 / BLOCK_BYTES * 8, 8);

/** The hash of a name with its quotes. */
// @ts-ignore: decorator
@inline
export function nameHash(name: u32, bytes: u32): u64 {
  return xxh64(name, bytes, 0);
}

// @ts-ignore: decorator
@inline
function bitsOf(hash: u64): u64 {
  return <u64>1 << hash | <u64>1 << (hash >> 6) | <u64>1 << (hash >> 12) | <u64>1 << (hash >> 18);
}

// @ts-ignore: decorator
@inline
function filterWords(leaf: Node): u32 {
  return 1 << 32 - clz((leaf.commas - 1) / NAMES_PER_WORD);
}

// @ts-ignore: decorator
@inline
function wordOf(leaf: Node, hash: u64): u32 {
  return leaf.left + ((<u32>(hash >> 32) & filterWords(leaf) - 1) << 3);
}

/** Whether one of the lowest commas of a leaf that is not stale may precede a name. */
export function mayHaveName(leaf: Node, hash: u64): bool {
  if (leaf.left <= ANY_NAME) return leaf.left == ANY_NAME;
  return (bitsOf(hash) & ~load<u64>(wordOf(leaf, hash))) == 0;
}

/** The block of a leaf's filter, or 0. */
export function filterOf(leaf: Node): u32 {
  return leaf.left > ANY_NAME ? leaf.left : 0;
}

function setFilter(leaf: Node, filter: u32): void {
  free(filterOf(leaf));
  leaf.left = filter;
}

/** The length of the string at an address, with its quotes; `length` or more if nothing follows it. */
export function stringBytes(ptr: u32, length: u32): u32 {
  let at: u32 = 1;
  for (let byte: u32 = 0; at < length && byte != QUOTE; at += byte == BACKSLASH ? 2 : 1) byte = load<u8>(ptr + at);
  return at;
}

function collectNames(leaf: Node, firstBlock: u32): void {
  const piece = changetype<u32>(leaf) + LEAF_HEAD_BYTES;
  for (let block = firstBlock; block * BLOCK_BYTES < leaf.bytes; block++) {
    for (let rest = load<u64>(lowestCommas + (block << 3)); rest != 0; rest &= rest - 1) {
      const start = block * BLOCK_BYTES + <u32>ctz(rest) + 1;
      if (start < leaf.bytes && <u32>load<u8>(piece + start) != QUOTE) return;
      const bytes = stringBytes(piece + start, leaf.bytes - start);
      if (start + bytes >= leaf.bytes) return setFilter(leaf, ANY_NAME);
      if (<u32>load<u8>(piece + start + bytes) != COLON) return;
      if (leaf.left == NO_NAMES) {
        leaf.left = allocTight(filterWords(leaf) << 3);
        if (leaf.left == 0) return setFilter(leaf, ANY_NAME);
        memory.fill(leaf.left, 0, filterWords(leaf) << 3);
      }
      const hash = nameHash(piece + start, bytes);
      store<u64>(wordOf(leaf, hash), load<u64>(wordOf(leaf, hash)) | bitsOf(hash));
    }
  }
}

// ------------------------------------------------------------------ summaries

/** Sums up a leaf, and returns whether it ends within a string. */
export function leafSummarize(leaf: Node): bool {
  const piece = changetype<u32>(leaf) + LEAF_HEAD_BYTES;
  let depth = 0, lowest = 0;
  let count: u32 = 0, firstBlock: u32 = 0;
  let anyEscapes: u64 = 0;
  blocksBegin(leaf.startsInString);
  for (let at: u32 = 0; at < leaf.bytes; at += BLOCK_BYTES) {
    blockClassify(piece + at, leaf.bytes - at);
    anyEscapes |= escapes;
    let found: u64 = 0;
    if (depth - <i32>popcnt(closes) > lowest) depth += <i32>(popcnt(opens) - popcnt(closes));
    else {
      let unread = commas;
      for (let brackets = opens | closes; brackets != 0; brackets &= brackets - 1) {
        const bit = brackets & (0 - brackets);
        if (depth == lowest) found |= unread & bit - 1;
        unread &= 0 - bit;
        depth += (bit & opens) != 0 ? 1 : -1;
        if (depth >= lowest) continue;
        lowest = depth;
        found = count = 0;
        firstBlock = at / BLOCK_BYTES;
      }
      if (depth == lowest) found |= unread;
    }
    store<u64>(lowestCommas + (at / BLOCK_BYTES << 3), found);
    count += <u32>popcnt(found);
  }
  leaf.commas = count;
  leaf.excess = <i16>depth;
  leaf.lowest = <i16>lowest;
  leaf.escapeBytes = anyEscapes == 0 ? 0 : countEscapeBytes(piece, leaf.bytes);
  leaf.isStale = false;
  setFilter(leaf, NO_NAMES);
  collectNames(leaf, firstBlock);
  return <i64>inString < 0;
}

/** Brings the summaries of a node and of all below it up to date. */
export function summarize(text: u32): void {
  const node = nodeOf(text);
  if (!node.isStale) return;
  if (node.height == 0) {
    leafSummarize(node);
    return;
  }
  summarize(node.left);
  summarize(node.right);
  const left = nodeOf(node.left), right = nodeOf(node.right);
  const lowestRight = left.excess + right.lowest;
  node.lowest = min(left.lowest, lowestRight);
  node.commas = (left.lowest == node.lowest ? left.commas : 0) + (lowestRight == node.lowest ? right.commas : 0);
  node.excess = left.excess + right.excess;
  node.escapeBytes = left.escapeBytes + right.escapeBytes;
  node.isStale = false;
}
