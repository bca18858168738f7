/**
 * The cluster as commands see it: which shard has which slot, and which node runs
 * the commands of which shard. It does not change; another takes its place.
 */

import type { Places, ShardPlace } from "./divided.ts";
import type { NodeMap } from "./pipeline.ts";
import { type Division, NOBODY } from "./plan.ts";

/** A shard of a cluster. */
export interface MappedShard {
  readonly id: string;
  /** The node that runs its commands; undefined while none does. */
  readonly leader: string | undefined;
  /** All of its nodes. */
  readonly nodes: readonly string[];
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
  readonly inSync?: ReadonlySet<string>;
  /** For each slot that moves key by key, the place of its target in `shards`. */
  readonly targets?: ReadonlyMap<number, number>;
  /** The version of the format `transactions` that every node reads. */
  readonly transactions?: number;
}

/** See the top of the file. */
export class ClusterMap implements Division, NodeMap, Places {
  readonly own: number;
  readonly shardCount: number;
  /** Slots that some shard has. */
  readonly slotCount: number;
  /** This node leads the only shard that has slots. */
  readonly isAlone: boolean;
  readonly hasTransactions: boolean;
  readonly spansShards: boolean;
  /** Every node reads version 2 of the format `transactions`. */
  readonly isCurrent: boolean;
  /** Every node reads version 3, which has these two. */
  readonly joinsShares: boolean;
  readonly votesEarly: boolean;
  readonly hasOpenSlots: boolean;
  readonly #targets: ReadonlyMap<number, number> | undefined;
  readonly #shards: readonly MappedShard[];
  readonly #owners: Int16Array;
  readonly #gone: ReadonlySet<string>;
  readonly #inSync: ReadonlySet<string> | undefined;
  readonly #places: readonly ShardPlace[];
  readonly #nodes: ReadonlySet<string>;

  constructor(sources: MapSources) {
    const { self, shards, owners, gone, inSync, targets } = sources;
    this.#targets = targets;
    this.hasOpenSlots = (targets?.size ?? 0) > 0;
    this.#shards = shards;
    this.#owners = owners;
    this.#gone = gone;
    this.#inSync = inSync;
    this.own = shards.findIndex(({ leader }) => leader === self);
    this.#places = shards.flatMap(({ id, leader = "" }, index) => {
      const slot = owners.indexOf(index);
      const distance = leader === self ? 0 : gone.has(leader) ? 2 : 1;
      return slot < 0 ? [] : [{ id, slot, distance }];
    });
    this.shardCount = this.#places.length;
    let slotCount = 0;
    for (let slot = 0; slot < owners.length; slot++) {
      if (owners[slot] !== NOBODY) slotCount++;
    }
    this.slotCount = slotCount;
    const { transactions = 0 } = sources;
    this.isAlone = this.shardCount === 1 && this.#places[0].distance === 0;
    this.hasTransactions = transactions >= 1 && this.shardCount > 0;
    this.spansShards = this.hasTransactions && !this.isAlone;
    this.isCurrent = transactions >= 2;
    this.joinsShares = this.votesEarly = transactions >= 3;
    this.#nodes = new Set(shards.flatMap(({ nodes }) => nodes));
  }

  ownerOf(slot: number): number {
    return this.#owners[slot];
  }

  leaderOf(slot: number): string | undefined {
    const owner = this.#owners[slot];
    return owner === NOBODY ? undefined : this.#shards[owner].leader;
  }

  /** The shard to which a slot is moving key by key, or NOBODY. */
  targetOf(slot: number): number {
    return this.hasOpenSlots ? this.#targets!.get(slot) ?? NOBODY : NOBODY;
  }

  idOf(shard: number): string {
    return this.#shards[shard].id;
  }

  leaderOfShard(shard: number): string | undefined {
    return this.#shards[shard].leader;
  }

  has(node: string): boolean {
    return this.#nodes.has(node);
  }

  isGone(node: string): boolean {
    return this.#gone.has(node);
  }

  isInSync(node: string): boolean {
    return this.#inSync?.has(node) ?? false;
  }

  /** Nodes that run commands. */
  leaders(): readonly string[] {
    return this.#shards.flatMap(({ leader }) => leader ?? []);
  }

  shards(): readonly ShardPlace[] {
    return this.#places;
  }

  scannerOf(slot: number, isTarget: boolean): number | string | undefined {
    if (this.ownerOf(slot) === NOBODY) return undefined;
    const target = isTarget ? this.targetOf(slot) : NOBODY;
    if (target === NOBODY) return slot;
    const { id, leader } = this.#shards[target];
    return this.#places.find((place) => place.id === id)?.slot ?? leader;
  }

  replicas(): readonly string[] {
    const leaders = this.#places.map(({ slot }) => this.leaderOf(slot));
    return [...this.#nodes].filter((node) => !leaders.includes(node));
  }
}
