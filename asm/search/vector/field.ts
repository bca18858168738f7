/** Creates and frees a field's index, and adds the vectors of documents. */
import { bytesEqual } from "../../base/bytes";
import { alloc, free, resize, usableSize } from "../../base/memory";
import { graphAdd, graphRemove } from "../../structures/hnsw/graph";
import {
  M_MIN,
  nodeAt,
  NO_NODE,
  VECTOR_Q8,
} from "../../structures/hnsw/layout";
import {
  graphFree,
  graphFreeLast,
  graphInit,
  markRoom,
  nodeNew,
} from "../../structures/hnsw/nodes";
import { searchAbandon } from "../../structures/hnsw/search";
import { Vector } from "../../structures/hnsw/vector";
import { Segment } from "../segment";
import { codeBytes, encode } from "./code";
import { padded, widen } from "./exact";
import {
  CODE,
  codeOf,
  Field,
  firstNode,
  firstSlot,
  INPUT,
  nextSlot,
  nodePageShift,
  scratchAt,
  VECTOR,
} from "./layout";

const ID_MAX: u32 = (1 << 30) - 1;
const ADDED = changetype<Vector>(memory.data(offsetof<Vector>(), 4));

/** An empty index, unlinked if `efConstruction` is 0, and mutable if `segment` is; 0 when out of memory. */
export function vectorsNew(
  dimension: u32,
  component: u32,
  metric: u32,
  m: u32,
  efConstruction: u32,
  segment: u32,
): u32 {
  const block = alloc(<u32>offsetof<Field>());
  const scratch = alloc(CODE * (padded(dimension) << 3) + 3 * codeBytes(dimension));
  const field = changetype<Field>(block);
  if (block != 0 && scratch != 0) {
    memory.fill(block, 0, offsetof<Field>());
    if (graphInit(field, codeBytes(dimension), VECTOR_Q8, max(m, M_MIN), segment)) {
      field.components = dimension;
      field.component = component;
      field.metric = metric;
      field.efConstruction = efConstruction;
      field.scratch = scratch;
      return block;
    }
  }
  free(block);
  free(scratch);
  return 0;
}

export function vectorsAreLinked(segment: u32, fieldIndex: u32): bool {
  return changetype<Segment>(segment).vectors(fieldIndex).entry != NO_NODE;
}

/** Makes a new index one of the vector fields of its sealed segment; false when out of memory. */
export function vectorsOpen(index: u32, fieldIndex: u32): bool {
  const field = changetype<Field>(index);
  const segment = changetype<Segment>(field.pages);
  const sealed = segment.vectors(fieldIndex);
  field.count = sealed.count;
  field.documentCount = sealed.documentCount;
  field.entry = sealed.entry;
  field.nodes = sealed.nodes;
  field.firsts = sealed.firsts;
  field.idCount = sealed.count == 0 ? 0 : segment.limit;
  field.chunkBits = <u8>nodePageShift(field);
  return field.efConstruction == 0 || markRoom(field, field.count);
}

export function vectorsFree(index: u32): void {
  const field = changetype<Field>(index);
  searchAbandon(field);
  if (field.pages != 0) field.count = field.firsts = 0;
  while (field.count != 0) graphFreeLast(field);
  graphFree(field);
  free(field.firsts);
  free(field.scratch);
  free(index);
}

export function vectorsCount(index: u32): u32 {
  return changetype<Field>(index).count;
}

export function vectorsDocumentCount(index: u32): u32 {
  return changetype<Field>(index).documentCount;
}

export function vectorsNodeBytes(index: u32): u32 {
  return changetype<Field>(index).nodeBytes;
}

/** Roughly the effort (`../effort.ts`) of adding a vector with so many candidates. */
export function vectorsInsertionEffort(index: u32, ef: u32): u32 {
  return (1 + (ef << 2)) * (16 + (changetype<Field>(index).vectorBytes >> 3));
}

/** The address where TypeScript writes the components of a vector. */
export function vectorsInput(index: u32): u32 {
  return scratchAt(changetype<Field>(index), INPUT);
}

/** Makes room in `firsts` for a document; false when out of memory. */
export function reserveId(field: Field, id: u32): bool {
  const before = field.idCount;
  if (id < before) return true;
  if (id > ID_MAX) return false;
  const firsts = resize(field.firsts, min(id + (id >> 2) + 16, ID_MAX) << 2);
  if (firsts == 0) return false;
  field.firsts = firsts;
  field.idCount = usableSize(firsts) >> 2;
  memory.fill(firstSlot(field, before), 0xff, field.idCount - before << 2);
  return true;
}

/** Puts the newest node at the front of its document's list. */
function enlist(field: Field, id: u32): void {
  if (id != 0 && firstNode(field, id) == NO_NODE) field.documentCount++;
  store<u32>(nextSlot(field, field.count - 1), firstNode(field, id));
  store<u32>(firstSlot(field, id), field.count - 1);
  field.addedCount++;
}

/**
 * Removes the newest of the linked nodes that were added for document 0. The last node gets
 * its number. False when out of memory.
 */
export function removeOrphan(field: Field): bool {
  const number = firstNode(field, 0);
  const last = field.count - 1;
  store<u32>(firstSlot(field, 0), load<u32>(nextSlot(field, number)));
  if (number != last) {
    let slot = firstSlot(field, nodeAt(field, last).item);
    while (load<u32>(slot) != last) slot = nextSlot(field, load<u32>(slot));
    store<u32>(slot, number);
  }
  return graphRemove(field, number);
}

/** SplitMix64, so that the same writes build the same graph. */
function levelHash(seed: u32): u64 {
  let bits = (<u64>seed + 1) * 0x9e3779b97f4a7c15;
  bits = (bits ^ bits >> 30) * 0xbf58476d1ce4e5b9;
  bits = (bits ^ bits >> 27) * 0x94d049bb133111eb;
  return bits ^ bits >> 31;
}

/** Adds a node of a document without linking it; false when out of memory. */
export function addUnlinked(field: Field, id: u32, level: u32, code: u32): bool {
  if (!reserveId(field, id) || !nodeNew(field, id, level)) return false;
  memory.copy(codeOf(field, field.count - 1), code, field.vectorBytes);
  enlist(field, id);
  return true;
}

/** Adds a node of a document. False when out of memory, after which a linked index can only be freed. */
export function addCode(field: Field, id: u32, code: u32): bool {
  if (field.efConstruction == 0) return addUnlinked(field, id, 0, code);
  ADDED.data = code;
  if (!reserveId(field, id) || !graphAdd(field, id, levelHash(field.addedCount), ADDED, field.efConstruction)) return false;
  enlist(field, id);
  return true;
}

/** Returns the address of the code of the vector in the input. */
function encodeInput(field: Field): u32 {
  const vector = scratchAt(field, VECTOR);
  widen(field.component, field.components, scratchAt(field, INPUT), vector);
  encode(field, vector, scratchAt(field, CODE));
  return scratchAt(field, CODE);
}

/** `addCode` for the vector in the input. */
export function vectorsPut(index: u32, id: u32): bool {
  const field = changetype<Field>(index);
  return addCode(field, id, encodeInput(field));
}

/** Whether a document has `count` nodes, and unless that is 0, one with the code of the vector in the input. */
export function vectorsHas(index: u32, id: u32, count: u32): bool {
  const field = changetype<Field>(index);
  let number = firstNode(field, id);
  if (count == 0 || number == NO_NODE) return count == 0 && number == NO_NODE;
  const code = encodeInput(field);
  let isFound = false;
  for (; number != NO_NODE; number = load<u32>(nextSlot(field, number)), count--) {
    isFound = isFound || bytesEqual(codeOf(field, number), code, field.vectorBytes);
  }
  return isFound && count == 0;
}
