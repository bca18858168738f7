/** Defragmentation of sorted sets (types/table.ts): the tree with the elements, then the dict. */
import { DefragCursor, relocateAt } from "../../base/relocation";
import { treeDefrag } from "../../structures/btree_defrag";
import { dictLocate, dictPutFound, elementHash } from "../../structures/dict/dict";
import { dictDefrag } from "../../structures/dict/dict_defrag";
import { ENCODING_SKIPLIST } from "./tag";

/** Offsets in a large set (large.ts). */
const DICT: u32 = 0;
const ROOT: u32 = 4;

const PART_TREE: u32 = 0;
const PART_DICT: u32 = 1;

function replaceInDict(dict: u32, old: u32, element: u32): void {
  if (!dictLocate(dict, old, elementHash(dict, element))) unreachable();
  dictPutFound(element);
}

function skipElement(_holder: u32, _owner: u32): void {}

export function zsetDefrag(encoding: u32, value: u32, cursor: DefragCursor): bool {
  if (encoding != ENCODING_SKIPLIST) return false;
  const dict = relocateAt(value + DICT);
  if (cursor.part == PART_TREE) {
    if (treeDefrag(value + ROOT, cursor, replaceInDict, dict)) return true;
    cursor.part = PART_DICT;
  }
  return dictDefrag(dict, cursor, skipElement, 0);
}
