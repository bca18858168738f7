/**
 * Elements put at an end of a node, and taken from there, without moving the
 * others. At the head, the free bytes of the node's block are kept before its
 * listpack, whose header moves instead: in a listpack as Redis has it, each LPUSH
 * and LPOP moves the whole node, 4 KiB on average.
 *
 * Only nodes with a block of their own are changed like this, not a list that is
 * kept as one listpack, and not while an undo log is open.
 */
import { allocCopy } from "../../base/blocks";
import { alloc, blockBytes, free, usableSize } from "../../base/memory";
import {
  elementBytes,
  LP_END,
  LP_HEADER_BYTES,
  lpLast,
  lpPrepare,
  lpPut,
  lpPutHeader,
} from "../../structures/listpack";
import {
  nodeBlock,
  nodeBytes,
  nodeCount,
  nodeData,
  nodeLead,
  nodePut,
} from "./node";

/** Moves the data to the end of a block that has `bytes` more; false when out of memory. */
function makeLead(node: u32, bytes: u32): bool {
  const old = nodeBlock(node);
  const length = nodeBytes(node);
  let block = old;
  let size = usableSize(old);
  if (size < length + bytes) {
    block = alloc(length + bytes);
    if (block == 0) return false;
    size = usableSize(block);
  }
  const data = block + size - length;
  memory.copy(data, nodeData(node), length);
  if (block != old) free(old);
  setData(node, data, data - block);
  return true;
}

// @ts-ignore: decorator
@inline
function setData(node: u32, data: u32, lead: u32): void {
  store<u32>(node, data, 8);
  store<u32>(node, lead, 24);
}

/**
 * Puts an element in front of the others of an uncompressed node that has room
 * for it; false when out of memory.
 */
export function nodePushFirst(node: u32, ptr: u32, length: u32): bool {
  const bytes = lpPrepare(ptr, length);
  if (nodeLead(node) < bytes && !makeLead(node, bytes)) return false;
  const data = nodeData(node) - bytes;
  const count = nodeCount(node) + 1;
  const after = nodeBytes(node) + bytes;
  lpPut(data + LP_HEADER_BYTES);
  lpPutHeader(data, after, count);
  store<u32>(node, nodeLead(node) - bytes, 24);
  nodePut(node, data, after, count);
  return true;
}

/** Deletes the first element of an uncompressed node that has more. */
export function nodeDropFirst(node: u32): void {
  const bytes = elementBytes(nodeData(node) + LP_HEADER_BYTES);
  const data = nodeData(node) + bytes;
  const count = nodeCount(node) - 1;
  const after = nodeBytes(node) - bytes;
  lpPutHeader(data, after, count);
  store<u32>(node, nodeLead(node) + bytes, 24);
  nodePut(node, data, after, count);
  if (nodeLead(node) > after) shrink(node);
}

/** Most of the block is free: a smaller one is a wish. */
function shrink(node: u32): void {
  const length = nodeBytes(node);
  if (usableSize(nodeBlock(node)) == blockBytes(length)) return;
  const block = allocCopy(nodeData(node), length);
  if (block == 0) return;
  free(nodeBlock(node));
  setData(node, block, 0);
}

/**
 * Puts an element behind the others of an uncompressed node that may hold it;
 * false when its block has no room for it, nothing changed.
 */
export function nodePushLast(node: u32, ptr: u32, length: u32): bool {
  const bytes = lpPrepare(ptr, length);
  const data = nodeData(node);
  const before = nodeBytes(node);
  const after = before + bytes;
  if (nodeLead(node) + after > usableSize(nodeBlock(node))) return false;
  const count = nodeCount(node) + 1;
  lpPut(data + before - 1);
  store<u8>(data + after - 1, LP_END);
  lpPutHeader(data, after, count);
  nodePut(node, data, after, count);
  return true;
}

/** Deletes the last element of an uncompressed node that has more. */
export function nodeDropLast(node: u32): void {
  const data = nodeData(node);
  const last = lpLast(data);
  const count = nodeCount(node) - 1;
  const after = last + 1 - data;
  store<u8>(last, LP_END);
  lpPutHeader(data, after, count);
  nodePut(node, data, after, count);
  if (usableSize(nodeBlock(node)) > after << 1) shrink(node);
}
