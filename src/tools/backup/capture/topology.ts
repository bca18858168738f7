/**
 * Finds the shards to back up and their masters, across failovers. A server outside a
 * cluster is one shard with its replicas.
 */

import { SLOTS } from "../../../base/key_slot.ts";
import type { Endpoint } from "../../common/address.ts";
import {
  byteStringOf,
  type Connect,
  ServerError,
} from "../../common/server.ts";
import { ClusterMap } from "../../common/cluster/cluster_map.ts";
import { STANDALONE } from "../words.ts";
import { nodeAt, type SourceNode, type Status } from "./source_node.ts";

/** A shard with the addresses of its nodes. */
export interface Shard {
  readonly id: string;
  readonly master: Endpoint;
  readonly replicas: readonly Endpoint[];
}

/** The longest chain of replicas that is followed up to its master. */
const HOPS_MAX = 8;

/** Asks the known nodes for the topology. */
export class Topology {
  readonly #connect: Connect;
  readonly #seed: Endpoint;
  #shards: readonly Shard[] = [];
  /** The node that answered last. */
  #informant: SourceNode | undefined = undefined;
  #turn = 0;

  constructor(seed: Endpoint, connect: Connect) {
    this.#seed = seed;
    this.#connect = connect;
  }

  /**
   * The shards as one node sees them. Rejects with `ServerError` if none answers.
   *
   * @param isInDoubt a master is unusable, and the last informant may be cut off with it
   */
  async refresh(isInDoubt: boolean): Promise<readonly Shard[]> {
    const known = this.#shards.flatMap((one) => [one.master, ...one.replicas]);
    const isCluster = this.#shards.some(({ id }) => id !== STANDALONE);
    const first = isInDoubt && isCluster ? ++this.#turn % known.length : 0;
    const endpoints = [...known.slice(first), ...known.slice(0, first)];
    if (this.#informant !== undefined && !isInDoubt) {
      endpoints.unshift(this.#informant.endpoint);
    }
    let problem: ServerError | undefined;
    for (const endpoint of [...endpoints, this.#seed]) {
      try {
        return this.#shards = await this.#ask(endpoint, HOPS_MAX);
      } catch (error) {
        if (!(error instanceof ServerError)) throw error;
        problem ??= error;
      }
    }
    throw problem;
  }

  async #ask(endpoint: Endpoint, hops: number): Promise<readonly Shard[]> {
    const node = nodeAt(endpoint, this.#connect, this.#informant);
    this.#informant = node;
    const status = await node.status();
    if (status.shards.length > 0) return await shardsOf(node, status);
    if (status.master === undefined) {
      return [{ id: STANDALONE, master: endpoint, replicas: status.replicas }];
    }
    if (hops > 0) return await this.#ask(status.master, hops - 1);
    throw new ServerError(`${node.name} leads to no master`);
  }
}

async function shardsOf(
  server: SourceNode,
  status: Status,
): Promise<Shard[]> {
  const text = byteStringOf(await server.call("CLUSTER", "NODES"));
  const map = new ClusterMap([{ host: server.endpoint.host, text }]);
  // A node that has left the cluster sees only itself.
  if (map.missingSlots === SLOTS) {
    throw new ServerError(
      `The cluster of ${server.name} has no slots assigned`,
    );
  }
  const endpointsOf = (id: string): Endpoint[] => {
    const { host = "", port = 0 } = map.nodes.get(id) ?? {};
    return port === 0 ? [] : [{ ...server.endpoint, host, port }];
  };
  return status.shards.flatMap(([id, masterId, ...replicaIds]) =>
    endpointsOf(masterId).map((master) => (
      { id, master, replicas: replicaIds.flatMap(endpointsOf) }
    ))
  );
}
