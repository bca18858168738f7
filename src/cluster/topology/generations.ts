/**
 * Generations of slots. A slot's generation grows with each change of its owner or its
 * MIGRATING state, so two documents that have diverged after a loss of the store can be
 * merged slot by slot: each slot is a last-writer-wins register (S9).
 */

import {
  type ClusterDocument,
  documentText,
  generationsOf,
  newShard,
  type Shard,
  shardOf,
} from "./document.ts";
import { withOwners, withShard } from "./edits.ts";
import { withoutNode } from "./members.ts";
import { SLOT_COUNT } from "../../base/slot_ranges.ts";

/** The node to which a slot is being moved key by key, if it is. */
export function migrationTarget(
  { owners, shards }: ClusterDocument,
  slot: number,
): string | undefined {
  return shards.get(owners[slot] ?? "")?.migrating.get(slot);
}

/** `after` as the store is to hold it in the place of `before`: with its changes counted. */
export function successor(
  before: ClusterDocument,
  after: ClusterDocument = before,
): ClusterDocument {
  const generations = generationsOf(after).slice();
  const open = [...before.shards.values(), ...after.shards.values()]
    .flatMap(({ migrating }) => [...migrating.keys()]);
  for (const slot of new Set(open)) {
    const target = migrationTarget(before, slot);
    if (before.owners[slot] !== after.owners[slot]) continue;
    if (target === migrationTarget(after, slot)) continue;
    // Calling a move off also outranks its completion, which the store may have lost.
    generations[slot] += target === undefined ? 1 : 2;
  }
  // No generation is above the count of changes: see `generationsOf`.
  let changes = after.changes + 1;
  for (let slot = 0; slot < SLOT_COUNT; slot++) {
    if (before.owners[slot] !== after.owners[slot]) generations[slot]++;
    changes = Math.max(changes, generations[slot]);
  }
  return { ...after, changes, generations };
}

/** Slots of which `other` has a higher generation than `base`. */
export function newerSlots(
  base: ClusterDocument,
  other: ClusterDocument,
): number[] {
  const [known, told] = [generationsOf(base), generationsOf(other)];
  const slots: number[] = [];
  if (known === told) return slots;
  for (let slot = 0; slot < SLOT_COUNT; slot++) {
    if (told[slot] > known[slot]) slots.push(slot);
  }
  return slots;
}

/** `base` with the slots that are newer in `other`; `base` itself if there are none. */
export function withNewerSlots(
  base: ClusterDocument,
  other: ClusterDocument,
): ClusterDocument {
  const slots = newerSlots(base, other);
  return slots.length === 0 ? base : withSlotsOf(base, other, slots);
}

/** A document with these slots of another, and only the shards that they name. */
export function excerpt(
  document: ClusterDocument,
  slots: readonly number[],
): ClusterDocument {
  return withSlotsOf(NO_SLOTS, document, slots);
}

/** The excerpt of no slots. */
export const NO_SLOTS: ClusterDocument = {
  changes: 0,
  epoch: 0,
  shards: new Map(),
  owners: new Array(SLOT_COUNT).fill(undefined),
  generations: new Uint32Array(SLOT_COUNT),
};

function withSlotsOf(
  base: ClusterDocument,
  other: ClusterDocument,
  slots: readonly number[],
): ClusterDocument {
  const taken = new Set(slots);
  let document = base;
  for (const id of new Set(slots.map((slot) => other.owners[slot]))) {
    if (id !== undefined) document = withOwner(document, other.shards.get(id)!);
  }
  document = withOwners(
    document,
    (slot, owner) => taken.has(slot) ? other.owners[slot] : owner,
  );
  const generations = generationsOf(base).slice();
  const told = generationsOf(other);
  for (const slot of slots) {
    generations[slot] = told[slot];
    document = withMigrationOf(document, other, slot);
  }
  return { ...document, generations };
}

/** The document with a shard that gets slots, whose config epoch may have grown with them. */
function withOwner(document: ClusterDocument, shard: Shard): ClusterDocument {
  const known = document.shards.get(shard.id);
  if (known === undefined) return withMissingShard(document, shard);
  if (shard.epoch <= known.epoch) return document;
  const epoch = Math.max(shard.epoch, document.epoch + 1);
  return { ...withShard(document, { ...known, epoch }), epoch };
}

/** The document with a shard that joined the cluster in changes which it lacks. */
function withMissingShard(
  document: ClusterDocument,
  { id, nodes, epoch }: Shard,
): ClusterDocument {
  const rest = nodes.filter((node) => shardOf(document, node) !== undefined)
    .reduce(withoutNode, document);
  return {
    ...withShard(rest, { ...newShard(id, nodes[0]), nodes, epoch }),
    epoch: Math.max(rest.epoch, epoch),
  };
}

/** The document with a slot's MIGRATING and IMPORTING states as `other` has them. */
function withMigrationOf(
  document: ClusterDocument,
  other: ClusterDocument,
  slot: number,
): ClusterDocument {
  const node = migrationTarget(other, slot);
  if (node === migrationTarget(document, slot)) return document;
  const target = node === undefined ? undefined : shardOf(other, node)!;
  const all = target === undefined || document.shards.has(target.id)
    ? document
    : withMissingShard(document, target);
  const source = all.shards.get(all.owners[slot] ?? "");
  if (source === undefined) return all;
  const migrating = new Map(source.migrating);
  if (target === undefined) {
    migrating.delete(slot);
    return withShard(all, { ...source, migrating });
  }
  // The nodes that `other` names may have left since.
  const importer = all.shards.get(target.id)!;
  migrating.set(slot, shardOf(all, node!) ? node! : importer.nodes[0]);
  const opened = withShard(all, { ...source, migrating });
  const from = target.importing.get(slot);
  if (from === undefined || importer.id === source.id) return opened;
  const importing = new Map(importer.importing)
    .set(slot, shardOf(all, from) ? from : source.nodes[0]);
  return withShard(opened, { ...importer, importing });
}

/** The document as the store is to have it next. */
export function changedText(
  before: ClusterDocument,
  after: ClusterDocument = before,
): string {
  return documentText(successor(before, after));
}
