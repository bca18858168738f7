/**
 * The cluster that is moved to: which node has a slot, and whether that may have lost
 * something.
 */

import type { Clock, Stream } from "../../../../base/interfaces.ts";
import { SLOTS } from "../../../../base/key_slot.ts";
import type { Endpoint } from "../../options.ts";
import type { Cluster } from "../cluster.ts";
import type { ClusterMap, ClusterNode } from "../cluster_map.ts";
import type { KeyId } from "../shard/key_id.ts";
import { keyIdOf } from "../shard/key_id.ts";
import { keySlot } from "../../../../base/key_slot.ts";
import type { Order } from "../orders.ts";
import type { Server } from "../../server.ts";
import { TargetNode } from "./target_node.ts";

/** Dependencies of {@linkcode Target}. */
export interface TargetParts {
  readonly clock: Clock;
  readonly cluster: Cluster;
  open(endpoint: Endpoint): Promise<Stream>;
  /** A key, or fields of it, expired at the target. */
  onExpired(slot: number, id: KeyId): void;
  onOrder(order: Order): void;
  /** Nodes are connected, or not any more, or have other slots. */
  onChange(): void;
}

/** Nodes by slot. Never changed: another takes its place. */
export type Routes = readonly (TargetNode | undefined)[];

/** See the top of the file. */
export class Target {
  readonly #parts: TargetParts;
  /** By their ids. */
  readonly #nodes = new Map<string, TargetNode>();
  #routes: Routes = new Array(SLOTS).fill(undefined);
  #map: ClusterMap | undefined = undefined;
  /** By slot: counts the times that keys of it may have been lost. */
  #losses: Uint32Array<ArrayBuffer> = new Uint32Array(SLOTS);

  constructor(parts: TargetParts) {
    this.#parts = parts;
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
    const { map } = this.#parts.cluster;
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
    this.#parts.onChange();
  }

  #nodeOf(owner: ClusterNode): TargetNode {
    let node = this.#nodes.get(owner.id);
    if (node === undefined) {
      const { clock, cluster, open, onExpired, onOrder, onChange } =
        this.#parts;
      node = new TargetNode(cluster.endpointOf(owner), {
        clock,
        open,
        onExpired: (db, key) => onExpired(keySlot(key), keyIdOf(db, key)),
        onOrder,
        onChange,
      });
      this.#nodes.set(owner.id, node);
    }
    return node;
  }

  /** Gives a node the settings back that it had. */
  async restore(server: Server): Promise<void> {
    const { host, port } = server.endpoint;
    const node = this.nodes.find(({ endpoint }) =>
      endpoint.host === host && endpoint.port === port
    );
    for (const [name, value] of node?.settingsBefore ?? []) {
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
  const wasReplica = before.nodes.get(owner.id)?.masterId === old.id;
  return wasReplica || map.nodes.get(old.id)?.isMaster !== true;
}
