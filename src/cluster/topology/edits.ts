/** Parts of a document replaced by others, and all that follows from that. */

import type { ClusterDocument, Shard } from "./document.ts";
import { ownedSlotsOf } from "../../base/slot_ranges.ts";

/**
 * The same with other owners. Slots that have changed hands are open no longer; a shard
 * that has got its first ones wants replicas if others have some.
 */
export function withOwners(
  document: ClusterDocument,
  ownerOf: (slot: number, before: string | undefined) => string | undefined,
): ClusterDocument {
  const owners = document.owners.map((owner, slot) => ownerOf(slot, owner));
  const shards = new Map(document.shards);
  const hadSlots = ownedSlotsOf(document.owners).ranges;
  const hasSlots = ownedSlotsOf(owners).ranges;
  const haveReplicas = [...shards.values()].some(({ nodes }) =>
    nodes.length > 1
  );
  for (const shard of shards.values()) {
    const migrating = [...shard.migrating].filter(([slot]) =>
      owners[slot] === shard.id
    );
    const importing = [...shard.importing].filter(([slot]) =>
      owners[slot] !== shard.id
    );
    const wantsReplicas = shard.wantsReplicas ||
      (haveReplicas && !hadSlots.has(shard.id) && hasSlots.has(shard.id));
    if (
      migrating.length === shard.migrating.size &&
      importing.length === shard.importing.size &&
      wantsReplicas === shard.wantsReplicas
    ) continue;
    shards.set(shard.id, {
      ...shard,
      migrating: new Map(migrating),
      importing: new Map(importing),
      wantsReplicas,
    });
  }
  return { ...document, shards, owners };
}

export function withShard(
  document: ClusterDocument,
  shard: Shard,
): ClusterDocument {
  return {
    ...document,
    shards: new Map(document.shards).set(shard.id, shard),
  };
}
