/** Vector sets in the fingerprints of DEBUG DIGEST: elements have no order, links do not count. */
import { writeU64 } from "../../../base/number";
import { digestClear, digestMix, digestXorDigest } from "../../../base/sha1";
import { entryRest } from "../../../paged/layout";
import { nodeAt, plainBytes, vectorOf } from "../../../structures/hnsw/layout";
import { graphOf, setCount } from "../layout";
import { attributesAt, nameAt, shownLength } from "../vector_set";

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
  for (let i: u32 = 0; i < count; i++) {
    digestClear(ELEMENT);
    digestMix(ELEMENT, vectorOf(graph, nodeAt(graph, i)), plainBytes(graph));
    digestMix(ELEMENT, nameAt(set, i), shownLength);
    const attributes = attributesAt(set, i);
    if (shownLength != 0) digestMix(ELEMENT, attributes, shownLength);
    digestXorDigest(SET, ELEMENT);
  }
  digestXorDigest(digest, SET);
}
