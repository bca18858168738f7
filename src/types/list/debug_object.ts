/** The figures of `DEBUG OBJECT` for lists. */

import type { Call } from "../../framework/call.ts";
import { ENCODING_LISTPACK } from "../../core/mod.ts";

/** C's `%.2f`, which rounds what lies in the middle (odd eighths) to even. */
function twoPlaces(value: number): string {
  const isMiddle = value * 8 % 2 === 1;
  const below = Math.floor(value * 100);
  return (isMiddle ? (below + below % 2) / 100 : value).toFixed(2);
}

/** The figures of a quicklist; empty for a list in one listpack. */
export function listFigures(call: Call, entry: number): string {
  const { x } = call;
  if (x.entryEncoding(entry) === ENCODING_LISTPACK) return "";
  const nodes = x.listNodesOf(entry) >>> 0;
  const average = twoPlaces((x.listLengthOf(entry) >>> 0) / nodes);
  return ` ql_nodes:${nodes} ql_avg_node:${average}` +
    ` ql_listpack_max:${x.listFillOf(entry)}` +
    ` ql_compressed:${x.listDepthOf(entry) === 0 ? 0 : 1}` +
    ` ql_uncompressed_size:${x.listDataBytes(entry)}`;
}
