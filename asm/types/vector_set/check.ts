/** Verifies what must hold of a vector set: for tests of the invariants build. */
import { bytesCompare } from "../../base/bytes";
import { pagedCheck } from "../../paged/check";
import { pagedTree, treeLength } from "../../paged/layout";
import { leafAfter, leafElement, nodeCount, treeCount, treeFirst } from "../../structures/btree";
import { graphCheck } from "../../structures/hnsw/check";
import { nodeAt } from "../../structures/hnsw/layout";
import { ELEMENT_ATTRIBUTES, graphOf, SET_ATTRIBUTES, SET_NAMES, SET_TEXT_BYTES, setCount } from "./layout";
import { elementName, elementNameLength } from "./names";
import { attributesAt, isPaged, nameAt, setFind, shownLength } from "./vector_set";

const CHECK_COUNT: u32 = 1;
const CHECK_NAMES: u32 = 2;
const CHECK_ATTRIBUTES: u32 = 3;

function checkNames(set: u32): u32 {
  const root = load<u32>(set, SET_NAMES);
  if (treeCount(root) != setCount(set)) return CHECK_COUNT;
  let before: u32 = 0;
  let attributes: u32 = 0;
  let textBytes: u64 = 0;
  for (let leaf = treeFirst(root); leaf != 0; leaf = leafAfter(leaf)) {
    for (let i: u32 = 0; i < nodeCount(leaf); i++) {
      const element = leafElement(leaf, i);
      const number = load<u32>(element);
      if (number >= setCount(set)) return CHECK_NAMES;
      if (nodeAt(graphOf(set), number).item != element) return CHECK_NAMES;
      if (before != 0) {
        const order = bytesCompare(
          elementName(before),
          elementNameLength(before),
          elementName(element),
          elementNameLength(element),
        );
        if (order >= 0) return CHECK_NAMES;
      }
      before = element;
      const block = load<u32>(element, ELEMENT_ATTRIBUTES);
      if (block != 0) attributes++;
      textBytes += elementNameLength(element) + (block == 0 ? 0 : load<u32>(block));
    }
  }
  if (textBytes != load<u64>(set, SET_TEXT_BYTES)) return CHECK_ATTRIBUTES;
  return attributes == load<u32>(set, SET_ATTRIBUTES) ? 0 : CHECK_ATTRIBUTES;
}

function checkPagedNames(set: u32): u32 {
  const pages = graphOf(set).pages;
  if (treeLength(pagedTree(pages, 0)) != setCount(set) + load<u32>(set, SET_ATTRIBUTES) || treeLength(pagedTree(pages, 1)) != setCount(set)) return CHECK_COUNT;
  let attributes: u32 = 0;
  for (let number: u32 = 0; number < setCount(set); number++) {
    if (setFind(set, nameAt(set, number), shownLength) != number) return CHECK_NAMES;
    attributesAt(set, number);
    if (shownLength != 0) attributes++;
  }
  return attributes == load<u32>(set, SET_ATTRIBUTES) ? pagedCheck(pages) : CHECK_ATTRIBUTES;
}

/** 0 if the set is sound, else the number of what is wrong. */
export function vectorSetCheck(set: u32): u32 {
  if (setCount(set) == 0) return CHECK_COUNT;
  const problem = graphCheck(graphOf(set));
  return problem != 0 ? problem : isPaged(set) ? checkPagedNames(set) : checkNames(set);
}
