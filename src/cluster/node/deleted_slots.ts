/**
 * Slots that another shard has given up with CLUSTER DELSLOTS or FLUSHSLOTS. As in Redis,
 * CLUSTER SLOTS keeps listing them under that shard, here until they have an owner again or
 * a minute has passed. A client that fetches the map between DELSLOTS and ADDSLOTS therefore
 * finds no gap. The other replies, routing and decisions about data follow the document.
 */

import type { Clock } from "../../base/interfaces.ts";
import { ownedSlotsOf } from "../../base/slot_ranges.ts";
import type { ClusterView, ShardView } from "../topology/view.ts";

/** A deleted slot is listed for so long at most. */
const LISTED_MS = 60_000;

/** The shard that gave a slot up, and the monotonic time at which this node learned of it. */
interface Deletion {
  readonly shard: string;
  readonly sinceMs: number;
}

/** The slots that other shards have given up recently. */
export class DeletedSlots {
  readonly #clock: Pick<Clock, "monotonicMs">;
  /** By slot. */
  readonly #deletions = new Map<number, Deletion>();

  constructor(clock: Pick<Clock, "monotonicMs">) {
    this.#clock = clock;
  }

  /** To be called with each view that takes the place of another. */
  follow(view: ClusterView, before: ClusterView): void {
    const { owners, shards } = view.document;
    const former = before.document.owners;
    if (owners === former) return;
    if (!ownedSlotsOf(owners).owners.includes(undefined)) {
      return this.#deletions.clear();
    }
    const sinceMs = this.#clock.monotonicMs();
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
    const oldestMs = this.#clock.monotonicMs() - LISTED_MS;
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
