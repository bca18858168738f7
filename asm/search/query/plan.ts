/**
 * A query and the tree of its nodes, which the host builds from the leaves up.
 *
 *   node: | Node or a subclass | of a term: its Cursor, then its text | of a set: its ids |
 *
 * The query owns its nodes. It evaluates one segment at a time, to which the nodes refer only
 * through the cursors and bitmaps that `bindNodes` renews. A document's *id* is its number plus
 * the `firstId` that the host has given its segment for this query.
 */
import { free } from "../../base/memory";
import { allocZeroed, grown, wordAt } from "../arrays";
import { PLAN_AND, PLAN_EXPANSION, PLAN_OR } from "../constants";
import { Cursor, CURSOR_BYTES } from "../cursor";
import { addEffort } from "../effort";
import { Live } from "../live";
import { version } from "../pages";
import { Segment } from "../segment";
import { findTerm } from "../terms";
import { bitmapBytes, hasBit, setBit, WINDOW, WINDOW_BYTES } from "../window";
import { Workspace } from "../workspace";
import { latitudeBound } from "./geo";
import { TopK } from "./top_k";

/** The kinds of leaves, which continue those in `constants.ts`. */
export const PLAN_TERM: u32 = 6;
export const PLAN_RANGE: u32 = 7;
export const PLAN_CIRCLE: u32 = 8;
export const PLAN_SET: u32 = 9;

/** Documents are evaluated in spans in which all nodes together expect this many matches. */
const SPAN_MATCHES: u64 = 1 << 18;
const SPAN_MIN: u64 = 16;
/** Looking a candidate up takes as long as marking this many postings. */
const PROBE_POSTINGS: u32 = 16;

@unmanaged
export class Node {
  /** Multiplies the score. That of a leaf includes the inverse document frequency. */
  weight: f64;
  /** An upper bound of the node's share of the scores in the current window. */
  bound: f64;
  /** The product of the weights from the root down to here, if `strategy.ts` has visited the node. */
  factor: f64;
  kind: u32;
  /** The matches in the current window. They are undefined unless `hasMatches`. */
  bits: u32;
  hasMatches: bool;
  isInOrder: bool;
  /** The most other words between the children's; negative for any number. */
  slop: i32;
  /** The expected number of matches. */
  estimate: u32;
  childCount: u32;
  /** The children in the order of the query, and for an intersection by `estimate`. */
  firstChild: Node;
  lastChild: Node;
  nextSibling: Node;
  rarestChild: Node;
  nextRarest: Node;
  nextInQuery: Node;
  /** The term that a child of the query's `intersection` amounts to. */
  onlyTerm: TermNode;

  /** Whether the document at this offset in the window matches. */
  @inline has(offset: u32): bool {
    return this.hasMatches && hasBit(this.bits, offset);
  }
}

@unmanaged
export class TermNode extends Node {
  fieldMask: u32;
  textLength: u32;
  /** The term has no posting between the current candidates and this number. */
  nextDoc: u32;
  /** Up to this many candidates in a window are looked up one by one. */
  probesMax: u32;
  /** The term that tells the fields of positions (`proximity.ts`), or null if they do not matter. It has no parent. */
  fieldStarts: TermNode;

  @inline get cursor(): Cursor {
    return changetype<Cursor>(changetype<u32>(this) + offsetof<TermNode>());
  }

  @inline get text(): u32 {
    return changetype<u32>(this.cursor) + CURSOR_BYTES;
  }

  /** Whether a loaded posting is in one of the node's fields. */
  @inline isInFields(posting: u32): bool {
    return this.fieldMask == u32.MAX_VALUE || (this.cursor.maskAt(posting) & this.fieldMask) != 0;
  }

  /** Whether the current posting has positions in other fields, which must not count as near. */
  @inline get hasForeignPositions(): bool {
    return changetype<u32>(this.fieldStarts) != 0 && (this.cursor.maskAt(this.cursor.at) & ~this.fieldMask) != 0;
  }
}

/** The values between two bounds, inclusive. */
@unmanaged
export class RangeNode extends Node {
  least: f64;
  greatest: f64;
  column: u32;
}

/** The points within a radius. The range is that of the latitude bits of their geohashes. */
@unmanaged
export class CircleNode extends RangeNode {
  longitude: f64;
  latitude: f64;
  radiusMetres: f64;
}

@unmanaged
export class SetNode extends Node {
  idCount: u32;
  /** A bitmap of the documents' numbers, which the node owns. */
  docs: u32;

  @inline get ids(): u32 {
    return changetype<u32>(this) + offsetof<SetNode>();
  }
}

@unmanaged
export class Query {
  workspace: Workspace;
  segment: Segment;
  /** The documents of the segment that the query sees. The host holds both. */
  live: Live;
  firstId: u32;
  /** The documents below this number have been evaluated. */
  position: u32;
  /** The documents of all segments. */
  documentCount: u32;
  /** A bitmap in which the segment's matches are marked, or 0. */
  marks: u32;
  root: Node;
  nodes: Node;
  /** The `version` at which the nodes were bound to the segment; 0 if they are not. */
  version: u64;
  averageLength: f64;
  /** A greater frequency is scored as this. */
  frequencyMax: f64;
  /** The weight of a document's length in the denominator of BM25STD. */
  lengthFactor: f64;
  /** One bit for each 64 documents of the window, set if any of them may have been scored. */
  scoredWords: u64;
  /** The intersection of terms that the query amounts to (`leapfrog.ts`), or null. */
  intersection: Node;
  /** The one term that the query amounts to (`single_term.ts`), or null. */
  singleTerm: TermNode;
  /** The block of that term that begins at `position`, if it is known. */
  nextBlock: u32;
  scorer: u32;
  /** The first document number of the current window. */
  base: u32;
  /** The end of the candidates, which for an expensive query is before that of the window. */
  end: u32;
  /** The most documents to evaluate at once. */
  span: u32;
  matchCount: u32;
  /** Whether the host is asked about every match. */
  asksHost: bool;
  isOutOfMemory: bool;
  /** The memory was refused because one document has too many positions to compare. */
  hasTooManyPositions: bool;
  hits: TopK;

  /** Makes a match a hit if it is among the best so far. */
  @inline offer(doc: u32, score: f64): void {
    if (score <= this.hits.threshold) return;
    if (!this.hits.offer(this.segment, doc, this.firstId + doc, score)) this.isOutOfMemory = true;
    addEffort(4);
  }
}

/** A node of `bytes` bytes; 0 if out of memory. */
function newNode(handle: u32, kind: u32, weight: f64, bytes: u32): u32 {
  const query = changetype<Query>(handle);
  const bitsOffset = bytes + 15 & ~15;
  const address = allocZeroed(bitsOffset + WINDOW_BYTES);
  if (address == 0) return 0;
  const node = changetype<Node>(address);
  node.kind = kind;
  node.weight = weight;
  node.bits = address + bitsOffset;
  node.slop = -1;
  node.estimate = kind == PLAN_OR || kind == PLAN_EXPANSION ? 0 : query.documentCount;
  node.nextInQuery = query.nodes;
  query.nodes = node;
  return address;
}

/** A node of one of the kinds in `constants.ts`. Like the following, it is 0 if out of memory. */
export function planNode(query: u32, kind: u32, weight: f64): u32 {
  return newNode(query, kind, weight, offsetof<Node>());
}

/** Makes an intersection match only where its children's words are near each other. */
export function planProximity(node: u32, slop: i32, isInOrder: bool): void {
  changetype<Node>(node).slop = slop;
  changetype<Node>(node).isInOrder = isInOrder;
}

/** Adds a complete node as the last child of another. */
export function planAddChild(parentAddress: u32, childAddress: u32): void {
  const parent = changetype<Node>(parentAddress);
  const child = changetype<Node>(childAddress);
  if (parent.lastChild) parent.lastChild.nextSibling = child;
  else parent.firstChild = child;
  parent.lastChild = child;
  parent.childCount++;
  if (parent.kind == PLAN_OR || parent.kind == PLAN_EXPANSION) {
    parent.estimate = <u32>min<u64>(<u64>parent.estimate + child.estimate, i32.MAX_VALUE);
  } else if (parent.kind == PLAN_AND) {
    parent.estimate = min(parent.estimate, child.estimate);
    let link = parentAddress + offsetof<Node>("rarestChild");
    while (load<u32>(link) != 0 && load<Node>(link).estimate < child.estimate) {
      link = load<u32>(link) + offsetof<Node>("nextRarest");
    }
    child.nextRarest = load<Node>(link);
    store<Node>(link, child);
  }
}

/** The documents that have the term in the input in one of the fields of a mask. */
export function planTerm(query: u32, weight: f64, length: u32, fieldMask: u32, estimate: u32, fieldStarts: u32): u32 {
  const address = newNode(query, PLAN_TERM, weight, offsetof<TermNode>() + CURSOR_BYTES + length);
  if (address == 0) return 0;
  const node = changetype<TermNode>(address);
  node.fieldMask = fieldMask;
  node.fieldStarts = changetype<TermNode>(fieldStarts);
  node.textLength = length;
  node.estimate = estimate;
  memory.copy(node.text, changetype<Query>(query).workspace.input, length);
  return address;
}

export function planRange(query: u32, weight: f64, column: u32, least: f64, greatest: f64): u32 {
  const address = newNode(query, PLAN_RANGE, weight, offsetof<CircleNode>());
  if (address == 0) return 0;
  const node = changetype<RangeNode>(address);
  node.column = column;
  node.least = least;
  node.greatest = greatest;
  return address;
}

export function planCircle(query: u32, weight: f64, column: u32, longitude: f64, latitude: f64, metres: f64): u32 {
  const address = planRange(query, weight, column, latitudeBound(latitude, -metres), latitudeBound(latitude, metres));
  if (address == 0) return 0;
  const node = changetype<CircleNode>(address);
  node.kind = PLAN_CIRCLE;
  node.longitude = longitude;
  node.latitude = latitude;
  node.radiusMetres = metres;
  return address;
}

/** The documents whose ids are the words in the input. They add nothing to the score. */
export function planSet(query: u32, idCount: u32): u32 {
  const address = newNode(query, PLAN_SET, 0, offsetof<SetNode>() + (idCount << 2));
  if (address == 0) return 0;
  const node = changetype<SetNode>(address);
  node.idCount = idCount;
  node.estimate = idCount;
  memory.copy(node.ids, changetype<Query>(query).workspace.input, idCount << 2);
  return address;
}

/** Points the nodes at the segment as it is now; false if out of memory. */
export function bindNodes(query: Query): bool {
  let matchCount: u64 = 1;
  for (let node = query.nodes; node; node = node.nextInQuery) {
    matchCount += node.estimate;
    if (node.kind == PLAN_TERM) bindTerm(query.segment, changetype<TermNode>(node));
    else if (node.kind == PLAN_SET && query.version == 0 && !bindSet(query, changetype<SetNode>(node))) return false;
  }
  const span = SPAN_MATCHES * query.documentCount / matchCount;
  query.span = <u32>min<u64>(max<u64>(span, SPAN_MIN), WINDOW);
  query.version = version;
  return true;
}

function bindTerm(segment: Segment, node: TermNode): void {
  const term = findTerm(segment, node.text, node.textLength, node.cursor.room);
  node.nextDoc = term ? 0 : u32.MAX_VALUE;
  if (!term) return;
  node.cursor.open(segment, term);
  node.probesMax = <u32>(<u64>term.count * (WINDOW / PROBE_POSTINGS) / segment.limit);
}

function bindSet(query: Query, node: SetNode): bool {
  const bytes = bitmapBytes(query.live.limit);
  const docs = grown(node.docs, bytes);
  if (docs == 0) return false;
  node.docs = docs;
  memory.fill(docs, 0, bytes);
  for (let i: u32 = 0; i < node.idCount; i++) {
    const doc = wordAt(node.ids, i) - query.firstId;
    if (doc < query.live.limit) setBit(docs, doc);
  }
  return true;
}

export function freeNodes(query: Query): void {
  while (query.nodes) {
    const node = query.nodes;
    query.nodes = node.nextInQuery;
    if (node.kind == PLAN_SET) free(changetype<SetNode>(node).docs);
    free(changetype<u32>(node));
  }
}
