/**
 * The cluster that is moved to: which node has a slot, and whether that may have lost
 * something.
 */

import { SLOTS } from "../../../../base/key_slot.ts";
import { RELAY_CAPABILITY } from "../../../../replication/protocol/mod.ts";
import { ifRefused, type Server } from "../../../common/server.ts";
import type { Cluster } from "../../../common/cluster/cluster.ts";
import type {
  ClusterMap,
  ClusterNode,
} from "../../../common/cluster/cluster_map.ts";
import { type TargetContext, TargetNode } from "./target_node.ts";

/** Nodes by slot. Never changed: another takes its place. */
export type Routes = readonly (TargetNode | undefined)[];

/** The masters of the target by slot, and the losses of each slot. */
export class Target {
  readonly #cluster: Cluster;
  readonly #context: TargetContext;
  /** By their ids. */
  readonly #nodes = new Map<string, TargetNode>();
  #routes: Routes = new Array(SLOTS).fill(undefined);
  #map: ClusterMap | undefined = undefined;
  /** By slot: counts the times that keys of it may have been lost. */
  #losses: Uint32Array<ArrayBuffer> = new Uint32Array(SLOTS);

  constructor(cluster: Cluster, context: TargetContext) {
    this.#cluster = cluster;
    this.#context = context;
  }

  get routes(): Routes {
    return this.#routes;
  }

  get losses(): Uint32Array<ArrayBuffer> {
    return this.#losses;
  }

  get nodes(): readonly TargetNode[] {
    return [...this.#nodes.values()];
  }

  /** Takes the cluster's latest map, and looks after the connections. */
  async maintain(): Promise<void> {
    const { map } = this.#cluster;
    if (map !== this.#map) this.#adopt(map);
    await Promise.all(this.nodes.map((node) => this.#maintain(node)));
  }

  async #maintain(node: TargetNode): Promise<void> {
    const { restarts } = node;
    await node.maintain();
    if (node.restarts === restarts) return;
    const losses = this.#losses.slice();
    this.#routes.forEach((one, slot) => {
      if (one === node) losses[slot]++;
    });
    this.#losses = losses;
  }

  #adopt(map: ClusterMap): void {
    const before = this.#map;
    const routes = map.owners.map((owner) =>
      owner === undefined ? undefined : this.#nodeOf(owner)
    );
    this.#map = map;
    if (routes.every((node, slot) => node === this.#routes[slot])) return;
    const losses = this.#losses.slice();
    if (before !== undefined) {
      map.owners.forEach((owner, slot) => {
        const old = before.owners[slot];
        if (isFailover(before, map, old, owner)) losses[slot]++;
      });
    }
    this.#routes = routes;
    this.#losses = losses;
    const inUse = new Set(routes);
    for (const [id, node] of this.#nodes) {
      if (inUse.has(node)) continue;
      this.#nodes.delete(id);
      node.close();
    }
    this.#context.onChange();
  }

  #nodeOf(owner: ClusterNode): TargetNode {
    return this.#nodes.getOrInsertComputed(
      owner.id,
      () => new TargetNode(this.#cluster.endpointOf(owner), this.#context),
    );
  }

  /** Gives a node the settings back that it had. */
  async restore(server: Server): Promise<void> {
    const { host, port } = server.endpoint;
    const node = this.nodes.find(({ endpoint }) =>
      endpoint.host === host && endpoint.port === port
    );
    if (node === undefined || node.settingsBefore.size === 0) return;
    // AiKv keeps a relay's settings on the node, and out of the cluster's catalog.
    await server.call("REPLCONF", "capa", RELAY_CAPABILITY).catch(
      ifRefused(null),
    );
    for (const [name, value] of node.settingsBefore) {
      await server.call("CONFIG", "SET", name, value);
    }
  }

  close(): void {
    for (const node of this.nodes) node.close();
  }
}

/**
 * Whether a slot's new owner has taken over from the old one, of which it may not
 * have had everything. Else the keys were moved there.
 */
function isFailover(
  before: ClusterMap,
  map: ClusterMap,
  old: ClusterNode | undefined,
  owner: ClusterNode | undefined,
): boolean {
  if (old === undefined || owner === undefined || old.id === owner.id) {
    return false;
  }
  const wasReplica = before.nodes.get(owner.id)?.master === old.id;
  return wasReplica || map.nodes.get(old.id)?.isMaster !== true;
}
