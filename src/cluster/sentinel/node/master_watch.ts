/** What a node knows of the master that the Sentinel port names: that of slot 0. */

import { Replication } from "../../../replication/node/replication.ts";
import type { LocalNode } from "../../node/local_node.ts";
import { optionsOf } from "../../options.ts";
import type { ShardView } from "../../topology/view.ts";

/**
 * - `serving`: this node has current evidence that the master serves.
 * - `electing`: it has lost that evidence recently, and expects a successor.
 * - `recorded`: none has come, and the store's record is the best that any node can tell.
 * - `unknown`: other nodes may know better.
 */
export type MasterState = "serving" | "electing" | "recorded" | "unknown";

/** An election may take so long beyond the lease, even if etcd has to elect a leader first. */
const ELECTION_MS = 10_000;
/** The question whether a master holds its lease. */
const SERVES = "serves";
/** A master's word that it does is evidence for so long. */
const CONFIRMATION_MS = 1500;
const QUESTION_INTERVAL_MS = 500;

type WatchingNode = Pick<
  LocalNode,
  "server" | "view" | "links" | "shard" | "health"
>;

/** A node that is cut off keeps its last view, and must not send clients to that master. */
export class MasterWatch {
  readonly #node: WatchingNode;
  /** When the evidence was first missed. */
  #missedMs: number | undefined = undefined;
  #confirmedMs = -Infinity;
  #askedMs = -Infinity;

  constructor(node: WatchingNode) {
    this.#node = node;
    node.links.answer(SERVES, () => String(node.shard.holdsLease));
  }

  /** The longest time in the state `electing`. */
  get electionMsMax(): number {
    return ELECTION_MS + optionsOf(this.#node.server).clusterFailoverTimeout;
  }

  /** To be called periodically, and whenever the state matters. */
  poll(): MasterState {
    const { view, health, links, server } = this.#node;
    const shard = view.ownerOf(0);
    if (shard === undefined) return "unknown";
    const nowMs = server.clock.monotonicMs();
    if (this.#serves(shard, nowMs)) {
      this.#missedMs = undefined;
      return "serving";
    }
    this.#missedMs ??= nowMs;
    const hasStore = health.storeState === "available";
    const isIsolated = !hasStore &&
      !view.nodes.keys().some((id) => links.isLinked(id));
    if (!isIsolated && nowMs - this.#missedMs < this.electionMsMax) {
      return "electing";
    }
    return hasStore ? "recorded" : "unknown";
  }

  #serves(shard: ShardView, nowMs: number): boolean {
    const { view, health, links, server } = this.#node;
    const { master } = shard;
    if (master.id === view.me) return this.#node.shard.holdsLease;
    // A replica that is joining or loading has no stream yet, though the master serves.
    const isReplica = shard.inSync.includes(view.me) && !server.state.isLoading;
    const link = server.get(Replication).master?.state;
    const isInTouch = isReplica
      ? link === "connected" || link === "sync"
      : links.isLinked(master.id);
    if (!isInTouch) return false;
    if (health.storeState === "available") {
      this.#confirmedMs = nowMs;
      return isReplica || master.health === "online";
    }
    // Both may be cut off from the rest, or only the store may be down.
    if (nowMs - this.#askedMs >= QUESTION_INTERVAL_MS) {
      this.#askedMs = nowMs;
      links.ask(master.id, SERVES, "").then((answer) => {
        if (answer === "true") this.#confirmedMs = nowMs;
      }, () => {});
    }
    return nowMs - this.#confirmedMs < CONFIRMATION_MS;
  }
}
