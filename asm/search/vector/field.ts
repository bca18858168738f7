/** Creates and frees a field's index, and adds and removes the vectors of documents. */
import { alloc, free, resize, usableSize } from "../../base/memory";
import { graphAdd, graphRemove } from "../../structures/hnsw/graph";
import {
  layerBytes,
  M_MIN,
  nodeAt,
  NO_NODE,
  VECTOR_Q8,
} from "../../structures/hnsw/layout";
import {
  graphBytes,
  graphFree,
  graphFreeLast,
  graphInit,
  nodeNew,
  nodeRemove,
} from "../../structures/hnsw/nodes";
import { Vector, vectorStore } from "../../structures/hnsw/vector";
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
  scratchAt,
  VECTOR,
} from "./layout";

const ID_MAX: u32 = (1 << 30) - 1;
const ADDED = changetype<Vector>(memory.data(offsetof<Vector>(), 4));

/** An empty index, which is FLAT if `efConstruction` is 0; 0 when out of memory. */
export function vectorsNew(
  dimension: u32,
  component: u32,
  metric: u32,
  m: u32,
  efConstruction: u32,
): u32 {
  const block = alloc(<u32>offsetof<Field>());
  const scratch = alloc(CODE * (padded(dimension) << 3) + 3 * codeBytes(dimension));
  const field = changetype<Field>(block);
  if (block != 0 && scratch != 0) {
    memory.fill(block, 0, offsetof<Field>());
    if (graphInit(field, codeBytes(dimension), VECTOR_Q8, max(m, M_MIN))) {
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

export function vectorsFree(index: u32): void {
  const field = changetype<Field>(index);
  while (field.count != 0) graphFreeLast(field);
  graphFree(field);
  free(field.firsts);
  free(field.scratch);
  free(index);
}

export function vectorsCount(index: u32): u32 {
  return changetype<Field>(index).count;
}

export function vectorsBytes(index: u32): f64 {
  const field = changetype<Field>(index);
  return graphBytes(field) + <f64>field.layersBytes + <f64>field.idCount * 4 +
    <f64>usableSize(field.scratch);
}

/** The address where TypeScript writes the components of a vector. */
export function vectorsInput(index: u32): u32 {
  return scratchAt(changetype<Field>(index), INPUT);
}

export function vectorsHas(index: u32, id: u32): bool {
  return firstNode(changetype<Field>(index), id) != NO_NODE;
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

/** The address of the word with a document's node at a position, up to their count. */
function slotAt(field: Field, id: u32, position: u32): u32 {
  let slot = firstSlot(field, id);
  for (let i: u32 = 0; i < position; i++) slot = nextSlot(field, load<u32>(slot));
  return slot;
}

/** Puts a node into the list of its document, at a position. */
export function enlist(field: Field, number: u32, position: u32): void {
  const slot = slotAt(field, nodeAt(field, number).item, position);
  store<u32>(nextSlot(field, number), load<u32>(slot));
  store<u32>(slot, number);
}

/** Removes a node that is in no list. The last node gets its number. */
function removeNode(field: Field, number: u32): void {
  const last = field.count - 1;
  if (number != last) {
    let slot = firstSlot(field, nodeAt(field, last).item);
    while (load<u32>(slot) != last) slot = nextSlot(field, load<u32>(slot));
    store<u32>(slot, number);
  }
  field.layersBytes -= nodeAt(field, number).level * layerBytes(field);
  const isRemoved = field.efConstruction == 0
    ? nodeRemove(field, number)
    : graphRemove(field, number);
  // Without an undo log a removal takes what it needs from the allocator's reserve.
  if (!isRemoved) unreachable();
}

/** SplitMix64, so that the same writes build the same graph. */
function levelHash(seed: u32): u64 {
  let bits = (<u64>seed + 1) * 0x9e3779b97f4a7c15;
  bits = (bits ^ bits >> 30) * 0xbf58476d1ce4e5b9;
  bits = (bits ^ bits >> 27) * 0x94d049bb133111eb;
  return bits ^ bits >> 31;
}

/** Adds a node that is in no list yet; NO_NODE when out of memory. */
function addNode(field: Field, id: u32, code: u32): u32 {
  const number = field.count;
  const ef = field.efConstruction;
  ADDED.data = code;
  const isAdded = ef == 0
    ? nodeNew(field, id, 0)
    : graphAdd(field, id, levelHash(field.addedCount++), ADDED, ef);
  if (field.count == number) return NO_NODE;
  field.layersBytes += nodeAt(field, number).level * layerBytes(field);
  if (ef == 0) vectorStore(field, nodeAt(field, number), ADDED);
  if (isAdded) return number;
  removeNode(field, number);
  return NO_NODE;
}

/** Takes a node with this code out of a list, from a slot on; NO_NODE if there is none. */
function takeEqual(field: Field, from: u32, code: u32): u32 {
  for (let slot = from; load<u32>(slot) != NO_NODE;) {
    const number = load<u32>(slot);
    const next = nextSlot(field, number);
    if (memory.compare(codeOf(field, number), code, field.vectorBytes) == 0) {
      store<u32>(slot, load<u32>(next));
      return number;
    }
    slot = next;
  }
  return NO_NODE;
}

/**
 * Inserts the vector in the input among those of a document. If one at or after that
 * position has the same code, its node is used. False when out of memory.
 */
export function vectorsPut(index: u32, id: u32, position: u32): bool {
  const field = changetype<Field>(index);
  if (!reserveId(field, id)) return false;
  const vector = scratchAt(field, VECTOR);
  const code = scratchAt(field, CODE);
  widen(field.component, field.components, scratchAt(field, INPUT), vector);
  encode(field, vector, code);
  let number = takeEqual(field, slotAt(field, id, position), code);
  if (number == NO_NODE) number = addNode(field, id, code);
  if (number == NO_NODE) return false;
  enlist(field, number, position);
  return true;
}

/** Removes the vectors of a document, except the first `keptCount`. */
export function vectorsTrim(index: u32, id: u32, keptCount: u32): void {
  const field = changetype<Field>(index);
  while (firstNode(field, id) != NO_NODE) {
    const slot = slotAt(field, id, keptCount);
    const number = load<u32>(slot);
    if (number == NO_NODE) return;
    store<u32>(slot, load<u32>(nextSlot(field, number)));
    removeNode(field, number);
  }
}
