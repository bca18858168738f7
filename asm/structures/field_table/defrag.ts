/** Defragmentation of a field table. */
import { DefragCursor, relocate, relocateAt } from "../../base/relocation";
import { dictDefrag } from "../dict/dict_defrag";
import { fieldIsVolatile, fieldPlace } from "../dict/field";
import { DIRECTORY, heapRelocate } from "./expiries";

function relocateField(holder: u32, table: u32): void {
  const old = load<u32>(holder);
  const field = relocate(old);
  if (field == old) return;
  store<u32>(holder, field);
  if (fieldIsVolatile(field)) heapRelocate(table, fieldPlace(field), field);
}

/** Relocates the dict, the fields, and the first chunk of expiries; true while more remains. */
export function tableDefrag(table: u32, cursor: DefragCursor): bool {
  const directory = relocateAt(table + DIRECTORY);
  if (directory != 0) relocateAt(directory);
  return dictDefrag(relocateAt(table), cursor, relocateField, table);
}
