/** Fields past their time, the soonest first. */
import { ENCODING_PAGED, entryEncoding, valuePtr } from "../../keyspace/entry";
import { fieldIsDue } from "../../keyspace/field_expires";
import { lpFirst } from "../../structures/listpack";
import { heapField } from "../../structures/field_table/expiries";
import { hashDropField } from "./hash";
import { nameLength, nameText, viewName } from "./each";
import { isTable } from "./limits";
import { pagedSoonest } from "./paged";

/** Whether the hash, or set, has a field past its time; its name is under view then. */
export function hashDueField(entry: u32): bool {
  if (!fieldIsDue(entry)) return false;
  const encoding = entryEncoding(entry);
  const value = valuePtr(entry);
  const at = isTable(encoding) ? heapField(value, 0) : encoding == ENCODING_PAGED ? pagedSoonest(value) : lpFirst(value);
  viewName(encoding, at);
  return true;
}

/** Removes up to `limit` fields past their time, without telling anyone; returns how many. */
export function hashDropDue(db: u32, entry: u32, limit: u32): u32 {
  let dropped: u32 = 0;
  while (dropped < limit && hashDueField(entry)) {
    if (!hashDropField(db, entry, nameText, nameLength)) break;
    dropped++;
  }
  return dropped;
}
