/**
 * The steps of a merge for one vector field. The nodes gather in a mutable index, the
 * *builder*, which is then written. Each step returns true while there is more.
 */
import { layerBytes, linksOf, NO_NODE, Node, NODE_LINKS, nodeAt, vectorOf } from "../../structures/hnsw/layout";
import { addEffort, effort, resetEffort, STEP_EFFORT } from "../effort";
import { needed } from "../pages";
import { addCode, addUnlinked, removeOrphan, reserveId, vectorsInsertionEffort } from "../vector/field";
import { codeOf, Field, firstNode, nodePageShift } from "../vector/layout";
import { WINDOW_SHIFT } from "../window";
import { Merge, SUMMARY, VALUES } from "./state";

function copyLinks(to: u32, links: u32): void {
  memory.copy(to, links, load<u32>(links) + 1 << 2);
}

/** Copies an input's graph into the empty builder, and then takes out the nodes of removed documents. */
export function mergeGraph(handle: u32, builderHandle: u32, inputIndex: u32, sourceHandle: u32): bool {
  const merge = changetype<Merge>(handle);
  const builder = changetype<Field>(builderHandle);
  const source = changetype<Field>(sourceHandle);
  const input = merge.input(inputIndex);
  for (resetEffort(); merge.position < source.count; addEffort(16 + (builder.nodeBytes >> 3))) {
    if (effort >= STEP_EFFORT) return true;
    const number = merge.position++;
    const node = nodeAt(source, number);
    needed(<u32>addUnlinked(builder, input.heirOf(node.item), node.level, vectorOf(source, node)));
    for (let layer: u32 = 0; layer <= node.level; layer++) {
      copyLinks(linksOf(builder, number, layer), linksOf(source, number, layer));
    }
    builder.entry = source.entry;
  }
  for (; firstNode(builder, 0) != NO_NODE; addEffort(vectorsInsertionEffort(builderHandle, builder.efConstruction))) {
    if (effort >= STEP_EFFORT) return true;
    needed(<u32>removeOrphan(builder));
  }
  merge.endPart();
  return false;
}

/** Inserts the vectors of an input's live documents and lenders. */
export function mergeCodes(handle: u32, builder: u32, inputIndex: u32, sourceHandle: u32): bool {
  const merge = changetype<Merge>(handle);
  const source = changetype<Field>(sourceHandle);
  const input = merge.input(inputIndex);
  for (resetEffort(); merge.position < source.count; addEffort(4)) {
    if (effort >= STEP_EFFORT) return true;
    const node = nodeAt(source, merge.position++);
    const heir = input.heirOf(node.item);
    if (heir == 0) continue;
    needed(<u32>addCode(changetype<Field>(builder), heir, vectorOf(source, node)));
    addEffort(vectorsInsertionEffort(builder, changetype<Field>(builder).efConstruction));
  }
  merge.endPart();
  return false;
}

/** Writes the builder as one of the output's vector fields. */
export function mergeNodes(handle: u32, builderHandle: u32, fieldIndex: u32): bool {
  const merge = changetype<Merge>(handle);
  const builder = changetype<Field>(builderHandle);
  const output = merge.output;
  const sealed = output.vectors(fieldIndex);
  sealed.count = builder.count;
  sealed.documentCount = builder.documentCount;
  sealed.entry = builder.entry;
  if (builder.count == 0) return false;
  if (merge.position == 0) sealed.nodes = merge.beginArray(builder.count, nodePageShift(builder));
  for (resetEffort(); merge.position < builder.count; addEffort(16)) {
    if (effort >= STEP_EFFORT) return true;
    writeNode(merge, builder, merge.position++);
  }
  needed(<u32>reserveId(builder, output.limit - 1));
  sealed.firsts = merge.addArray(builder.firsts, output.limit, 4, WINDOW_SHIFT);
  output.vectorBytes += merge.endPart();
  return false;
}

/** The room for further links is written as zeroes. */
function writeNode(merge: Merge, builder: Field, number: u32): void {
  const node = nodeAt(builder, number);
  const address = merge.addItem(builder.nodeBytes, nodePageShift(builder));
  const copy = changetype<Node>(address);
  memory.fill(address, 0, builder.vectorOffset);
  memory.copy(address, changetype<u32>(node), offsetof<Node>("range"));
  copyLinks(address + NODE_LINKS, linksOf(builder, number, 0));
  memory.copy(vectorOf(builder, copy), codeOf(builder, number), builder.vectorBytes);
  if (node.level == 0) return;
  const layers = merge.stream(SUMMARY);
  layers.zero(node.level * layerBytes(builder));
  for (let i: u32 = 0; i < node.level; i++) copyLinks(layers.data + i * layerBytes(builder), linksOf(builder, number, i + 1));
  copy.layers = merge.addRecord(VALUES, layers.data, layers.length);
}
