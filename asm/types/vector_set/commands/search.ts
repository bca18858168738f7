/** VSIM: searching what is nearest to the vector given; filters are the host's. */
import { entryRest } from "../../../paged/layout";
import {
  replyArray,
  replyDeferred,
  replyDeferredArray,
  replyDeferredMap,
  replyDouble,
  replyProtocol,
} from "../../../resp/reply";
import { nearNode } from "../../../structures/hnsw/near";
import {
  descend,
  foundAt,
  foundDistance,
  Search,
  SEARCH_ASK,
  searchAccept,
  searchAll,
  searchAsking,
  searchBegin,
  searchEnd,
  searchLayer,
  searchRun,
} from "../../../structures/hnsw/search";
import { givenEncoded } from "../given";
import { graphOf } from "../layout";
import { attributesAt, shownLength } from "../vector_set";
import { replyAttributes, replyName, scoreOf } from "./reply";

/** Nodes that a search keeps, unless the command says so. */
const EF: u32 = 100;
/**
 * A search keeps more nodes than it is told to: so it finds at least what Redis does by
 * the same effort, and is still faster.
 */
const MORE: f64 = 1.25;

/**
 * Begins a search for `count` nodes at least, with an effort (`ef`, 0 for the usual
 * one), or among all nodes if `exact`. With `filterEf` the host is asked about nodes,
 * and the search looks from so many at most. Returns the search, which the other
 * functions take, or 0 when out of memory.
 */
export function vectorSearchBegin(
  entry: u32,
  count: f64,
  ef: f64,
  filterEf: f64,
  exact: bool,
): u32 {
  const graph = graphOf(entryRest(entry));
  const asked = Math.max(count, ef == 0 ? <f64>EF : ef);
  const most = exact ? count : Math.ceil(asked * MORE);
  const kept = <u32>Math.min(most, <f64>graph.count);
  const query = givenEncoded(graph);
  const search = searchBegin(graph, query.data, query.range, kept);
  if (!search) return 0;
  if (exact) searchAll(search, filterEf != 0);
  else if (filterEf == 0) searchLayer(search, 0, descend(search, 0));
  else searchAsking(search, <u32>Math.min(filterEf, 0xffffffff), descend(search, 0));
  return changetype<u32>(search);
}

/** The attributes of the element that a search asks about, as `attributesAt`. A set begins with its graph. */
export function vectorSearchTextPtr(search: u32): u32 {
  return attributesAt(changetype<u32>(changetype<Search>(search).graph), nearNode(changetype<Search>(search).asked));
}

/** Goes on: SEARCH_DONE, SEARCH_ASK, or SEARCH_OUT_OF_MEMORY. */
export function vectorSearchRun(search: u32): u32 {
  let state: u32;
  // An element without attributes meets no condition, so the host is not asked.
  do state = searchRun(changetype<Search>(search));
  while (state == SEARCH_ASK && vectorSearchTextLength(search) == 0);
  return state;
}

export function vectorSearchTextLength(search: u32): u32 {
  vectorSearchTextPtr(search);
  return shownLength;
}

/** The node that the host was asked about meets the conditions. */
export function vectorSearchAccept(search: u32): void {
  searchAccept(changetype<Search>(search));
}

/** Replies the nearest `count` nodes found, as far as they are no farther than `epsilon`. */
export function vectorSearchReply(
  ptr: u32,
  count: f64,
  epsilon: f64,
  withScores: bool,
  withAttributes: bool,
): void {
  const search = changetype<Search>(ptr);
  const set = changetype<u32>(search.graph);
  const isMap = replyProtocol() == 3 && (withScores || withAttributes);
  const handle = replyDeferred();
  let replied: u32 = 0;
  for (; replied < search.foundCount && <f64>replied < count; replied++) {
    const distance = foundDistance(search, replied);
    if (distance / 2 > <f32>epsilon) break;
    const number = foundAt(search, replied);
    replyName(set, number);
    if (isMap && withScores && withAttributes) replyArray(2);
    if (withScores) replyDouble(scoreOf(distance));
    if (withAttributes) replyAttributes(set, number);
  }
  if (isMap) replyDeferredMap(handle, replied);
  else {
    const items: u32 = 1 + (withScores ? 1 : 0) + (withAttributes ? 1 : 0);
    replyDeferredArray(handle, replied * items);
  }
}

/** Gives back what the search took. */
export function vectorSearchEnd(search: u32): void {
  searchEnd(changetype<Search>(search));
}
