/** Defragmentation of hashes (types/table.ts). */
import { DefragCursor } from "../../base/relocation";
import { ENCODING_HASHTABLE } from "../../keyspace/entry";
import { tableDefrag } from "../../structures/field_table/defrag";

export function hashDefrag(encoding: u32, value: u32, cursor: DefragCursor): bool {
  return encoding == ENCODING_HASHTABLE && tableDefrag(value, cursor);
}
