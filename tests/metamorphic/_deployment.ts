/** The servers of one side of the comparison: a single server or a cluster, with replicas or without. */

import type { SimulatedServer, World } from "../_support/simulation/mod.ts";
import { limitHeap } from "../_support/simulation/small_heap.ts";
import {
  addReplicas,
  startCluster,
  startNode,
  untilAgreed,
  untilInSync,
} from "../unit/cluster/node/_nodes.ts";
import {
  type Configuration,
  referenceSettings,
  subjectSettings,
} from "./_configuration.ts";

const SMALL_HEAP_MIB = 64;

export const isMaster = ({ server }: SimulatedServer) =>
  server !== undefined && !server.state.followsMaster;

function setLane(node: SimulatedServer, isEnabled: boolean): void {
  node.onServing = (server) => {
    server.config.assign("fast-lane", [isEnabled ? "yes" : "no"]);
    server.updateAdmission();
  };
  node.onServing(node.server!);
}

export class Deployment {
  /** Conditions that hold once the work that events have started is done. */
  readonly pending = new Map<string, () => boolean | Promise<boolean>>();

  private constructor(
    readonly world: World,
    /** The nodes of each shard. A single server and its replica are one shard. */
    readonly shards: SimulatedServer[][],
    readonly isCluster: boolean,
    readonly configuration: Configuration,
  ) {}

  static async reference(world: World, configuration: Configuration) {
    const node = await world.start(
      "reference",
      referenceSettings(configuration),
    );
    setLane(node, false);
    return new Deployment(world, [[node]], false, configuration);
  }

  static async subject(world: World, configuration: Configuration) {
    const settings = subjectSettings(configuration);
    const isCluster = configuration.shards > 0;
    const masters = isCluster
      ? await startCluster(world, configuration.shards, settings)
      : [await world.start("first", settings)];
    const deployment = new Deployment(world, [], isCluster, configuration);
    for (const master of masters) await deployment.#addShardOf(master);
    await deployment.settle();
    return deployment;
  }

  async #addShardOf(master: SimulatedServer): Promise<void> {
    const { world, configuration } = this;
    const settings = subjectSettings(configuration);
    const shard = [master];
    if (configuration.hasReplicas && this.isCluster) {
      shard.push(...await addReplicas(world, master, 1, settings));
    } else if (configuration.hasReplicas) {
      shard.push(await world.start("second", settings));
      await shard[1].call("REPLICAOF", master.host, master.port);
    }
    for (const node of shard) {
      setLane(node, configuration.hasLane);
      if (configuration.hasSmallHeap) limitHeap(node, SMALL_HEAP_MIB);
    }
    this.shards.push(shard);
  }

  /** Adds a shard without slots to a cluster, and returns its master. */
  async addShard(): Promise<SimulatedServer> {
    const { world, configuration, masters: [{ host, port }] } = this;
    const name = `added${world.servers.length}`;
    const master = await startNode(world, name, subjectSettings(configuration));
    await master.call("CLUSTER", "MEET", host, port);
    await untilAgreed(world, [...this.nodes, master]);
    await this.#addShardOf(master);
    await this.settle();
    return master;
  }

  get nodes(): SimulatedServer[] {
    return this.shards.flat();
  }

  get masters(): SimulatedServer[] {
    return this.nodes.filter(isMaster);
  }

  get replicas(): SimulatedServer[] {
    return this.nodes.filter((node) => !isMaster(node));
  }

  /** One of the nodes that take every command. */
  entry(number: number): SimulatedServer {
    const nodes = this.isCluster ? this.nodes : this.masters;
    return nodes[number % nodes.length];
  }

  /** Waits for the work that events have started. */
  async finish(): Promise<void> {
    if (this.pending.size > 0) await this.settle();
  }

  /** Waits until that is done, and the replicas have every write. */
  async catchUp(): Promise<void> {
    const { world } = this;
    for (const [what, isDone] of this.pending) await world.until(what, isDone);
    for (const shard of this.shards.filter(({ length }) => length > 1)) {
      await world.until("the replica has caught up", () => isInSync(shard));
    }
  }

  /** Also waits until the nodes of a cluster agree, and any replica may lead. */
  async settle(): Promise<void> {
    await this.catchUp();
    this.pending.clear();
    if (!this.isCluster) return;
    for (const shard of this.shards.filter(({ length }) => length > 1)) {
      await untilInSync(this.world, shard.find(isMaster)!, shard.length);
    }
    await untilAgreed(this.world, this.nodes);
  }
}

async function isInSync(shard: readonly SimulatedServer[]): Promise<boolean> {
  const roles = {};
  for (const node of shard) {
    // A node that changes its role may close its connections.
    const role = await node.call("ROLE").catch(() => []);
    roles[role[0]] = role;
  }
  const { master, slave } = roles;
  return slave?.[3] === "connected" && slave[4] === master?.[1];
}
