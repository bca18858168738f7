/** Elements of a vector set by name: in a B+ tree. */
import {
  ELEMENT_ATTRIBUTES,
  ELEMENT_NAME,
} from "./layout";
import {
  memberHeaderBytes,
  memberKey,
  memberKeyLength,
  memberWrite,
} from "../../structures/dict/element";
import { undoAlloc } from "../../keyspace/undo";
import { bytesEqual } from "../../base/bytes";
import {
  BY_MEMBER,
  treeBefore,
  treeInsert,
  treeNeighbour,
  treeRemoveFound,
  treeSelect,
} from "../../structures/btree";

// @ts-ignore: decorator
@inline
export function elementName(element: u32): u32 {
  return memberKey(element + ELEMENT_NAME);
}

// @ts-ignore: decorator
@inline
export function elementNameLength(element: u32): u32 {
  return memberKeyLength(element + ELEMENT_NAME);
}

/** An element without attributes, in no tree; 0 when out of memory. */
export function elementNew(ptr: u32, length: u32, number: u32): u32 {
  const element = undoAlloc(ELEMENT_NAME + memberHeaderBytes(length) + length);
  if (element == 0) return 0;
  store<u32>(element, number);
  store<u32>(element, 0, ELEMENT_ATTRIBUTES);
  memberWrite(element + ELEMENT_NAME, ptr, length);
  return element;
}

/** How many names stand before one; with the name itself if `included`. */
export function namesBefore(
  root: u32,
  ptr: u32,
  length: u32,
  included: bool,
): u32 {
  return treeBefore(root, BY_MEMBER, 0, ptr, length, included);
}

/** The element of a name; 0 if there is none. */
export function nameFind(root: u32, ptr: u32, length: u32): u32 {
  namesBefore(root, ptr, length, true);
  const element = treeNeighbour(false);
  if (element == 0 || elementNameLength(element) != length) return 0;
  return bytesEqual(elementName(element), ptr, length) ? element : 0;
}

/** As `treeInsert`. */
export function nameAdd(rootAddress: u32, element: u32): bool {
  return treeInsert(rootAddress, element, BY_MEMBER);
}

/** As `treeRemoveFound`, of an element that is there. */
export function nameRemove(rootAddress: u32, element: u32): bool {
  const root = load<u32>(rootAddress);
  const count = namesBefore(
    root,
    elementName(element),
    elementNameLength(element),
    true,
  );
  treeSelect(root, count - 1);
  return treeRemoveFound(rootAddress);
}
