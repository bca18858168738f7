/**
 * Moves of this node into another shard that nobody asks for
 * (`cluster-allow-replica-migration`): src/cluster/topology/voluntary_moves.ts says which.
 */

import type { ClusterView, ShardView } from "../topology/view.ts";
import {
  orphansOf,
  spareReplica,
  successorOf,
} from "../topology/voluntary_moves.ts";
import { hasEnded } from "../slot_migration/node/move_tasks.ts";
import type { LocalNode } from "./local_node.ts";
import type { NodeMoves } from "../slot_migration/node/node_moves.ts";
import type { ClusterChanges } from "./changes.ts";
import { optionsOf } from "../options.ts";

/** A master's own replicas may come back within this time, as in Redis. */
const ORPHANED_MS_MIN = 5000;
/** Keys that the node still has may have to go first. */
const RETRY_MS = 1000;

/** Makes this node a replica of an orphaned master, or of the one that took its last slots. */
export class VoluntaryMoves {
  readonly #node: LocalNode;
  readonly #changes: ClusterChanges;
  readonly #moves: NodeMoves;
  /** Shard that has taken the last slots of this node's. */
  #successor: string | undefined = undefined;
  /** Since when masters have no replica that runs, by their shards. */
  #orphanedMs: ReadonlyMap<string, number> = new Map();
  #isMoving = false;
  #isClosed = false;
  #timer: ReturnType<typeof setTimeout> | undefined = undefined;

  constructor(node: LocalNode, changes: ClusterChanges, moves: NodeMoves) {
    this.#node = node;
    this.#changes = changes;
    this.#moves = moves;
  }

  /** To be called with each view that takes the place of another. */
  follow(view: ClusterView, before: ClusterView): void {
    const isSameShard = view.myShard.id === before.myShard.id;
    if (!isSameShard || view.myShard.slotCount > 0) this.#successor = undefined;
    this.#successor = successorOf(view, before)?.id ?? this.#successor;
    const nowMs = this.#node.server.clock.monotonicMs();
    this.#orphanedMs = new Map(
      orphansOf(view).map(({ id }) => [id, this.#orphanedMs.get(id) ?? nowMs]),
    );
    this.#look();
  }

  #look(): void {
    clearTimeout(this.#timer);
    const values = optionsOf(this.#node.server);
    const isIdle = this.#successor === undefined && this.#orphanedMs.size === 0;
    if (this.#isMoving || this.#isClosed || isIdle) return;
    if (
      values.clusterAllowReplicaMigration && this.#moves.tasks.every(hasEnded)
    ) {
      const shard = this.#successorShard() ?? this.#orphan();
      if (shard !== undefined) this.#moveTo(shard);
    }
    this.#timer = setTimeout(() => this.#look(), RETRY_MS);
  }

  #successorShard(): ShardView | undefined {
    return this.#node.view.shards.find(({ id }) => id === this.#successor);
  }

  /** A master that has been without replicas for long, if this node is the one to go. */
  #orphan(): ShardView | undefined {
    const { clock } = this.#node.server;
    const values = optionsOf(this.#node.server);
    const view = this.#node.view;
    if (!view.isOk) return undefined;
    if (spareReplica(view, values.clusterMigrationBarrier) !== view.me) {
      return undefined;
    }
    const sinceMsMax = clock.monotonicMs() - ORPHANED_MS_MIN;
    return view.shards.find(({ id }) =>
      (this.#orphanedMs.get(id) ?? Infinity) < sinceMsMax
    );
  }

  async #moveTo({ id, master }: ShardView): Promise<void> {
    const { log } = this.#node.server;
    this.#isMoving = true;
    const result = await this.#changes.applyOne({
      kind: "replicate",
      master: master.id,
    });
    this.#isMoving = false;
    if ("error" in result) return;
    log.cluster.notice(
      id === this.#successor
        ? `The topology has changed: this node becomes a replica of ${master.id} (${master.facts.nodename})`
        : `Migrating to orphaned master ${master.id}`,
    );
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
  }
}
