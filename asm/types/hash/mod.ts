/** The next expiry of a hash, whatever its encoding. */
import { ENCODING_LISTPACK, ENCODING_PAGED } from "../../keyspace/entry";
import { heapCount, heapWhen } from "../../structures/field_table/expiries";
import { EXPIRY_STEP, packNextExpiry } from "./pack";
import { ENCODING_LISTPACK_EX } from "./tag";
import { pagedNextExpiry } from "./paged";

/** When the next field expires, ms of Unix time; 0 if none does. */
export function hashNextExpiry(encoding: u32, ptr: u32): i64 {
  if (encoding == ENCODING_LISTPACK) return 0;
  if (encoding == ENCODING_LISTPACK_EX) return packNextExpiry(ptr, EXPIRY_STEP);
  if (encoding == ENCODING_PAGED) return pagedNextExpiry(ptr);
  return heapCount(ptr) == 0 ? 0 : heapWhen(ptr, 0);
}
