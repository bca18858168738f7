/** VSIM: searching what is nearest to the vector given; filters are the host's. */
import { valuePtr } from "../../../keyspace/entry";
import {
  replyArray,
  replyDeferred,
  replyDeferredArray,
  replyDeferredMap,
  replyDouble,
  replyProtocol,
} from "../../../resp/reply";
import {
  nodeAt,
  nodeElement,
  setCount,
  use,
} from "../../../structures/hnsw/layout";
import {
  askedAttributes,
  descend,
  foundAt,
  foundCount,
  foundDistance,
  searchAccept,
  searchAll,
  searchAsking,
  searchBegin,
  searchEnd,
  searchLayer,
  searchRun,
} from "../../../structures/hnsw/search";
import { queryGiven } from "../../../structures/hnsw/vector";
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
 * and the search looks from so many at most. False when out of memory.
 */
export function vectorSearchBegin(
  entry: u32,
  count: f64,
  ef: f64,
  filterEf: f64,
  exact: bool,
): bool {
  const set = valuePtr(entry);
  use(set);
  const asked = Math.max(count, ef == 0 ? <f64>EF : ef);
  const most = exact ? count : Math.ceil(asked * MORE);
  const kept = <u32>Math.min(most, <f64>setCount(set));
  if (!searchBegin(kept)) return false;
  queryGiven();
  if (exact) searchAll(filterEf != 0);
  else if (filterEf == 0) searchLayer(0, descend(0));
  else searchAsking(<u32>Math.min(filterEf, 0xffffffff), descend(0));
  return true;
}

/** Goes on: SEARCH_DONE, SEARCH_ASK, or SEARCH_OUT_OF_MEMORY. */
export function vectorSearchRun(): u32 {
  return searchRun();
}

/** The attributes that the host is asked about. */
export function vectorSearchTextPtr(): u32 {
  return askedAttributes() + 4;
}

export function vectorSearchTextLength(): u32 {
  return load<u32>(askedAttributes());
}

/** The node that the host was asked about meets the conditions. */
export function vectorSearchAccept(): void {
  searchAccept();
}

/** Replies the nearest `count` nodes found, as far as they are no farther than `epsilon`. */
export function vectorSearchReply(
  count: f64,
  epsilon: f64,
  withScores: bool,
  withAttributes: bool,
): void {
  const isMap = replyProtocol() == 3 && (withScores || withAttributes);
  const handle = replyDeferred();
  let replied: u32 = 0;
  for (; replied < foundCount && <f64>replied < count; replied++) {
    const distance = foundDistance(replied);
    if (distance / 2 > <f32>epsilon) break;
    const element = nodeElement(nodeAt(foundAt(replied)));
    replyName(element);
    if (isMap && withScores && withAttributes) replyArray(2);
    if (withScores) replyDouble(scoreOf(distance));
    if (withAttributes) replyAttributes(element);
  }
  if (isMap) replyDeferredMap(handle, replied);
  else {
    const items: u32 = 1 + (withScores ? 1 : 0) + (withAttributes ? 1 : 0);
    replyDeferredArray(handle, replied * items);
  }
}

/** Gives back what the search took. */
export function vectorSearchEnd(): void {
  searchEnd();
}
