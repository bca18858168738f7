/**
 * The cluster as commands see it: which shard has which slot, and which node runs
 * the commands of which shard. It does not change; another takes its place.
 */

/** No shard. */
export const NOBODY = -1;

/** A shard of a cluster. */
export interface MappedShard {
  readonly id: string;
  /** The node that runs its commands; undefined while none does. */
  readonly leader: string | undefined;
  /** All of its nodes. */
  readonly nodes: readonly string[];
}

/** A shard that has slots, and so may have data. */
export interface ShardPlace {
  readonly id: string;
  /** One of its slots. */
  readonly slot: number;
  /** 0 if this node leads it, 2 if its leader has gone, and otherwise 1. */
  readonly distance: number;
}

/** Everything that a map follows from. */
export interface MapSources {
  /** The node whose map it is. */
  readonly self: string;
  readonly shards: readonly MappedShard[];
  /** For each slot the place of its owner in `shards`, or NOBODY. */
  readonly owners: Int16Array;
  /** Nodes that have been missing for long. */
  readonly gone: ReadonlySet<string>;
  /** Nodes that are in the in-sync sets of their shards. */
  readonly inSync: ReadonlySet<string>;
  /** For each slot that moves key by key, the place of its target in `shards`. */
  readonly targets: ReadonlyMap<number, number>;
}

/** Maps slots to shards, and shards to their leaders. */
export class ClusterMap {
  /** The shard that this node leads, or NOBODY. */
  readonly own: number;
  readonly shardCount: number;
  /** Slots that some shard has. */
  readonly slotCount: number;
  /** No other node has slots. */
  readonly isAlone: boolean;
  readonly hasOpenSlots: boolean;
  readonly places: readonly ShardPlace[];
  /** The nodes that run commands, and all of them. */
  readonly leaders: readonly string[];
  readonly nodes: ReadonlySet<string>;

  constructor(readonly sources: MapSources) {
    const { self, shards, owners, gone, targets } = sources;
    this.hasOpenSlots = targets.size > 0;
    this.leaders = shards.flatMap(({ leader }) => leader ?? []);
    this.own = shards.findIndex(({ leader }) => leader === self);
    this.places = shards.flatMap(({ id, leader = "" }, index) => {
      const slot = owners.indexOf(index);
      const distance = leader === self ? 0 : gone.has(leader) ? 2 : 1;
      return slot < 0 ? [] : [{ id, slot, distance }];
    });
    this.shardCount = this.places.length;
    this.slotCount = owners.filter((owner) => owner !== NOBODY).length;
    this.isAlone = this.places.every(({ distance }) => distance === 0);
    this.nodes = new Set(shards.flatMap(({ nodes }) => nodes));
  }

  ownerOf(slot: number): number {
    return this.sources.owners[slot];
  }

  /** The node that runs the commands for a slot, if there is one. */
  leaderOf(slot: number): string | undefined {
    const owner = this.sources.owners[slot];
    return owner === NOBODY ? undefined : this.sources.shards[owner].leader;
  }

  /** The shard to which a slot is moving key by key, or NOBODY. */
  targetOf(slot: number): number {
    if (!this.hasOpenSlots) return NOBODY;
    return this.sources.targets.get(slot) ?? NOBODY;
  }

  leaderOfShard(shard: number): string | undefined {
    return this.sources.shards[shard].leader;
  }

  /** The way to a slot's owner, or to where the slot is moving; undefined without an owner. */
  scannerOf(slot: number, isTarget: boolean): number | string | undefined {
    if (this.ownerOf(slot) === NOBODY) return undefined;
    const target = isTarget ? this.targetOf(slot) : NOBODY;
    if (target === NOBODY) return slot;
    const { id, leader } = this.sources.shards[target];
    return this.places.find((place) => place.id === id)?.slot ?? leader;
  }
}
