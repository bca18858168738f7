/**
 * The shards of the source, each with its follower, as nodes fail and slots move.
 */

import type { Cluster } from "../../common/cluster/cluster.ts";
import type {
  ClusterMap,
  ClusterNode,
} from "../../common/cluster/cluster_map.ts";
import type { CopyContext } from "./shard/context.ts";
import { ShardFollower } from "./shard/shard_follower.ts";

interface Shard {
  readonly follower: ShardFollower;
  /** Id of its master. */
  masterId: string;
}

/** Keeps one follower for each master of the source. */
export class Shards {
  readonly #cluster: Cluster;
  readonly #context: CopyContext;
  #shards: Shard[] = [];
  #map: ClusterMap | undefined = undefined;
  /** Masters that nodes have followed, by their ids. */
  readonly #followed = new Map<string, string>();

  constructor(cluster: Cluster, context: CopyContext) {
    this.#cluster = cluster;
    this.#context = context;
  }

  get followers(): readonly ShardFollower[] {
    return this.#shards.map(({ follower }) => follower);
  }

  /** The follower of a master's shard. */
  followerOf({ id }: ClusterNode): ShardFollower | undefined {
    return this.#shards.find(({ masterId }) => masterId === id)?.follower;
  }

  /** Takes the cluster's latest map. */
  update(): void {
    const { map } = this.#cluster;
    if (map === this.#map) return;
    this.#map = map;
    const slots = new Map<string, Set<number>>();
    map.owners.forEach((owner, slot) => {
      if (owner) slots.getOrInsertComputed(owner.id, () => new Set()).add(slot);
    });
    const shards = map.masters.map((master) => this.#shardOf(master, slots));
    for (const { follower } of this.#shards) {
      if (!shards.some((shard) => shard.follower === follower)) {
        follower.close();
      }
    }
    this.#shards = shards;
    for (const { follower, masterId } of shards) {
      follower.own(slots.get(masterId)!);
    }
    for (const { id, master } of map.nodes.values()) {
      if (master !== undefined) this.#followed.set(id, master);
    }
  }

  #shardOf(
    master: ClusterNode,
    slots: ReadonlyMap<string, unknown>,
  ): Shard {
    const endpoint = this.#cluster.endpointOf(master);
    const shard = this.#shards.find(({ masterId }) => masterId === master.id) ??
      // A replica has taken over.
      this.#shards.find(({ masterId }) =>
        masterId === this.#followed.get(master.id) && !slots.has(masterId)
      );
    if (shard === undefined) {
      // Keys of a shard that comes later may have been moved there.
      const isFirst = this.#shards.length === 0;
      const follower = new ShardFollower(this.#context, endpoint, isFirst);
      follower.run().catch((error) => this.#context.onCrash(error));
      return { follower, masterId: master.id };
    }
    const { host, port } = shard.follower.endpoint;
    if (host !== endpoint.host || port !== endpoint.port) {
      shard.follower.follow(endpoint);
    }
    shard.masterId = master.id;
    return shard;
  }

  close(): void {
    for (const follower of this.followers) follower.close();
  }
}
