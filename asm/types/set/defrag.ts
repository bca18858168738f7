/** Defragmentation of sets (types/table.ts). */
import { DefragCursor, relocateAt } from "../../base/relocation";
import { ENCODING_HASHTABLE, ENCODING_TABLE } from "../../keyspace/entry";
import { dictDefrag } from "../../structures/dict/dict_defrag";
import { tableDefrag } from "../../structures/field_table/defrag";

function relocateMember(holder: u32, _owner: u32): void {
  relocateAt(holder);
}

export function setDefrag(encoding: u32, value: u32, cursor: DefragCursor): bool {
  if (encoding == ENCODING_TABLE) return tableDefrag(value, cursor);
  return encoding == ENCODING_HASHTABLE && dictDefrag(value, cursor, relocateMember, 0);
}
