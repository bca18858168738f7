/**
 * Slots that another shard has given up with CLUSTER DELSLOTS or FLUSHSLOTS. As in Redis,
 * CLUSTER SLOTS and SHARDS keep listing them under that shard, here until they have an
 * owner again or `cluster-node-timeout` has passed. A client that fetches the map between
 * DELSLOTS and ADDSLOTS therefore finds no gap, which some libraries refuse. No routing and
 * no decision about data rests on this.
 */

import type { Clock } from "../../base/interfaces.ts";
import { ownedSlotsOf } from "../topology/slots.ts";
import type { ClusterView, ShardView } from "../topology/view.ts";
import type { Config } from "../../config/mod.ts";

/** Dependencies of {@linkcode DeletedSlots}. */
export interface DeletedSlotsParts {
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly config: Config;
}

/** The shard that gave a slot up, and the monotonic time at which this node learned of it. */
interface Deletion {
  readonly shard: string;
  readonly sinceMs: number;
}

/** The slots that other shards have given up recently. */
export class DeletedSlots {
  readonly #parts: DeletedSlotsParts;
  /** By slot. */
  readonly #deletions = new Map<number, Deletion>();

  constructor(parts: DeletedSlotsParts) {
    this.#parts = parts;
  }

  /** To be called with each view that takes the place of another. */
  follow(view: ClusterView, before: ClusterView): void {
    const { owners, shards } = view.document;
    const former = before.document.owners;
    if (owners === former) return;
    if (!ownedSlotsOf(owners).owners.includes(undefined)) {
      return this.#deletions.clear();
    }
    const sinceMs = this.#parts.clock.monotonicMs();
    for (let slot = 0; slot < owners.length; slot++) {
      const shard = former[slot];
      if (owners[slot] !== undefined) this.#deletions.delete(slot);
      else if (shard !== undefined && shards.has(shard)) {
        this.#deletions.set(slot, { shard, sinceMs });
      }
    }
  }

  /** The shards of the present view, each with the slots that it is listed for. */
  listedShards(
    { document, myShard, shards }: ClusterView,
  ): readonly ShardView[] {
    const { clock, config: { values } } = this.#parts;
    const oldestMs = clock.monotonicMs() - values.clusterNodeTimeout;
    for (const [slot, { shard, sinceMs }] of this.#deletions) {
      if (sinceMs <= oldestMs || shard === myShard.id) {
        this.#deletions.delete(slot);
      }
    }
    if (this.#deletions.size === 0) return shards;
    const { ranges } = ownedSlotsOf(
      document.owners.map((owner, slot) =>
        owner ?? this.#deletions.get(slot)?.shard
      ),
    );
    return shards.map((shard) => ({
      ...shard,
      slots: ranges.get(shard.id) ?? [],
    }));
  }
}
