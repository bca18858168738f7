/** `FT.DROPINDEX … DD`, on a standalone server and in a cluster. */

import type { Call } from "../../framework/call.ts";
import { checkComplete } from "./completeness.ts";
import { fromBytes } from "../../base/byte_string.ts";
import type { ClusterNode } from "../../cluster/node/cluster_node.ts";
import type { LiveIndex } from "./live_index.ts";
import type { Client } from "../../framework/client.ts";

/** `DEL` commands that are under way at once in a cluster, and the keys of each. */
const DELETIONS_MAX = 16;
const DELETED_KEYS_MAX = 1000;

/** Deletes the keys of an index, each with an effect of its own: a replica's index may lack some. */
export function deleteKeys(call: Call, index: LiveIndex): void {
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

/** Deletes the keys of an index by ordinary commands, which obey ACLs, locks and migrations. */
export async function deleteKeysInShards(
  node: ClusterNode,
  client: Client,
  index: string,
): Promise<void> {
  const { queries, server: { core } } = node;
  const bySlot = new Map<number, string[]>();
  const deletions: [number, string[]][] = [];
  const replies = await queries.ask(client, "FT._INSPECT", ["keys", index]);
  for (const reply of replies) {
    for (const key of JSON.parse(fromBytes(reply)) as string[]) {
      const slot = core.slotOf(key);
      // Keys of a slot that moves key by key can be in two shards.
      const keysMax = node.view.ownerOf(slot)?.migrating.has(slot)
        ? 1
        : DELETED_KEYS_MAX;
      if ((bySlot.get(slot)?.length ?? Infinity) > keysMax) {
        bySlot.set(slot, ["DEL"]);
        deletions.push([slot, bySlot.get(slot)!]);
      }
      bySlot.get(slot)!.push(key);
    }
  }
  for (let at = 0; at < deletions.length; at += DELETIONS_MAX) {
    await queries.runAll(
      client,
      deletions.slice(at, at + DELETIONS_MAX),
      false,
    );
  }
}
