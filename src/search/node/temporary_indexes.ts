/**
 * Deletes `TEMPORARY` indexes with their keys, once they have not been used for their time.
 * In a cluster, each master deletes its own keys when the index is idle on all nodes, and
 * the index is dropped when it is also empty on all.
 */

import type { ClusterNode } from "../../cluster/node/cluster_node.ts";
import { dropIndex } from "../catalog/changes.ts";
import type { ClusterCatalog } from "./cluster_catalog.ts";
import { deleteKeysInSlices } from "./delete_keys.ts";
import type { Indexes } from "./indexes.ts";
import { INDEXED_DB, type LiveIndex } from "./live_index.ts";

const CHECK_MS = 100;
/** The pause after an attempt that has left the index. */
const RETRY_MS = 1000;
const QUESTION = "search-expiry";

type Stage = "idle" | "empty";

export class TemporaryIndexes {
  readonly #indexes: Indexes;
  readonly #retryMs = new WeakMap<LiveIndex, number>();
  #cluster: { node: ClusterNode; catalog: ClusterCatalog } | undefined;
  #checkMs = 0;

  constructor(indexes: Indexes) {
    this.#indexes = indexes;
  }

  joinCluster(node: ClusterNode, catalog: ClusterCatalog): void {
    this.#cluster = { node, catalog };
    node.links.answer(QUESTION, (text) => {
      const [stage, name] = JSON.parse(text);
      const index = this.#indexes.find(name);
      return index !== undefined && this.#hasReached(stage, index) ? "" : "no";
    });
  }

  /** To be called by the cron. */
  work(): void {
    const { catalog, server } = this.#indexes;
    const nowMs = server.clock.monotonicMs();
    if (nowMs < this.#checkMs || !this.#mayWrite) return;
    this.#checkMs = nowMs + CHECK_MS;
    for (const [name, { schema }] of catalog.indexes) {
      if (schema.idleSeconds === undefined) continue;
      const index = this.#indexes.find(name)!;
      if (
        nowMs < (this.#retryMs.get(index) ?? 0) ||
        !this.#hasReached("idle", index)
      ) continue;
      this.#retryMs.set(index, Infinity);
      this.#expire(index).then(() =>
        this.#retryMs.set(index, server.clock.monotonicMs() + RETRY_MS)
      );
    }
  }

  get #mayWrite(): boolean {
    const { isSettled, pause, state } = this.#indexes.server;
    return isSettled && pause.mode === undefined && !state.followsMaster &&
      !state.isLoading;
  }

  #hasReached(stage: Stage, index: LiveIndex): boolean {
    const idleMs = this.#indexes.server.clock.nowMs() - index.usedMs;
    return !index.isDropped && index.progress.isComplete &&
      idleMs >= (index.schema.idleSeconds ?? Infinity) * 1000 &&
      (stage === "idle" || index.engine.documentCount === 0);
  }

  async #othersHaveReached(stage: Stage, name: string): Promise<boolean> {
    const peers = this.#cluster?.node.catalog.peers;
    return (await peers?.confirm(QUESTION, JSON.stringify([stage, name])))
      ?.isUnanimous ?? true;
  }

  async #expire(index: LiveIndex): Promise<void> {
    const { server } = this.#indexes;
    const { name } = index.schema;
    const isIdle = (): boolean => this.#hasReached("idle", index);
    if (!await this.#othersHaveReached("idle", name) || !isIdle()) return;
    await deleteKeysInSlices(server, INDEXED_DB, index, isIdle);
    if (!await this.#othersHaveReached("empty", name)) return;
    if (!this.#mayWrite || !this.#hasReached("empty", index)) return;
    if (this.#cluster !== undefined) return this.#cluster.catalog.drop(name);
    this.#indexes.change(dropIndex(this.#indexes.catalog, [name]), false);
    server.effects.emit(INDEXED_DB, ["FT.DROPINDEX", name]);
    server.effects.close();
  }
}
