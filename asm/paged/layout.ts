/**
 * The head of a paged value: a large value whose elements are records in B+ trees of
 * pages (docs/internals/decisions/0061-paged-values.md). An entry with ENCODING_PAGED
 * points to it. The store has the first STORED_BYTES (docs/internals/formats/pages.md).
 *
 *   head, 136 bytes                      tree, 24 bytes
 *   +0   u64 ID of the value             +0  u64 root page; 0 if the tree is empty
 *   +8   u64 next page number            +8  u64 bytes of the records, about
 *   +16  two trees                       +16 u32 records
 *   +64  40 bytes for the type           +20 u8  height
 *   +104 u32 the type's `rest`           +21 u8  TREE_* flags
 *   +108 u32 reader                      +22 u8  log2 of a leaf's bytes
 *   +112 u32 first of its frames         +23 u8  log2 of an inner page's bytes
 *   +116 u32 tag of its type
 *   +120 u32 1 if freeing it does not delete the value
 *   +124 u32 its frozen view, or 0
 *   +128 u32 its deltas since the last pass of keyspace/consolidation.ts, +132 u32 the rank of that
 *
 * In a frozen view (frozen.ts), +108 is the head of the live value, and +120 is 1 once
 * that has been freed.
 */
import { ENCODING_PAGED, entryIsPaged, TAG_COUNT, tagIndex, valuePtr } from "../keyspace/entry";

export const HEAD_BYTES: u32 = 136;
export const STORED_BYTES: u32 = 104;
export const HEAD_NEXT_PAGE: u32 = 8;
export const HEAD_REST: u32 = 104;
export const HEAD_READER: u32 = 108;
export const HEAD_FRAMES: u32 = 112;
export const HEAD_TAG: u32 = 116;
export const HEAD_IS_UNLOADED: u32 = 120;
export const HEAD_FROZEN: u32 = 124;
export const HEAD_DELTAS: u32 = 128;
export const HEAD_CONSOLIDATED: u32 = 132;

const HEAD_TREES: u32 = 16;
const HEAD_OWN: u32 = 64;
const TREE_BYTES: u32 = 24;

export const TREE_SIZE: u32 = 8;
export const TREE_COUNT: u32 = 16;
export const TREE_HEIGHT: u32 = 20;
export const TREE_FLAGS: u32 = 21;
export const TREE_LEAF_SHIFT: u32 = 22;
export const TREE_INNER_SHIFT: u32 = 23;

/** Inner pages count the records below them, so that records have ranks. */
export const TREE_COUNTED: u32 = 1;
/** The tree is the second of its head. */
export const TREE_SECOND: u32 = 2;
/** The tree is a third one, in the first of the type's own bytes (`useThirdTree`). */
export const TREE_THIRD: u32 = 32;
/** Keys begin with a number of 32 or 64 bits. Without either, records have no keys. */
export const TREE_KEY_32: u32 = 4;
export const TREE_KEY_64: u32 = 8;
/** Neighbors may have the same key. They are found by rank, and added with `cursorToGapAfter`. */
export const TREE_REPEATS: u32 = 16;
/** Leaves may have deltas (chain.ts). The tree must be counted, and its keys unique. */
export const TREE_CHAINED: u32 = 64;

/** The page numbers that are set aside for a leaf and its deltas. */
export const CHAIN_PAGES: u64 = 16;
export const HEIGHT_MAX: u32 = 48;
export const RECORDS_MAX: u32 = 0x7fffffff;

// @ts-ignore: decorator
@inline
export function pagedId(paged: u32): u64 {
  return load<u64>(paged);
}

/** By tag, 1 if the values of the type have a third tree. */
const thirdTrees: u32 = <u32>memory.data(TAG_COUNT);

export function useThirdTree(tag: u32): void {
  store<u8>(thirdTrees + tagIndex(tag), 1);
}

/** The trees that the values of a type have. */
export function treesOf(tag: u32): u32 {
  return 2 + <u32>load<u8>(thirdTrees + tagIndex(tag));
}

/** Bytes of a value's records, in memory or not, about. */
export function recordBytes(paged: u32): f64 {
  let bytes: u64 = 0;
  for (let i: u32 = 0; i < treesOf(load<u32>(paged, HEAD_TAG)); i++) bytes += load<u64>(pagedTree(paged, i), TREE_SIZE);
  return <f64>bytes;
}

/** A tree of a value, counted from 0. */
// @ts-ignore: decorator
@inline
export function pagedTree(paged: u32, index: u32): u32 {
  return paged + HEAD_TREES + index * TREE_BYTES;
}

/**
 * The address of 40 bytes that are the type's own, and 0 at first. They are stored and
 * copied with the head, and are changed through the undo log's functions.
 */
// @ts-ignore: decorator
@inline
export function pagedOwn(paged: u32): u32 {
  return paged + HEAD_OWN;
}

/** The `rest` of a paged value, or a whole value itself, for a type that has one layout for both. */
// @ts-ignore: decorator
@inline
export function restOf(encoding: u32, value: u32): u32 {
  return encoding == ENCODING_PAGED ? pagedRest(value) : value;
}

/** `restOf` the value of an entry. */
// @ts-ignore: decorator
@inline
export function entryRest(entry: u32): u32 {
  return entryIsPaged(entry) ? pagedRest(valuePtr(entry)) : valuePtr(entry);
}

/** A pointer to what the type keeps in memory beside the pages, or 0 (operations.ts). */
// @ts-ignore: decorator
@inline
export function pagedRest(paged: u32): u32 {
  return load<u32>(paged, HEAD_REST);
}

// @ts-ignore: decorator
@inline
export function treeFlags(tree: u32): u32 {
  return <u32>load<u8>(tree, TREE_FLAGS);
}

// @ts-ignore: decorator
@inline
export function treeIndex(tree: u32): u32 {
  return <u32>((treeFlags(tree) & TREE_SECOND) != 0) | <u32>((treeFlags(tree) & TREE_THIRD) != 0) << 1;
}

/** The head that a tree is part of. */
// @ts-ignore: decorator
@inline
export function treeValue(tree: u32): u32 {
  return tree - HEAD_TREES - treeIndex(tree) * TREE_BYTES;
}

// @ts-ignore: decorator
@inline
export function treeRoot(tree: u32): u64 {
  return load<u64>(tree);
}

/** The number of records. */
// @ts-ignore: decorator
@inline
export function treeLength(tree: u32): u32 {
  return load<u32>(tree, TREE_COUNT);
}

// @ts-ignore: decorator
@inline
export function treeHeight(tree: u32): u32 {
  return <u32>load<u8>(tree, TREE_HEIGHT);
}

// @ts-ignore: decorator
@inline
export function treeIsCounted(tree: u32): bool {
  return (treeFlags(tree) & TREE_COUNTED) != 0;
}

// @ts-ignore: decorator
@inline
export function treeIsChained(tree: u32): bool {
  return (treeFlags(tree) & TREE_CHAINED) != 0;
}

/** The number of the leaf whose chain has a page. */
// @ts-ignore: decorator
@inline
export function chainStart(number: u64): u64 {
  return number & ~(CHAIN_PAGES - 1);
}

/** Bytes of the number that keys begin with: 0, 4 or 8. */
// @ts-ignore: decorator
@inline
export function treeKeyBytes(tree: u32): u32 {
  return treeFlags(tree) & (TREE_KEY_32 | TREE_KEY_64);
}

/** The size from which a page of a level is split. */
// @ts-ignore: decorator
@inline
export function treePageBytes(tree: u32, level: u32): u32 {
  return 1 << <u32>load<u8>(tree + <u32>(level != 0), TREE_LEAF_SHIFT);
}
