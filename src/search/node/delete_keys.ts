/** `FT.DROPINDEX … DD`, on a standalone server and in a cluster. */

import type { Call } from "../../framework/call.ts";
import { checkComplete } from "./completeness.ts";
import { fromBytes } from "../../base/byte_string.ts";
import type { ClusterNode } from "../../cluster/node/cluster_node.ts";
import type { LiveIndex } from "./live_index.ts";
import type { Client } from "../../framework/client.ts";
import { sleep } from "../../base/sleep.ts";
import { runSlice } from "../../base/work.ts";
import { isFetchFailure } from "../../keyspace/mod.ts";
import type { Services } from "../../framework/services.ts";

/** `DEL` commands that are under way at once in a cluster, and the keys of each. */
const DELETIONS_MAX = 16;
const DELETED_KEYS_MAX = 1000;

/** A standalone server deletes more keys than this while other clients are served. */
const AT_ONCE_MAX = 1000;
const PAUSED_MS = 10;

/** Whether `deleteKeysInSlices` is to run before the index is dropped. */
export function hasManyKeys(call: Call, index: LiveIndex): boolean {
  return call.canBlock && !call.isReplay &&
    index.engine.documentCount > AT_ONCE_MAX;
}

/**
 * Deletes the keys that an index has now, each as a write of its own. It ends early if the
 * server becomes a replica, or once `exists` is false.
 */
export async function deleteKeysInSlices(
  services: Services,
  db: number,
  index: LiveIndex,
  exists: () => boolean,
): Promise<void> {
  const keys = index.engine.keys();
  // Merges would rewrite segments that are about to be dropped.
  const mergers = index.engines.map(({ merger }) => merger);
  for (const merger of mergers) merger.pauseCount++;
  try {
    await deleteAll(services, db, keys, exists);
  } finally {
    keys.return(undefined);
    for (const merger of mergers) merger.pauseCount--;
  }
}

async function deleteAll(
  services: Services,
  db: number,
  keys: Iterator<string>,
  exists: () => boolean,
): Promise<void> {
  const { clock, state } = services;
  for (;;) {
    await new Promise<void>((resolve) => services.afterWaitingEvents(resolve));
    if (state.followsMaster || !exists()) return;
    if (!services.isSettled || services.pause.mode !== undefined) {
      await sleep(PAUSED_MS);
      continue;
    }
    services.turns.tick();
    let count = 0;
    let isDone = false;
    try {
      runSlice(clock, () => {
        const next = keys.next();
        if (next.done) isDone = true;
        else deleteKey(services, db, next.value);
        return !isDone && ++count < AT_ONCE_MAX;
      });
      if (isDone) return;
    } catch (error) {
      // The command meets the same failure, and reports it.
      if (!isFetchFailure(error)) throw error;
      return;
    } finally {
      services.settleChanges(undefined);
    }
  }
}

function deleteKey(
  { core, effects, keyspace }: Services,
  db: number,
  key: string,
): void {
  const ptr = keyspace.need(core.putText(key));
  if (keyspace.delete(db, ptr, key.length)) effects.emit(db, ["DEL", key]);
  effects.close();
}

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
