/** Values of type list: what values of every type have to offer (types/table.ts). */
import { allocCopy } from "../../base/blocks";
import { free, usableSize } from "../../base/memory";
import { ENCODING_PAGED } from "../../keyspace/entry";
import { pagedCopy, pagedFreeSome, pagedUsage } from "../../paged/value";
import { lpBytes } from "../../structures/listpack";
import {
  LIST_BOOKMARK,
  LIST_BYTES,
  listHead,
  listNodes,
  NODE_BYTES,
  nodeBlock,
  nodeBytes,
  nodeCount,
  nodeData,
  nodeIsCompressed,
  nodeNext,
} from "./node";
import { ENCODING_QUICKLIST } from "./tag";

/** Nodes looked at to measure a list. */
const USAGE_SAMPLE_NODES: u32 = 256;

/** Bytes of all blocks of the value; of long lists, about. */
export function listUsage(encoding: u32, ptr: u32): f64 {
  if (encoding == ENCODING_PAGED) return pagedUsage(ptr);
  if (encoding != ENCODING_QUICKLIST) {
    return ptr != 0 ? <f64>usableSize(ptr) : 0;
  }
  let bytes: f64 = 0;
  let seen: u32 = 0;
  let node = listHead(ptr);
  while (node != 0 && seen < USAGE_SAMPLE_NODES) {
    bytes += <f64>(usableSize(node) + usableSize(nodeBlock(node)));
    seen++;
    node = nodeNext(node);
  }
  if (node != 0) bytes *= <f64>listNodes(ptr) / <f64>seen;
  return bytes + <f64>usableSize(ptr);
}

/** A copy of a node and its data; 0 when out of memory. */
function copyNode(node: u32): u32 {
  const copy = allocCopy(node, NODE_BYTES);
  if (copy == 0) return 0;
  const isCompressed = nodeIsCompressed(node);
  const bytes = isCompressed ? load<u32>(node, 16) : nodeBytes(node);
  const data = allocCopy(nodeData(node), bytes);
  if (data == 0) {
    free(copy);
    return 0;
  }
  store<u32>(copy, data, 8);
  store<u32>(copy, 0, 24);
  return copy;
}

/** A deep copy; 0 when out of memory. */
export function listCopy(encoding: u32, ptr: u32): u32 {
  if (encoding == ENCODING_PAGED) return pagedCopy(ptr);
  if (encoding != ENCODING_QUICKLIST) return allocCopy(ptr, lpBytes(ptr));
  const list = allocCopy(ptr, LIST_BYTES);
  if (list == 0) return 0;
  store<u32>(list, 0);
  store<u32>(list, 0, LIST_BOOKMARK);
  let last: u32 = 0;
  for (let node = listHead(ptr); node != 0; node = nodeNext(node)) {
    const copy = copyNode(node);
    if (copy == 0) {
      while (listFreeSome(encoding, list, 1024));
      return 0;
    }
    store<u32>(copy, last);
    store<u32>(copy, 0, 4);
    store<u32>(last != 0 ? last + 4 : list, copy);
    last = copy;
  }
  store<u32>(list, last, 4);
  return list;
}

/** Frees about `limit` elements; true while more remain. */
export function listFreeSome(encoding: u32, ptr: u32, limit: u32): bool {
  if (encoding == ENCODING_PAGED) return pagedFreeSome(ptr, limit);
  if (encoding == ENCODING_QUICKLIST) {
    let freed: u32 = 0;
    let node = listHead(ptr);
    while (node != 0 && freed < limit) {
      const next = nodeNext(node);
      freed += nodeCount(node);
      free(nodeBlock(node));
      free(node);
      node = next;
    }
    store<u32>(ptr, node);
    if (node != 0) return true;
  }
  free(ptr);
  return false;
}
