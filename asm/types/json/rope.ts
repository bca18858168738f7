/**
 * The canonical text of a document, as a rope: an AVL tree of pieces (piece.ts). A `text` is
 * the address of its root, so a short one is a single block. Nodes count their references, and
 * an edit copies those that another version shares. It takes O(log n) plus the new bytes.
 */
import { bytesCopy, bytesMove } from "../../base/bytes";
import { allocTight, free, freeFront, usableSize } from "../../base/memory";
import { DefragCursor, relocate, workIsOver } from "../../base/relocation";
import { tightBlockBytes } from "../../base/size_classes";
import { countEscapeBytes, filterOf, Inner, LEAF_HEAD_BYTES, leafSummarize, nodeOf, PIECE_BYTES_MAX, summarize } from "./piece";
import { BACKSLASH, COMMA } from "./syntax";

/** An edit joins a shorter piece with its neighbors. */
const PIECE_BYTES_MIN: u32 = 1024;
/** A piece ends before a comma if there is one so close, which keeps names in one piece. */
const COMMA_REACH_BYTES: u32 = 256;
/** The steps in which `jsonTextOfBlock` frees its block. */
const SPENT_STEP_BYTES: u32 = 1024 * 1024;
const HEIGHT_MAX: u32 = 31;

// -------------------------------------------------------------------- reading

export function jsonTextLength(text: u32): u32 {
  return nodeOf(text).bytes;
}

/** The offset of the leaf that `leafAt` has found. */
let leafStart: u32 = 0;

function leafAt(text: u32, offset: u32): u32 {
  if (offset >= jsonTextLength(text)) unreachable();
  let start: u32 = 0;
  for (let node = nodeOf(text); node.height != 0; node = nodeOf(text)) {
    const leftBytes = jsonTextLength(node.left);
    text = offset - start < leftBytes ? node.left : node.right;
    if (offset - start >= leftBytes) start += leftBytes;
  }
  leafStart = start;
  return text;
}

let pieceEnd: u32 = 0;

/** The address of the byte at an offset. The bytes from `jsonPieceStart` to `jsonPieceEnd` are contiguous. */
export function jsonTextAt(text: u32, offset: u32): u32 {
  const leaf = leafAt(text, offset);
  pieceEnd = leafStart + jsonTextLength(leaf);
  return leaf + LEAF_HEAD_BYTES + offset - leafStart;
}

export function jsonPieceStart(): u32 {
  return leafStart;
}

export function jsonPieceEnd(): u32 {
  return pieceEnd;
}

// @ts-ignore: decorator
@inline
export function textByte(text: u32, offset: u32): u32 {
  return <u32>load<u8>(nodeOf(text).height == 0 ? text + LEAF_HEAD_BYTES + offset : jsonTextAt(text, offset));
}

/** Copies a range to an address. */
export function jsonTextRead(text: u32, start: u32, end: u32, target: u32): void {
  const node = nodeOf(text);
  if (start > end || end > node.bytes) unreachable();
  if (node.height == 0) return bytesCopy(target, text + LEAF_HEAD_BYTES + start, end - start);
  const middle = jsonTextLength(node.left);
  if (start < middle) jsonTextRead(node.left, start, min(end, middle), target);
  if (end > middle) jsonTextRead(node.right, max(start, middle) - middle, end - middle, target + max(start, middle) - start);
}

/** The bytes of the characters of the string in a range. */
export function jsonStringLength(text: u32, start: u32, end: u32): u32 {
  return end - start - 2 - textEscapeBytes(text, start, end);
}

/** What escapes add to a range that does not begin within one. */
function textEscapeBytes(text: u32, start: u32, end: u32): u32 {
  const node = nodeOf(text);
  if (end - start == node.bytes && !node.isStale) return node.escapeBytes;
  if (node.height == 0) return countEscapeBytes(text + LEAF_HEAD_BYTES + start, end - start);
  const middle = jsonTextLength(node.left);
  return (start < middle ? textEscapeBytes(node.left, start, min(end, middle)) : 0) +
    (end > middle ? textEscapeBytes(node.right, max(start, middle) - middle, end - middle) : 0);
}

// ------------------------------------------------------------------ ownership

export function jsonTextRetain(text: u32): u32 {
  nodeOf(text).references++;
  return text;
}

/** Gives up a reference; 0 is none. */
export function jsonTextRelease(text: u32): void {
  const node = nodeOf(text);
  if (text == 0 || --node.references != 0) return;
  if (node.height == 0) free(filterOf(node));
  else {
    jsonTextRelease(node.left);
    jsonTextRelease(node.right);
  }
  free(text);
}

/** The bytes of all blocks. It samples a long text. */
export function textUsage(text: u32, isSampled: bool = false): f64 {
  const node = nodeOf(text);
  const bytes = <f64>usableSize(text);
  if (node.height == 0) return filterOf(node) == 0 ? bytes : bytes + <f64>usableSize(filterOf(node));
  if (!isSampled) return bytes + textUsage(node.left, node.height > 8) + textUsage(node.right, node.height > 8);
  return bytes + Math.floor(textUsage(node.left, node.height > 4) * <f64>node.bytes / <f64>jsonTextLength(node.left));
}

/** Relocates what is below a node, from the cursor's offset on; true while more remains. */
export function textDefrag(text: u32, start: u32, cursor: DefragCursor): bool {
  const node = nodeOf(text);
  if (start + node.bytes <= cursor.position) return false;
  if (node.height == 0) {
    if (filterOf(node) != 0) node.left = relocate(node.left);
    cursor.position = start + node.bytes;
    return false;
  }
  if (nodeOf(node.left).references == 1) node.left = relocate(node.left);
  if (nodeOf(node.right).references == 1) node.right = relocate(node.right);
  const middle = start + jsonTextLength(node.left);
  if (middle > cursor.position && (textDefrag(node.left, start, cursor) || workIsOver())) return true;
  return textDefrag(node.right, middle, cursor);
}

// -------------------------------------------------------------------- joining
// These functions take over the references of their arguments. Once memory has run out,
// they release them and return 0, so only the outermost caller has to check.

let isOutOfMemory: bool = false;

function nodeNew(blockBytes: u32, bytes: u32, height: u32): u32 {
  const text = isOutOfMemory ? 0 : allocTight(blockBytes);
  isOutOfMemory = text == 0;
  if (text == 0) return 0;
  const node = nodeOf(text);
  node.references = 1;
  node.bytes = bytes;
  node.left = 0;
  node.height = <u8>height;
  node.isStale = true;
  return text;
}

function leafNew(bytes: u32, startsInString: bool): u32 {
  const leaf = nodeNew(LEAF_HEAD_BYTES + bytes, bytes, 0);
  if (leaf != 0) nodeOf(leaf).startsInString = startsInString;
  return leaf;
}

function heightOf(text: u32): u32 {
  return nodeOf(text).height;
}

function pair(left: u32, right: u32): u32 {
  const text = isOutOfMemory
    ? 0
    : nodeNew(<u32>offsetof<Inner>(), jsonTextLength(left) + jsonTextLength(right), max(heightOf(left), heightOf(right)) + 1);
  if (text != 0) {
    nodeOf(text).left = left;
    nodeOf(text).right = right;
  } else {
    jsonTextRelease(left);
    jsonTextRelease(right);
  }
  return text;
}

/** Exchanges the reference of an inner node for those of its children. The left one is the low half. */
function open(text: u32): u64 {
  const children = <u64>jsonTextRetain(nodeOf(text).right) << 32 | <u64>jsonTextRetain(nodeOf(text).left);
  jsonTextRelease(text);
  return children;
}

/** `pair` of trees whose heights differ by at most two, with the rotations of AVL. */
function balance(left: u32, right: u32): u32 {
  if (isOutOfMemory || abs(<i32>(heightOf(left) - heightOf(right))) < 2) return pair(left, right);
  const isRightHigher = heightOf(right) > heightOf(left);
  const children = open(isRightHigher ? right : left);
  const first = <u32>children, second = <u32>(children >> 32);
  if (isRightHigher && heightOf(first) <= heightOf(second)) return pair(pair(left, first), second);
  if (!isRightHigher && heightOf(second) <= heightOf(first)) return pair(first, pair(second, right));
  const inner = open(isRightHigher ? first : second);
  return isRightHigher
    ? pair(pair(left, <u32>inner), pair(<u32>(inner >> 32), second))
    : pair(pair(first, <u32>inner), pair(<u32>(inner >> 32), right));
}

/** One text after another; 0 is the empty one. */
function join(left: u32, right: u32): u32 {
  if (isOutOfMemory) return pair(left, right);
  if (left == 0 || right == 0) return left | right;
  if (abs(<i32>(heightOf(left) - heightOf(right))) < 2) return pair(left, right);
  const isRightHigher = heightOf(right) > heightOf(left);
  const children = open(isRightHigher ? right : left);
  const first = <u32>children, second = <u32>(children >> 32);
  return isRightHigher ? balance(join(left, first), second) : balance(first, join(second, right));
}

/** The whole leaves of a range. It leaves the reference of `text` alone. */
function slice(text: u32, start: u32, end: u32): u32 {
  const node = nodeOf(text);
  if (start >= end) return 0;
  if (end - start == node.bytes) return jsonTextRetain(text);
  if (node.height == 0) unreachable();
  const middle = jsonTextLength(node.left);
  return join(slice(node.left, start, min(end, middle)), slice(node.right, max(start, middle) - middle, max(end, middle) - middle));
}

// ------------------------------------------------------------------- building

/** The text that a splice leaves, and the range of it from which new leaves are built. */
@unmanaged
export class Splice {
  text: u32;
  start: u32;
  end: u32;
  /** The new bytes: at an address, or at an offset of `source` if that is a text. */
  source: u32;
  ptr: u32;
  length: u32;
  next: u32;
  limit: u32;
  isInString: bool;
}

const splice = changetype<Splice>(memory.data(offsetof<Splice>(), 4));
const staged: u32 = <u32>memory.data(PIECE_BYTES_MAX, 16);

/** What is left of the block of `jsonTextOfBlock`; 0 outside of it. */
let unspent: u32 = 0;

/** Copies a range of the new bytes. */
// @ts-ignore: decorator
@inline
function readNew(from: u32, to: u32, target: u32): void {
  if (splice.source == 0) bytesCopy(target, splice.ptr + from, to - from);
  else jsonTextRead(splice.source, splice.ptr + from, splice.ptr + to, target);
}

/** Copies a range of the text that the splice leaves. */
function readSpliced(from: u32, to: u32, target: u32): void {
  const start = splice.start, behind = splice.start + splice.length;
  if (from < start) jsonTextRead(splice.text, from, min(to, start), target);
  const first = max(from, start), last = min(to, behind);
  if (first < last) readNew(first - start, last - start, target + first - from);
  const rest = max(from, behind);
  if (rest < to) jsonTextRead(splice.text, rest - behind + splice.end, to - behind + splice.end, target + rest - from);
}

/** The length of the piece that begins with so many staged bytes. */
function cut(bytes: u32): u32 {
  for (let at = bytes - 1; at > bytes - COMMA_REACH_BYTES; at--) if (<u32>load<u8>(staged + at) == COMMA) return at;
  let backslashes: u32 = 0;
  while (backslashes < bytes && <u32>load<u8>(staged + bytes - 1 - backslashes) == BACKSLASH) backslashes++;
  return bytes - (backslashes & 1);
}

function buildLeaf(): u32 {
  const rest = splice.limit - splice.next;
  const isLast = rest <= PIECE_BYTES_MAX;
  // The last two pieces share what is left.
  let bytes = isLast ? rest : rest < PIECE_BYTES_MAX + PIECE_BYTES_MIN ? rest / 2 : PIECE_BYTES_MAX;
  readSpliced(splice.next, splice.next + bytes, staged);
  if (!isLast) bytes = cut(bytes);
  const leaf = leafNew(bytes, splice.isInString);
  if (leaf == 0) return 0;
  bytesCopy(leaf + LEAF_HEAD_BYTES, staged, bytes);
  splice.next += bytes;
  if (unspent != 0 && !isLast && splice.ptr + splice.next - unspent >= SPENT_STEP_BYTES) unspent = freeFront(unspent, SPENT_STEP_BYTES);
  if (!isLast) splice.isInString = leafSummarize(nodeOf(leaf));
  return leaf;
}

/** The next leaves, as many as a tree of this height has. */
function build(height: u32): u32 {
  let text = buildLeaf();
  for (let below: u32 = 0; below < height && splice.next < splice.limit && !isOutOfMemory; below++) text = join(text, build(below));
  return text;
}

function beginSplice(text: u32, start: u32, end: u32, source: u32, ptr: u32, length: u32): void {
  isOutOfMemory = false;
  splice.text = text;
  splice.start = start;
  splice.end = end;
  splice.source = source;
  splice.ptr = ptr;
  splice.length = length;
}

/** The rope of a canonical text; 0 when out of memory. */
export function jsonTextOf(ptr: u32, length: u32): u32 {
  beginSplice(0, 0, 0, 0, ptr, length);
  if (length <= PIECE_BYTES_MAX) {
    const leaf = leafNew(length, false);
    if (leaf != 0) bytesCopy(leaf + LEAF_HEAD_BYTES, ptr, length);
    return leaf;
  }
  splice.next = 0;
  splice.limit = length;
  splice.isInString = false;
  const text = build(HEIGHT_MAX);
  if (text != 0) summarize(text);
  return text;
}

/** `jsonTextOf` a block, which it frees as it goes, so that a long text is in memory only once. */
export function jsonTextOfBlock(block: u32, length: u32): u32 {
  unspent = block;
  const text = jsonTextOf(block, length);
  free(unspent);
  unspent = 0;
  return text;
}

const borrowed: u32 = <u32>memory.data(LEAF_HEAD_BYTES + PIECE_BYTES_MAX, 16);

/** A text of one piece that can only be read, and only until the next call. It needs no memory. */
export function textBorrow(ptr: u32, length: u32): u32 {
  if (length > PIECE_BYTES_MAX) unreachable();
  nodeOf(borrowed).bytes = length;
  nodeOf(borrowed).isStale = true;
  bytesCopy(borrowed + LEAF_HEAD_BYTES, ptr, length);
  return borrowed;
}

/** A copy that shares nothing; 0 when out of memory. */
export function textCopy(text: u32): u32 {
  isOutOfMemory = false;
  const copy = copyNodes(text);
  if (copy != 0) textSettle(copy);
  return copy;
}

function copyNodes(text: u32): u32 {
  const node = nodeOf(text);
  if (node.height != 0) return pair(copyNodes(node.left), copyNodes(node.right));
  const leaf = leafNew(node.bytes, node.startsInString);
  if (leaf != 0) bytesCopy(leaf + LEAF_HEAD_BYTES, text + LEAF_HEAD_BYTES, node.bytes);
  return leaf;
}

/** Ends a series of edits, so that the next search finds every summary. A single leaf needs none. */
export function textSettle(text: u32): void {
  if (nodeOf(text).height != 0) summarize(text);
}

// -------------------------------------------------------------------- editing

/**
 * Makes the splice within one leaf, below a node at an offset. Returns the node if it was changed
 * in place, or else a new one, or 0 when out of memory. Every allocation precedes the first change.
 */
function spliceLeaf(text: u32, offset: u32, isOwned: bool): u32 {
  const node = nodeOf(text);
  const bytes = node.bytes - (splice.end - splice.start) + splice.length;
  isOwned = isOwned && node.references == 1;
  if (node.height != 0) {
    const middle = offset + jsonTextLength(node.left);
    const isLeft = splice.start < middle;
    const old = isLeft ? node.left : node.right;
    const child = spliceLeaf(old, isLeft ? offset : middle, isOwned);
    if (child == 0) return 0;
    if (!isOwned) return isLeft ? pair(child, jsonTextRetain(node.right)) : pair(jsonTextRetain(node.left), child);
    if (child != old) jsonTextRelease(old);
    if (isLeft) node.left = child;
    else node.right = child;
  } else if (isOwned && tightBlockBytes(LEAF_HEAD_BYTES + bytes) == tightBlockBytes(LEAF_HEAD_BYTES + node.bytes)) {
    const at = text + LEAF_HEAD_BYTES + splice.start - offset;
    if (bytes != node.bytes) bytesMove(at + splice.length, at + splice.end - splice.start, offset + node.bytes - splice.end);
    readNew(0, splice.length, at);
  } else {
    const leaf = leafNew(bytes, node.startsInString);
    if (leaf != 0) readSpliced(offset, offset + bytes, leaf + LEAF_HEAD_BYTES);
    return leaf;
  }
  node.bytes = bytes;
  node.isStale = true;
  return text;
}

/** Makes the splice by replacing the leaves that it touches, and a neighbor if little is left of them. */
function spliceLeaves(text: u32): u32 {
  const total = jsonTextLength(text);
  const change = splice.length - (splice.end - splice.start);
  let to = jsonTextLength(leafAt(text, max(splice.start + 1, splice.end) - 1)) + leafStart;
  let first = leafAt(text, splice.start);
  let from = leafStart;
  if (to + change - from < PIECE_BYTES_MIN) {
    if (to < total) to += jsonTextLength(leafAt(text, to));
    else if (from > 0) from -= jsonTextLength(first = leafAt(text, from - 1));
  }
  splice.next = from;
  splice.limit = to + change;
  splice.isInString = nodeOf(first).startsInString;
  return join(join(slice(text, 0, from), build(HEIGHT_MAX)), slice(text, to, total));
}

/**
 * Replaces a range with bytes that leave the text canonical. It takes over the caller's reference,
 * and returns that of the result. When out of memory it returns 0, and nothing has changed.
 */
export function jsonTextSplice(text: u32, start: u32, end: u32, ptr: u32, length: u32): u32 {
  return jsonTextSpliceFrom(text, start, end, 0, ptr, length);
}

/** `jsonTextSplice` with bytes at an offset of another text. */
export function jsonTextSpliceFrom(text: u32, start: u32, end: u32, source: u32, offset: u32, length: u32): u32 {
  if (start > end || end > jsonTextLength(text)) unreachable();
  beginSplice(text, start, end, source, offset, length);
  const leaf = leafAt(text, start);
  const bytes = jsonTextLength(leaf) - (end - start) + length;
  const isWithinLeaf = end - leafStart <= jsonTextLength(leaf) && bytes <= PIECE_BYTES_MAX &&
    (leaf == text || bytes >= min(PIECE_BYTES_MIN, jsonTextLength(leaf)));
  const result = isWithinLeaf ? spliceLeaf(text, 0, true) : spliceLeaves(text);
  if (result != 0 && result != text) jsonTextRelease(text);
  return result;
}

/** Whether the lengths, heights and summaries are right. */
export function textIsValid(text: u32, isRoot: bool = true): bool {
  const node = nodeOf(text);
  if (node.references == 0 || node.bytes == 0 || node.isStale && !(isRoot && node.height == 0)) return false;
  if (node.height == 0) return node.bytes <= PIECE_BYTES_MAX;
  const leftHeight = heightOf(node.left), rightHeight = heightOf(node.right);
  return node.bytes == jsonTextLength(node.left) + jsonTextLength(node.right) &&
    node.height == max(leftHeight, rightHeight) + 1 && abs(<i32>(leftHeight - rightHeight)) < 2 &&
    (!isRoot || node.excess == 0 && node.lowest == 0 && node.commas == 0) &&
    textIsValid(node.left, false) && textIsValid(node.right, false);
}
