/** Metrics of all shards of the source, as their masters and their followers have them. */

import type { Clock } from "../../../base/interfaces.ts";
import type { Info } from "../../common/server.ts";
import type { Cluster } from "../../common/cluster/cluster.ts";
import type { ClusterNode } from "../../common/cluster/cluster_map.ts";
import type { ShardMetrics } from "./progress.ts";
import type { Shards } from "./shards.ts";

/** A master may be busy for so long before it is said not to answer. */
const SILENCE_MS_MAX = 5000;

/** Polls the source's masters, and keeps the last answer of one that is silent. */
export class ClusterMetrics {
  readonly #cluster: Cluster;
  readonly #shards: Shards;
  readonly #clock: Clock;
  /** The latest answers, by the ids of the masters. */
  readonly #infos = new Map<string, { info: Info; atMs: number }>();

  constructor(cluster: Cluster, shards: Shards, clock: Clock) {
    this.#cluster = cluster;
    this.#shards = shards;
    this.#clock = clock;
  }

  /** Asks all masters first, so that a follower never seems to be ahead. */
  async ask(): Promise<ShardMetrics[]> {
    const { masters } = this.#cluster.map;
    await this.#cluster.ask(masters, async (server, { id }) => {
      const info = await server.info();
      // It may be too late for this time, but not for the next.
      this.#infos.set(id, { info, atMs: this.#clock.monotonicMs() });
    });
    return masters.map((master) => this.#metricsOf(master));
  }

  #metricsOf(master: ClusterNode): ShardMetrics {
    const answer = this.#infos.get(master.id);
    const follower = this.#shards.followerOf(master);
    const { owners } = this.#cluster.map;
    const keys = answer?.info.keys ?? 0;
    const slots = owners.filter((owner) => owner === master).length;
    const confirmedOffset = follower?.confirmedOffset ?? 0;
    const silentMs = this.#clock.monotonicMs() - (answer?.atMs ?? -Infinity);
    return {
      name: `${master.host}:${master.port}`,
      keys,
      doneKeys: follower?.doneKeys(keys, slots) ?? 0,
      isCopied: follower?.isCopied === true,
      streamOffset: answer?.info.number("master_repl_offset") ??
        confirmedOffset,
      confirmedOffset,
      copiedBytes: follower?.copiedBytes ?? 0,
      problem: silentMs > SILENCE_MS_MAX
        ? "not responding"
        : follower === undefined
        ? "not replicating yet"
        : follower.problem,
    };
  }
}
