/**
 * Opens a sealed segment whose pages the host has, and validates one that comes from a
 * snapshot: everything on which memory safety and termination depend.
 */
import { bytesCompare } from "../base/bytes";
import { graphCheck } from "../structures/hnsw/check";
import { layerBytes, LEVEL_MAX, linksOf, linksRoom, NO_NODE, nodeAt } from "../structures/hnsw/layout";
import { ABSENT, boxData, boxEnd, boxLength, Column, isNumber, zoneBytes } from "./column";
import { documentFindSame, FILTER_PAGE_SHIFT, filterWords } from "./keys";
import { Live } from "./live";
import { pageBytes, pagesTrim, RECORD_PAGE_BYTES, RECORD_PAGE_SHIFT } from "./pages";
import { Block, BLOCK_POSTINGS, BLOCK_SHIFT, Skip } from "./postings";
import { lastOfBlock, lastOfTail, Reader } from "./reader";
import { NAMESPACE_BYTES, Segment } from "./segment";
import { INLINE_TAIL_BYTES_MAX } from "./terms";
import { Field, firstNode, nextSlot } from "./vector/layout";
import { bitmapBytes, hasBit, WINDOW, WINDOW_BYTES, WINDOW_SHIFT, windowCount } from "./window";
import { Workspace } from "./workspace";

const reader = changetype<Reader>(memory.data(offsetof<Reader>(), 4));

/** Reads page 0, and makes all documents live; false if it is invalid. */
export function segmentOpen(handle: u32): bool {
  const segment = changetype<Segment>(handle);
  if (segment.pageCount == 0 || pageBytes(handle, 0) != segment.headerBytes) return false;
  memory.copy(segment.header, segment.page(0), segment.headerBytes);
  if (segment.limit < 2 || segment.limit / WINDOW >= segment.pageCount) return false;
  for (let i: u32 = 0; i < segment.vectorFieldCount; i++) {
    if (segment.vectors(i).count / WINDOW >= segment.pageCount) return false;
  }
  segment.publishAll();
  return true;
}

/** Whether the saved forms that the host has copied over the live set and the lenders are valid. */
export function liveCheck(handle: u32): bool {
  const segment = changetype<Segment>(handle);
  const lenders = segment.lenders;
  if (!isSet(segment, segment.live) || lenders && !isSet(segment, lenders)) return false;
  for (let doc = lenders.after(0); doc != 0; doc = lenders.after(doc)) if (segment.live.has(doc)) return false;
  return true;
}

function isSet(segment: Segment, live: Live): bool {
  let count: u32 = 0;
  for (let at: u32 = 0; at < bitmapBytes(segment.limit); at += WINDOW_BYTES) count += windowCount(live.bits + at);
  for (let doc = segment.limit; doc & 7; doc++) if (hasBit(live.bits, doc)) return false;
  return live.limit == segment.limit && live.count == count && !live.has(0);
}

function isInPage(segment: Segment, page: u32, end: u64): bool {
  return page != 0 && page < segment.pageCount && end <= <u64>pageBytes(changetype<u32>(segment), page);
}

function isRecord(segment: Segment, reference: u32, bytes: u64): bool {
  return isInPage(segment, reference >> RECORD_PAGE_SHIFT, bytes + (reference & RECORD_PAGE_BYTES - 1));
}

function isBox(segment: Segment, reference: u32): bool {
  return isRecord(segment, reference, 4) && isRecord(segment, reference, <u64>boxLength(segment.at(reference)) + 4);
}

function isArray(segment: Segment, array: u32, count: u32, itemBytes: u32, pageShift: u32 = WINDOW_SHIFT): bool {
  for (let at: u32 = 0; at < count; at += 1 << pageShift) {
    if (!isInPage(segment, array++, min<u32>(count - at, 1 << pageShift) * itemBytes)) return false;
  }
  return true;
}

/** Validates all but the vectors of a segment that has just been opened, with a cache of so many bytes. */
export function segmentCheck(workspaceHandle: u32, handle: u32, cacheBytes: u32): bool {
  const workspace = changetype<Workspace>(workspaceHandle);
  const segment = changetype<Segment>(handle);
  const limit = segment.limit;
  const hasArrays = isArray(segment, segment.lengths, limit, 4) && isArray(segment, segment.norms, limit, 4) &&
    isArray(segment, segment.keys, limit, 4) && isArray(segment, segment.heads, segment.headCount, 4) &&
    isArray(segment, segment.filter, filterWords(segment), 8, FILTER_PAGE_SHIFT);
  if (!hasArrays || segment.headCount == 0 || !isBox(segment, segment.sketch)) return false;
  for (let i: u32 = 0; i < segment.columnCount; i++) if (!isColumn(segment, segment.column(i), cacheBytes)) return false;
  workspace.length = 0;
  for (let i: u32 = 0; i < segment.headCount; i++) {
    pagesTrim(cacheBytes);
    const head = segment.word(segment.heads, i);
    if (!isBox(segment, head) || boxLength(segment.at(head)) < 4) return false;
    if (!isGroup(workspace, segment, load<u32>(boxData(segment.at(head))))) return false;
  }
  for (let doc: u32 = 1; doc < limit; doc++) {
    pagesTrim(cacheBytes);
    if (!isBox(segment, segment.word(segment.keys, doc))) return false;
    if (documentFindSame(workspaceHandle, handle, doc, handle, 0) != doc) return false;
  }
  workspace.releaseScratch();
  return true;
}

function isColumn(segment: Segment, column: Column, cacheBytes: u32): bool {
  const limit = column.limit;
  if (limit == 0) return true;
  if (limit != segment.limit || !isArray(segment, column.cells, limit, 8)) return false;
  for (let doc: u32 = 0; doc < limit; doc++) {
    pagesTrim(cacheBytes);
    const cell = column.cell(segment, doc);
    if (isNumber(cell) ? isNaN(reinterpret<f64>(cell)) : cell != ABSENT && !isBox(segment, <u32>cell)) return false;
  }
  return isRecord(segment, column.zones, zoneBytes(limit));
}

/** The previous term is in the workspace's scratch area, and has its `length`. */
function isGroup(workspace: Workspace, segment: Segment, reference: u32): bool {
  if (!isBox(segment, reference)) return false;
  const group = segment.at(reference);
  reader.open(boxData(group), boxLength(group));
  do {
    const shared = reader.number(reader.at == boxData(group) ? 0 : workspace.length);
    const restBytes = reader.number();
    const listBytes = reader.number();
    const rest = reader.take(restBytes);
    if (!reader.check(shared + restBytes >= NAMESPACE_BYTES)) return false;
    if (bytesCompare(workspace.scratch + shared, workspace.length - shared, rest, restBytes) >= 0) return false;
    workspace.keep(rest, restBytes, shared);
    workspace.length = shared + restBytes;
    if (!isList(segment) || reader.at - rest - restBytes != listBytes) return false;
  } while (reader.at < boxEnd(group));
  return true;
}

function isList(segment: Segment): bool {
  const count = reader.number();
  const last = reader.number(segment.limit - 1);
  reader.number(u16.MAX_VALUE);
  reader.number(u16.MAX_VALUE);
  const skipBytes = (count >> BLOCK_SHIFT) * <u32>offsetof<Skip>();
  const skips = skipBytes == 0 ? 0 : reader.number();
  if (skipBytes != 0 && !isRecord(segment, skips, skipBytes)) return false;
  let doc: u32 = 0;
  for (let at: u32 = 0; at < skipBytes; at += offsetof<Skip>()) {
    const skip = changetype<Skip>(segment.at(skips) + at);
    if (!isRecord(segment, skip.block, skip.bytes)) return false;
    if (lastOfBlock(changetype<Block>(segment.at(skip.block)), skip.bytes, doc) != <u64>skip.last) return false;
    doc = skip.last;
  }
  const tailBytes = reader.number();
  const isInline = tailBytes <= INLINE_TAIL_BYTES_MAX;
  const tail = isInline ? reader.take(tailBytes) : reader.number();
  if (!reader.check(isInline || isRecord(segment, tail, tailBytes))) return false;
  return lastOfTail(isInline ? tail : segment.at(tail), tailBytes, count % BLOCK_POSTINGS, doc) == <u64>last;
}

/** Validates a sealed vector field, all of which it brings into the cache. */
export function vectorsCheck(handle: u32): bool {
  const field = changetype<Field>(handle);
  const segment = changetype<Segment>(field.pages);
  const isLinked = field.efConstruction != 0;
  if (!isArray(segment, field.nodes, field.count, field.nodeBytes, field.chunkBits)) return false;
  if (!isArray(segment, field.firsts, field.idCount, 4)) return false;
  let listedCount: u32 = 0;
  for (let doc: u32 = 0; doc < field.idCount; doc++) {
    for (let number = firstNode(field, doc); number != NO_NODE; number = load<u32>(nextSlot(field, number))) {
      if (number >= field.count || listedCount++ == field.count) return false;
      const node = nodeAt(field, number);
      if (node.item != doc || node.level > LEVEL_MAX) return false;
      if (node.level != 0 && !isRecord(segment, node.layers, node.level * layerBytes(field))) return false;
      for (let layer: u32 = 0; layer <= node.level; layer++) {
        if (load<u32>(linksOf(field, number, layer)) > linksRoom(field, layer)) return false;
      }
    }
  }
  return listedCount == field.count && (!isLinked || graphCheck(field) == 0);
}
