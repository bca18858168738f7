/** Vector sets in the fingerprints of DEBUG DIGEST: elements have no order, links do not count. */
import { pieceIsFull } from "../../../base/digest_piece";
import { writeU64 } from "../../../base/number";
import { digestClear, digestMix, digestXorDigest } from "../../../base/sha1";
import { entryRest } from "../../../paged/layout";
import { NO_NODE, nodeAt, plainBytes, vectorOf } from "../../../structures/hnsw/layout";
import { elementNameAdd } from "../../digest";
import { graphOf, setCount } from "../layout";
import { attributesAt, nameAt, setFind, shownLength } from "../vector_set";

const TEXT: u32 = <u32>memory.data(24, 16);
/** Digests of an element and of the whole set. */
const ELEMENT: u32 = 2;
const SET: u32 = 3;

function mixNumber(value: u32): void {
  digestMix(ELEMENT, TEXT, writeU64(TEXT, value));
}

/** Adds an entry's vector set to a digest. */
export function vectorSetDigest(digest: u32, entry: u32): void {
  const set = entryRest(entry);
  const count = setCount(set);
  const graph = graphOf(set);
  digestClear(SET);
  digestClear(ELEMENT);
  mixNumber(count);
  mixNumber(graph.dimension);
  digestXorDigest(SET, ELEMENT);
  for (let i: u32 = 0; i < count && !pieceIsFull(); i++) addNode(SET, set, i);
  digestXorDigest(digest, SET);
}

function addNode(digest: u32, set: u32, number: u32): void {
  const graph = graphOf(set);
  digestClear(ELEMENT);
  digestMix(ELEMENT, vectorOf(graph, nodeAt(graph, number)), plainBytes(graph));
  digestMix(ELEMENT, nameAt(set, number), shownLength);
  const attributes = attributesAt(set, number);
  if (shownLength != 0) digestMix(ELEMENT, attributes, shownLength);
  digestXorDigest(digest, ELEMENT);
}

export function vectorSetDigestElement(digest: u32, entry: u32, name: u32, length: u32): void {
  const number = setFind(entryRest(entry), name, length);
  if (number != NO_NODE) addNode(digest, entryRest(entry), number);
}

/** The cursor is the number of a node. */
export function vectorSetScanNames(entry: u32, cursor: f64, count: u32): f64 {
  const set = entryRest(entry);
  const end = min(<u32>cursor + count, setCount(set));
  for (let i = <u32>cursor; i < end; i++) elementNameAdd(nameAt(set, i), shownLength);
  return end == setCount(set) ? 0 : end;
}
