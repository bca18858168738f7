/** The figures of `DEBUG OBJECT` for hashes. */

import type { Call } from "../../framework/call.ts";
import { ENCODING_LISTPACK, ENCODING_LISTPACK_EX } from "../../core/mod.ts";
import { lengthSavedBytes, stringSavedBytes } from "../_saved_bytes.ts";

/** A listpack is saved as it is, a table as its fields, values and expiries. */
export function hashSavedBytes(call: Call, entry: number): number {
  const { x } = call;
  const encoding = x.entryEncoding(entry);
  if (encoding === ENCODING_LISTPACK || encoding === ENCODING_LISTPACK_EX) {
    const bytes = x.lpBytes(x.valuePtr(entry)) >>> 0;
    const expiryBytes = encoding === ENCODING_LISTPACK_EX ? 8 : 0;
    return expiryBytes + lengthSavedBytes(bytes) + bytes;
  }
  let bytes = lengthSavedBytes(x.hashCount(entry) >>> 0);
  x.hashEachBegin(entry);
  while (x.hashEachNext()) {
    x.hashEachName();
    const nameLength = x.hashNameLength() >>> 0;
    bytes += stringSavedBytes(call, x.hashNamePtr(), nameLength);
    x.hashEachValue();
    const valueLength = x.hashValueLength() >>> 0;
    bytes += stringSavedBytes(call, x.hashValuePtr(), valueLength);
  }
  return bytes;
}
