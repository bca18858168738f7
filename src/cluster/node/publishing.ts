/**
 * Messages of PUBLISH and SPUBLISH, which reach the subscribers at all nodes of the
 * cluster, or at those of the node's own shard. Their replies count the receivers at
 * the node itself, as in Redis.
 */

import { Broadcasts } from "../bus/broadcasts.ts";
import type { Links } from "../bus/links.ts";
import type { ClusterView } from "../topology/view.ts";
import type { Server } from "../../server/server.ts";
import { optionsOf } from "../options.ts";

type PublishingHost = Pick<Server, "config" | "pubsub">;

/** Sends published messages to the other nodes, and delivers theirs. */
export class Publishing {
  readonly #broadcasts: Broadcasts;
  /** Nodes besides this one: of the cluster, and of the shard. */
  #all: readonly string[] = [];
  #ofShard: readonly string[] = [];

  constructor(
    server: PublishingHost,
    links: Links,
    onShardMessage: (channel: Uint8Array, message: Uint8Array) => void,
  ) {
    const { pubsub } = server;
    this.#broadcasts = new Broadcasts(
      links,
      pubsub.receive,
      () => optionsOf(server).clusterLinkSendbufLimit,
    );
    pubsub.sendElsewhere = (audience, channel, message) => {
      if (audience === "shard") onShardMessage(channel, message);
      const nodes = audience === "shard" ? this.#ofShard : this.#all;
      this.#broadcasts.publish(nodes, audience, channel, message);
    };
  }

  follow({ me, nodes, myShard: { master, replicas } }: ClusterView): void {
    const isOther = (node: string) => node !== me;
    this.#all = [...nodes.keys()].filter(isOther);
    this.#ofShard = [master, ...replicas].map(({ id }) => id).filter(isOther);
  }

  /** Bytes that wait for a node, besides those that its link has taken. */
  waitingBytes(node: string): number {
    return this.#broadcasts.waitingBytes(node);
  }

  /** How often a link was closed, because too much waited for the node. */
  get overflowCount(): number {
    return this.#broadcasts.overflowCount;
  }
}
