/**
 * Searching a layer: from the nearest nodes known to those they are linked to, as
 * long as that leads nearer. At most `foundMax` nodes are kept; those not looked
 * from yet are in another heap, the nearest first, as complements.
 *
 * With a filter only nodes that the host accepts are kept; it is asked in the midst
 * of the search, which goes on from there.
 */
import { alloc, free, usableSize } from "../../base/memory";
import {
  current,
  ELEMENT_ATTRIBUTES,
  isMarked,
  linkAt,
  linksOf,
  markNode,
  marksClear,
  nodeAt,
  nodeElement,
  nodeLevel,
  NO_NODE,
  setCount,
  SET_ENTRY,
} from "./layout";
import {
  heapPush,
  heapReplace,
  heapSort,
  nearDistance,
  nearNode,
  nearOf,
} from "./near";
import { distanceTo } from "./vector";

/** States of a search: over, waiting for an answer, out of memory. */
export const SEARCH_DONE: u32 = 0;
export const SEARCH_ASK: u32 = 1;
export const SEARCH_OUT_OF_MEMORY: u32 = 2;

/** Nodes found: a heap while the search goes on, sorted then. */
export let found: u32 = 0;
export let foundCount: u32 = 0;
let foundMax: u32 = 0;

/** Complements of nodes to look from. */
let open: u32 = 0;
let openCount: u32 = 0;
let openRoom: u32 = 0;

let layer: u32 = 0;
/** Where the search begins, until it has. */
let first: u32 = NO_NODE;
/** Whether the host is asked, and from how many nodes more it may look then. */
let asks: bool = false;
let effort: u32 = 0;

/** Links that are being followed, and the next of them; or the next node of a scan. */
let links: u32 = 0;
let next: u32 = 0;
let scans: bool = false;
/** The node that the host is asked about. */
let asked: u64 = 0;

/** Nodes looked at more than once a slice would be in vain: they are few. */
const OPEN_MIN: u32 = 256;

/** Room for `max` nodes; false when out of memory. `searchEnd` must follow a true. */
export function searchBegin(max: u32): bool {
  found = alloc(max << 3);
  open = alloc(OPEN_MIN << 3);
  if (found == 0 || open == 0) {
    searchEnd();
    return false;
  }
  foundMax = max;
  foundCount = 0;
  openRoom = usableSize(open) >> 3;
  asks = false;
  scans = false;
  return true;
}

export function searchEnd(): void {
  free(found);
  free(open);
  found = 0;
  open = 0;
}

/** Room for so many numbers, until the next search: where nodes to look from were. */
export function searchScratch(bytes: u32): u32 {
  openCount = 0;
  return openReserve(bytes + 7 >> 3) ? open : 0;
}

function openReserve(more: u32): bool {
  const need = openCount + more;
  if (need <= openRoom) return true;
  const larger = alloc(max<u32>(need, openRoom * 2) << 3);
  if (larger == 0) return false;
  memory.copy(larger, open, openCount << 3);
  free(open);
  open = larger;
  openRoom = usableSize(larger) >> 3;
  return true;
}

// @ts-ignore: decorator
@inline
function isFull(): bool {
  return foundCount == foundMax;
}

// @ts-ignore: decorator
@inline
function keep(near: u64): void {
  if (isFull()) heapReplace(found, foundCount, near);
  else heapPush(found, foundCount++, near);
}

/** Whether a node may be kept as far as its distance goes. */
// @ts-ignore: decorator
@inline
function isWorthKeeping(near: u64): bool {
  return !isFull() || near < load<u64>(found);
}

function attributesOf(number: u32): u32 {
  return load<u32>(nodeElement(nodeAt(number)), ELEMENT_ATTRIBUTES);
}

/** Whether the host must be asked; those without attributes meet no condition. */
function mustAsk(near: u64): bool {
  if (attributesOf(nearNode(near)) == 0) return false;
  asked = near;
  return true;
}

/** The attributes that the host is asked about: u32 length, bytes. */
export function askedAttributes(): u32 {
  return attributesOf(nearNode(asked));
}

/** The host accepts the node it was asked about. */
export function searchAccept(): void {
  if (isWorthKeeping(asked)) keep(asked);
}

/** From the entry down to a layer: the nearest node that can be reached by single steps. */
export function descend(to: u32): u32 {
  let here = load<u32>(current, SET_ENTRY);
  let distance = distanceTo(here);
  for (let at = nodeLevel(nodeAt(here)); at > to; at--) {
    for (let from = NO_NODE; from != here;) {
      from = here;
      const steps = linksOf(nodeAt(from), at);
      const count = load<u32>(steps);
      for (let i: u32 = 0; i < count; i++) {
        const number = linkAt(steps, i);
        const other = distanceTo(number);
        if (other < distance) {
          distance = other;
          here = number;
        }
      }
    }
  }
  return here;
}

/** The next `searchRun` searches a layer from a node on. */
export function searchLayer(inLayer: u32, from: u32): void {
  layer = inLayer;
  first = from;
  links = 0;
  openCount = 0;
  foundCount = 0;
  marksClear();
}

/** The next `searchRun` asks the host, and looks from at most so many nodes. */
export function searchAsking(effortMax: u32, from: u32): void {
  searchLayer(0, from);
  asks = true;
  effort = effortMax;
}

/** The next `searchRun` looks at all nodes. */
export function searchAll(isFiltered: bool): void {
  scans = true;
  asks = isFiltered;
  next = 0;
}

/** Comes to a node; true if the host is to be asked about it. */
function meet(number: u32): bool {
  markNode(number);
  const near = nearOf(distanceTo(number), number);
  const isNear = isWorthKeeping(near);
  if (isNear || asks && openCount < foundMax) heapPush(open, openCount++, ~near);
  if (!isNear) return false;
  if (asks) return mustAsk(near);
  keep(near);
  return false;
}

/** Goes on until the search is over or the host is to be asked. */
export function searchRun(): u32 {
  if (scans) return scan();
  if (first != NO_NODE) {
    const from = first;
    first = NO_NODE;
    if (meet(from)) return SEARCH_ASK;
  }
  for (;;) {
    if (links != 0 && follow()) return SEARCH_ASK;
    links = 0;
    if (openCount == 0) break;
    const nearest = ~load<u64>(open);
    if (isFull() && nearest > load<u64>(found)) break;
    if (asks && effort-- == 0) break;
    openCount--;
    if (openCount != 0) {
      heapReplace(open, openCount, load<u64>(open + (openCount << 3)));
    }
    links = linksOf(nodeAt(nearNode(nearest)), layer);
    next = 0;
    if (!openReserve(load<u32>(links))) return SEARCH_OUT_OF_MEMORY;
  }
  heapSort(found, foundCount);
  return SEARCH_DONE;
}

/** Follows the links; true if the host is to be asked. */
function follow(): bool {
  const count = load<u32>(links);
  while (next < count) {
    const number = linkAt(links, next++);
    if (!isMarked(number) && meet(number)) return true;
  }
  return false;
}

function scan(): u32 {
  const count = setCount(current);
  while (next < count) {
    const number = next++;
    const near = nearOf(distanceTo(number), number);
    if (!isWorthKeeping(near)) continue;
    if (!asks) keep(near);
    else if (mustAsk(near)) return SEARCH_ASK;
  }
  heapSort(found, foundCount);
  return SEARCH_DONE;
}

/** A node found, the nearest first, and its distance. */
export function foundAt(index: u32): u32 {
  return nearNode(load<u64>(found + (index << 3)));
}

export function foundDistance(index: u32): f32 {
  return nearDistance(load<u64>(found + (index << 3)));
}
