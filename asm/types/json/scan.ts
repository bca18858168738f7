/**
 * Finds members in a canonical text (rope.ts) without parsing it, as simdjson's On-Demand does.
 * It skips the nodes whose summaries (piece.ts) show that the member is not in them.
 *
 * A member is known by the offset of its separator: the comma or opening bracket before it.
 */
import { bytesEqual } from "../../base/bytes";
import {
  BLOCK_BYTES,
  blockClassify,
  blocksBegin,
  closes,
  commas,
  LEAF_HEAD_BYTES,
  mayHaveName,
  nameHash,
  nodeOf,
  opens,
  summarize,
} from "./piece";
import { jsonPieceEnd, jsonTextAt, jsonTextLength } from "./rope";
import { QUOTE } from "./syntax";

const NOT_FOUND: u32 = u32.MAX_VALUE;

@unmanaged
export class Search {
  text: u32;
  /** The offset from which it looks, and the number of the container's commas at which it stops. */
  from: u32;
  count: u32;
  /** The name with its quotes; no bytes if any member will do. */
  name: u32;
  nameBytes: u32;
  /** The progress: the depth within the container, and the commas that it has reached. */
  depth: i32;
  commas: u32;
  nameHash: u64;
}

const search = changetype<Search>(memory.data(offsetof<Search>(), 8));

/** The number of the container's commas that the last `jsonSeek` has reached. */
export function jsonSeekCommas(): u32 {
  return search.commas;
}

/** Whether the name stands at an offset. */
function hasNameAt(offset: u32): bool {
  if (search.nameBytes >= jsonTextLength(search.text) - offset) return false;
  for (let done: u32 = 0; done < search.nameBytes;) {
    const ptr = jsonTextAt(search.text, offset + done);
    const bytes = min(search.nameBytes - done, jsonPieceEnd() - offset - done);
    if (!bytesEqual(ptr, search.name + done, bytes)) return false;
    done += bytes;
  }
  return true;
}

/** Searches a leaf that begins at an offset. */
function scanLeaf(leaf: u32, start: u32): u32 {
  const piece = leaf + LEAF_HEAD_BYTES, bytes = jsonTextLength(leaf);
  const nameBytes = search.nameBytes;
  let depth = search.depth;
  blocksBegin(search.from <= start && nodeOf(leaf).startsInString);
  for (let at = max(search.from, start) - start; at < bytes; at += BLOCK_BYTES) {
    blockClassify(piece + at, bytes - at);
    if (depth > <i32>popcnt(closes)) {
      depth += <i32>(popcnt(opens) - popcnt(closes));
      continue;
    }
    if ((opens | closes) == 0 && nameBytes == 0 && <u32>popcnt(commas) < search.count - search.commas) {
      search.commas += <u32>popcnt(commas);
      continue;
    }
    for (let unread: u64 = u64.MAX_VALUE;;) {
      const marks = (opens | closes | (depth == 0 ? commas : 0)) & unread;
      if (marks == 0) break;
      const bit = marks & (0 - marks);
      unread = 0 - (bit << 1);
      if ((bit & opens) != 0) depth++;
      else if (depth != 0) depth--;
      else {
        const found = at + <u32>ctz(bit);
        if ((bit & closes) != 0 || ++search.commas == search.count) return start + found;
        if (nameBytes == 0) continue;
        const isHere = nameBytes < bytes - found
          ? load<u16>(piece + found, 1) == load<u16>(search.name) && bytesEqual(piece + found + 1, search.name, nameBytes)
          : hasNameAt(start + found + 1);
        if (isHere) return start + found;
      }
    }
  }
  search.depth = depth;
  return NOT_FOUND;
}

/** Goes past a node if its summary allows that. */
// @ts-ignore: decorator
@inline
function skips(text: u32): bool {
  const node = nodeOf(text);
  const lowest = search.depth + node.lowest;
  if (node.isStale || lowest < 0) return false;
  if (lowest == 0 && node.commas != 0) {
    if (node.commas >= search.count - search.commas) return false;
    if (search.nameBytes != 0 && (node.height != 0 || mayHaveName(node, search.nameHash))) return false;
    search.commas += node.commas;
  }
  search.depth += node.excess;
  return true;
}

function scanNode(text: u32, start: u32): u32 {
  const node = nodeOf(text);
  const isAhead = search.from <= start;
  if (isAhead && skips(text)) return NOT_FOUND;
  let found = NOT_FOUND;
  if (node.height == 0) found = scanLeaf(text, start);
  else {
    const middle = start + jsonTextLength(node.left);
    if (search.from < middle) found = scanNode(node.left, start);
    if (found == NOT_FOUND) found = scanNode(node.right, middle);
  }
  // An edited node is summed up when it first stands in the way.
  if (isAhead && found == NOT_FOUND) summarize(text);
  return found;
}

/**
 * Goes from a separator to the one that is `count` members later or, if `nameBytes` is not 0,
 * to that of the member with the name. Returns its offset, or that of the closing bracket.
 */
export function jsonSeek(text: u32, separator: u32, count: u32, name: u32, nameBytes: u32): u32 {
  search.text = text;
  search.from = separator + 1;
  search.count = count;
  search.name = name;
  search.nameBytes = nameBytes;
  search.depth = search.commas = 0;
  if (count == 0 || nameBytes != 0 && hasNameAt(separator + 1)) return separator;
  if (nameBytes != 0 && nodeOf(text).height != 0) search.nameHash = nameHash(name, nameBytes);
  const found = scanNode(text, 0);
  return found == NOT_FOUND ? unreachable() : found;
}

/** Whether a name with its quotes occurs anywhere in a range, at any depth. */
export function jsonMentions(text: u32, start: u32, end: u32, name: u32, nameBytes: u32): bool {
  search.text = text;
  search.name = name;
  search.nameBytes = nameBytes;
  const quote = i8x16.splat(<i8>QUOTE), first = i8x16.splat(load<i8>(name, 1));
  while (start < end) {
    const piece = jsonTextAt(text, start), limit = jsonPieceEnd() - start;
    const bytes = min(limit, end - start);
    let at: u32 = 0;
    for (; at < bytes && at + nameBytes + 16 <= limit; at += 16) {
      const ends = v128.and(i8x16.eq(v128.load(piece + at, 1), first), i8x16.eq(v128.load(piece + at + nameBytes - 1), quote));
      for (let rest = i8x16.bitmask(ends); rest != 0; rest &= rest - 1) {
        const found = at + <u32>ctz(rest);
        if (found < bytes && bytesEqual(piece + found, name, nameBytes)) return true;
      }
    }
    for (; at < bytes; at++) if (<u32>load<u8>(piece + at) == QUOTE && hasNameAt(start + at)) return true;
    start += bytes;
  }
  return false;
}
