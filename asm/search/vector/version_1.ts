/**
 * Loads a field's index from the state of version 1: a record for each node, in the order of
 * their numbers. A link is saved once, with the later of its two nodes.
 *
 *   +0 u32 id of the key   +4 u32 level   +8 the code
 *   then for each layer from 0 to the level: u32 count, u32 number of an earlier node each
 *
 * Loading checks each link before it makes it, so any bytes give a valid graph or fail.
 */
import { graphMend } from "../../structures/hnsw/graph";
import {
  LEVEL_MAX,
  linkAt,
  nodeAt,
} from "../../structures/hnsw/layout";
import { hasRoom, isLinked, link, linksBegin } from "../../structures/hnsw/links";
import { documentOfId } from "../version_1";
import { addUnlinked } from "./field";
import { Field } from "./layout";

@unmanaged
export class SavedNode {
  id: u32;
  level: u32;
}

const CODE_OFFSET: u32 = <u32>offsetof<SavedNode>();

/** Links the newest node in a layer; false if the saved links are invalid. */
function loadLinks(field: Field, layer: u32, links: u32): bool {
  const number = field.count - 1;
  for (let i: u32 = 0; i < load<u32>(links); i++) {
    const other = linkAt(links, i);
    if (other >= number || nodeAt(field, other).level < layer) return false;
    if (!hasRoom(field, number, layer) || !hasRoom(field, other, layer)) return false;
    if (isLinked(field, number, other, layer)) return false;
    link(field, number, other, layer);
  }
  return true;
}

/**
 * Appends the node of the record at `from`, and returns the record's bytes. After 0, for
 * an invalid record or a lack of memory, the index can only be freed.
 */
export function vectorsLoadNode(index: u32, from: u32, availableBytes: u32): u32 {
  const field = changetype<Field>(index);
  const saved = changetype<SavedNode>(from);
  const number = field.count;
  let bytes = CODE_OFFSET + field.vectorBytes;
  if (availableBytes < bytes || saved.level > LEVEL_MAX) return 0;
  const doc = documentOfId(saved.id);
  if (doc == 0 || !addUnlinked(field, doc, saved.level, from + CODE_OFFSET)) return 0;
  if (field.efConstruction != 0 && (number == 0 || saved.level > nodeAt(field, field.entry).level)) field.entry = number;
  linksBegin(field);
  for (let layer: u32 = 0; layer <= saved.level; layer++) {
    const words = availableBytes - bytes >> 2;
    if (words == 0) return 0;
    const count = load<u32>(from + bytes);
    if (count >= words || count != 0 && field.efConstruction == 0) return 0;
    if (!loadLinks(field, layer, from + bytes)) return 0;
    bytes += count + 1 << 2;
  }
  return bytes;
}

/** Completes the index after its last record; false when out of memory. */
export function vectorsLoadEnd(index: u32): bool {
  const field = changetype<Field>(index);
  return field.count == 0 || field.efConstruction == 0 || graphMend(field);
}
