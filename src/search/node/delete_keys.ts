/** `FT.DROPINDEX … DD` on a server that is not in a cluster. */

import type { Call } from "../../framework/call.ts";
import type { SearchIndex } from "../../framework/services/search.ts";
import { checkComplete } from "./completeness.ts";

/** Deletes the keys of an index, each with an effect of its own: a replica's index may lack some. */
export function deleteKeys(call: Call, index: SearchIndex): void {
  const { core, db, keyspace, services } = call;
  services.observers.drain();
  for (const _ of index.backfill(Infinity));
  if (!call.isReplay) checkComplete(index);
  for (const _ of index.expire());
  const keys = [...index.engine.keys()];
  const deleted: string[] = [];
  for (const key of keys) {
    const ptr = keyspace.need(core.putText(key));
    if (!keyspace.delete(db, ptr, key.length)) continue;
    if (deleted.push(key) === 1) {
      call.translate(() => deleted.forEach((one) => call.emit(["DEL", one])));
    }
    call.rewrite(["DEL", key]);
  }
}
