/** The type of the value in a `DUMP` payload, by its first bytes. */

import { moduleTypeName } from "../../../../base/rdb_names.ts";
import { RDB_MODULE_2 } from "../../../../core/mod.ts";

export const SERIES_TYPE = "TSDB-TYPE";

/** In a module's payload, the RDB type and a length prefix precede the ID of its type. */
const MODULE_ID_OFFSET = 2;

/** The name of a module's type, or else the number of the RDB type. */
export function payloadKind(payload: Uint8Array): string {
  if (payload[0] !== RDB_MODULE_2) return String(payload[0]);
  const view = new DataView(payload.buffer, payload.byteOffset);
  return moduleTypeName(view.getBigUint64(MODULE_ID_OFFSET));
}
