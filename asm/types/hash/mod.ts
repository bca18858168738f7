/** Values of type hash: what values of every type have to offer (types/table.ts). */
import { alloc, free, usableSize } from "../../base/memory";
import { ENCODING_HASHTABLE, ENCODING_LISTPACK, ENCODING_PAGED } from "../../keyspace/entry";
import { lpBytes, lpCount } from "../../structures/listpack";
import { heapCount, heapWhen } from "../../structures/field_table/expiries";
import { EXPIRY_STEP, packNextExpiry, PLAIN_STEP } from "./pack";
import { tableCopy, tableFreeSome, tableLength, tableUsage } from "../../structures/field_table/table";
import { ENCODING_LISTPACK_EX } from "./tag";
import { pagedCount, pagedNextExpiry } from "./paged";
import { pagedCopy, pagedFreeSome, pagedUsage } from "../../paged/value";

export { fieldKey, fieldKeyLength } from "../../structures/dict/field";

/** Elements of the value. */
export function hashLength(encoding: u32, ptr: u32): u32 {
  if (encoding == ENCODING_HASHTABLE) return tableLength(ptr);
  if (encoding == ENCODING_PAGED) return pagedCount(ptr);
  const step = encoding == ENCODING_LISTPACK ? PLAIN_STEP : EXPIRY_STEP;
  return lpCount(ptr) / step;
}

/** Bytes of all blocks of the value. */
export function hashUsage(encoding: u32, ptr: u32): f64 {
  if (encoding == ENCODING_HASHTABLE) return tableUsage(ptr);
  if (encoding == ENCODING_PAGED) return pagedUsage(ptr);
  return <f64>usableSize(ptr);
}

/** A deep copy; 0 when out of memory. */
export function hashCopy(encoding: u32, ptr: u32): u32 {
  if (encoding == ENCODING_HASHTABLE) return tableCopy(ptr);
  if (encoding == ENCODING_PAGED) return pagedCopy(ptr);
  const copy = alloc(lpBytes(ptr));
  if (copy != 0) memory.copy(copy, ptr, lpBytes(ptr));
  return copy;
}

/** Frees about `limit` elements; true while more remain. */
export function hashFreeSome(encoding: u32, ptr: u32, limit: u32): bool {
  if (encoding == ENCODING_HASHTABLE) return tableFreeSome(ptr, limit);
  if (encoding == ENCODING_PAGED) return pagedFreeSome(ptr, limit);
  free(ptr);
  return false;
}

/** When the next field expires, ms of Unix time; 0 if none does. */
export function hashNextExpiry(encoding: u32, ptr: u32): i64 {
  if (encoding == ENCODING_LISTPACK) return 0;
  if (encoding == ENCODING_LISTPACK_EX) return packNextExpiry(ptr, EXPIRY_STEP);
  if (encoding == ENCODING_PAGED) return pagedNextExpiry(ptr);
  return heapCount(ptr) == 0 ? 0 : heapWhen(ptr, 0);
}
