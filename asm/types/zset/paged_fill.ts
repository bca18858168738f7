/** Filling paged sorted sets that nobody sees yet. The undo log is suspended. */
import { ENCODING_LISTPACK } from "../../keyspace/entry";
import { BulkLoad } from "../../paged/bulk_load";
import {
  CURSOR_BYTES,
  cursorName,
  cursorNameLength,
  cursorNext,
  cursorValue,
  pathPage,
  treeEdge,
  treeSeek,
} from "../../paged/cursor";
import { addInHashOrder } from "../../paged/hash_order";
import { treeInsert } from "../../paged/insert";
import { pagedTree, TREE_KEY_64, TREE_SIZE, treeLength, treePageBytes } from "../../paged/layout";
import { pagesInTier } from "../../paged/tier_swap";
import { nameHash, pagedFreeSome, pagedNew, pagingIsEager, treeInit } from "../../paged/value";
import { elementScore, leafAfter, leafElement, nodeCount, treeFirst } from "../../structures/btree";
import { elementMember, elementMemberLength, largeDict, largeRoot } from "./large";
import { BY_MEMBER, BY_SCORE, numberOf, pagedAddTo, scoreUnder } from "./paged";
import { TYPE_ZSET } from "./tag";
import { walkFrom, walkLength, walkNext, walkPtr, walkScore } from "./walk";

/** A tree of more bytes is not derived by random insertions alone. */
const DIRECT_BYTES_MAX: f64 = 4 * 1024 * 1024;
/**
 * The leaves of a sample become the buckets. Its bytes are this times the square root of
 * the tree's, so that the last pages of all buckets take about as much memory as one bucket.
 * Leaves that are larger than those pages need a sample that is larger in proportion.
 */
const SAMPLE_FACTOR: f64 = 12;
const BUCKET_PAGE_SHIFT: u32 = 11;

const source: u32 = <u32>memory.data(CURSOR_BYTES, 8);
const target: u32 = <u32>memory.data(CURSOR_BYTES, 8);

function memberHash(element: u32, _large: u32): u64 {
  return nameHash(elementMember(element), elementMemberLength(element));
}

function addByMember(paged: u32, element: u32, _large: u32): bool {
  return pagedAddTo(paged, BY_MEMBER, elementMember(element), elementMemberLength(element), elementScore(element));
}

/** Adds a large set to one tree, without the shared walk; false if the tree has one of the keys. */
export function pagedAddLarge(paged: u32, index: u32, large: u32, progress: BulkLoad): bool {
  if (pagesInTier && index == BY_MEMBER) {
    return addInHashOrder(paged, largeDict(large), large, memberHash, addByMember, progress);
  }
  let leaf = progress.place == 0 ? treeFirst(largeRoot(large)) : <u32>progress.place;
  for (; leaf != 0 && !progress.pausesAt(paged, leaf); leaf = leafAfter(leaf)) {
    for (let i: u32 = 0; i < nodeCount(leaf); i++) {
      const element = leafElement(leaf, i);
      const length = elementMemberLength(element);
      if (!pagedAddTo(paged, index, elementMember(element), length, elementScore(element))) return false;
    }
  }
  return true;
}

/** Adds the elements of a set that is not paged; false if a member is there already. */
export function pagedBulkLoad(paged: u32, encoding: u32, value: u32, progress: BulkLoad): bool {
  if (encoding != ENCODING_LISTPACK) {
    if (progress.part == 0) {
      if (!pagedAddLarge(paged, BY_MEMBER, value, progress)) return false;
      if (progress.isPaused) return true;
      progress.nextPart();
    }
    return pagedAddLarge(paged, BY_SCORE, value, progress);
  }
  walkFrom(encoding, value, 0, false);
  while (walkNext()) {
    if (!pagedAddTo(paged, BY_MEMBER, walkPtr, walkLength, walkScore)) return false;
    pagedAddTo(paged, BY_SCORE, walkPtr, walkLength, walkScore);
  }
  return true;
}

function bytesOf(tree: u32): f64 {
  return <f64>load<u64>(tree, TREE_SIZE);
}

/**
 * Adds the records from `source` on to the tree with an index by a distribution sort. A
 * record's bucket is the leaf that it belongs in. The buckets are ranges of a temporary
 * tree, keyed by the leaf's number and a counter, so each is written only at its end.
 */
function distribute(paged: u32, index: u32): bool {
  const temporary = pagedNew(TYPE_ZSET);
  const buckets = pagedTree(temporary, 0);
  treeInit(buckets, TREE_KEY_64, BUCKET_PAGE_SHIFT, BUCKET_PAGE_SHIFT);
  do {
    const ptr = cursorName(source);
    const length = cursorNameLength(source);
    const score = scoreUnder(source, index ^ 1);
    treeSeek(target, pagedTree(paged, index), numberOf(index, ptr, length, score), ptr, length);
    const number = pathPage(target, 0) << 32 | <u64>treeLength(buckets);
    treeSeek(target, buckets, number, ptr, length);
    store<f64>(treeInsert(target, number, ptr, length, 8), score);
  } while (cursorNext(source));
  let isUnique = true;
  for (let more = treeEdge(source, buckets, false); more && isUnique; more = cursorNext(source)) {
    isUnique = pagedAddTo(paged, index, cursorName(source), cursorNameLength(source), load<f64>(cursorValue(source)));
  }
  pagedFreeSome(temporary, u32.MAX_VALUE);
  return isUnique;
}

/**
 * Fills the empty tree with an index from the other one; false if a member occurs twice.
 * The order of either tree is random in the other, so its first records are a fair sample.
 */
export function pagedDerive(paged: u32, index: u32): bool {
  const from = pagedTree(paged, index ^ 1);
  const isSorted = bytesOf(from) > DIRECT_BYTES_MAX || pagingIsEager();
  const scale = <f64>max<u32>(treePageBytes(pagedTree(paged, index), 0) >> BUCKET_PAGE_SHIFT, 1);
  const directBytes = isSorted ? SAMPLE_FACTOR * scale * sqrt<f64>(bytesOf(from)) : Infinity;
  for (let more = treeEdge(source, from, false); more; more = cursorNext(source)) {
    if (bytesOf(pagedTree(paged, index)) > directBytes) return distribute(paged, index);
    const score = scoreUnder(source, index ^ 1);
    if (!pagedAddTo(paged, index, cursorName(source), cursorNameLength(source), score)) return false;
  }
  return true;
}
