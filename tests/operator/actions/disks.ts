/**
 * Disks that lie: files are rolled back, truncated, repaired or copied between nodes. At least one
 * node of the shard stays honest, and whatever that node has must survive.
 */

import { SimulatedServer } from "../../_support/simulation/mod.ts";
import { QUALITY_DEFAULT } from "../../_support/simulation/network.ts";
import {
  type Directory,
  directoryIn,
  IDENTITY_FILE,
  isData,
  putFiles,
  removeData,
  repair,
} from "../directory.ts";
import type { Load } from "../load.ts";
import type { Node } from "../node.ts";
import type { Site } from "../site.ts";
import { someOf } from "../swarm.ts";
import type { Action, Subject } from "./action.ts";
import { stop } from "./restarts.ts";

/** Changes the files of a stopped node. */
type Lie = () => Promise<void> | void;

/** A full sync over this link lasts long enough to be interrupted. */
const SLOW_LINK = { bytesPerMs: 500, pieceBytesMax: 512, windowBytes: 1024 };

/** Stops nodes in any of the three ways. */
async function halt(site: Site, nodes: readonly Node[]): Promise<void> {
  const ending = site.random.pick(["kill", "power", "shutdown"] as const);
  if (ending === "shutdown") return await stop(site, nodes);
  site.crash(nodes, ending);
}

class Disks {
  readonly #site: Site;
  readonly #load: Load;
  readonly #copies: { node: Node; atMs: number; files: Directory }[] = [];

  constructor(site: Site, load: Load) {
    this.#site = site;
    this.#load = load;
  }

  async #write(): Promise<void> {
    for (let count = 0; count < 10; count++) await this.#load.write();
  }

  /** A checkpoint spreads an LSM node's data over SSTables and the log. */
  async #maybeCheckpoint(node: Node): Promise<void> {
    const site = this.#site;
    if (node.options.storageEngine === "lsm" && site.random.chance(0.5)) {
      await site.command(node, ["LSM", "CHECKPOINT"], "own", /in progress/);
      await this.#write();
    }
  }

  /** Copies a directory after a clean stop, or as a snapshot of the running machine's disk. */
  async #takeCopy(node: Node): Promise<void> {
    const site = this.#site;
    const isStopped = site.random.chance(0.6);
    if (isStopped) await stop(site, [node]);
    site.note(`${node.name}'s directory is copied`);
    const files = directoryIn(
      node.server.files.afterCrash((end) => site.random.integer(0, end - 1)),
    );
    this.#copies.push({ node, atMs: site.nowMs, files });
    await site.recover();
    await this.#write();
  }

  /** Returns an earlier copy of a node's directory, which may be from another action. */
  async #copyOf(node: Node) {
    const { random } = this.#site;
    const own = () => this.#copies.filter((copy) => copy.node === node);
    if (own().length === 0 || random.chance(0.3)) await this.#takeCopy(node);
    return random.pick(own());
  }

  /** Stops some nodes of a shard, alone or with others, and starts them with changed files. */
  async tell(shard: Node[], prepare: (node: Node) => Promise<Lie>) {
    const site = this.#site;
    const { random, world } = site;
    const countMax = random.pick([1, shard.length - 1]);
    const liars = someOf(random, shard, 1, countMax);
    const lies = [];
    for (const node of liars) lies.push(await prepare(node));
    await site.recover();
    // A replica may have migrated meanwhile.
    if (!site.shards.includes(shard)) return;
    const others = random.pick([[], someOf(random, shard), shard, site.nodes]);
    await halt(site, [...new Set([...liars, ...others])]);
    for (const node of liars) node.noteLie();
    for (const lie of lies) await lie();
    await this.#startSlowly();
    if (random.chance(0.5)) return;
    // The master goes away, before or after the others have caught up.
    if (random.chance(0.5)) await site.recover();
    await halt(site, shard.filter(({ isLeading }) => isLeading));
    await world.run(random.pick([0, 1_500]));
  }

  /** The longest pause outlasts `cluster-node-timeout`. */
  async #startSlowly(): Promise<void> {
    const { random, nodes, world } = this.#site;
    for (const node of random.shuffle(nodes.filter(({ isDown }) => isDown))) {
      await this.#site.start(node);
      await world.run(random.pick([0, 0, 0, 20, 1_000, 7_000]));
    }
  }

  async rollBack(node: Node): Promise<Lie> {
    const { atMs, files } = await this.#copyOf(node);
    return () => {
      this.#site.note(`${node.name}'s directory is as at ${atMs.toFixed()} ms`);
      putFiles(node, files);
    };
  }

  /** Rolls back one file, the data files, or all others. */
  async rollBackPart(node: Node): Promise<Lie> {
    const { random } = this.#site;
    const { atMs, files } = await this.#copyOf(node);
    await this.#maybeCheckpoint(node);
    return () => {
      const now = directoryIn(node.server.files);
      const changed = [...new Set([...files.keys(), ...now.keys()])]
        .filter((path) => String(files.get(path)) !== String(now.get(path)));
      const paths = random.pickWeighted([
        [3, someOf(random, changed, 1, 1)],
        [1, changed.filter(isData)],
        [1, changed.filter((path) => !isData(path))],
      ]);
      this.#site.note(`${node.name} has ${paths} as at ${atMs.toFixed()} ms`);
      putFiles(node, files, (path) => paths.includes(path));
    };
  }

  /** Returns a place in a file, whose weight is its size. A corrupt identity is simply refused. */
  #drawPlace(node: Node, weightMax: number): { path: string; offset: number } {
    const { random } = this.#site;
    return random.pickWeighted(
      [...directoryIn(node.server.files)]
        .filter(([path, { length }]) => path !== IDENTITY_FILE && length > 0)
        .filter(([path]) => !path.startsWith("rollback/"))
        .map(([path, { length }]) => [
          Math.min(length, weightMax),
          { path, offset: random.integer(0, length - 1) },
        ]),
    );
  }

  async truncate(node: Node): Promise<Lie> {
    await this.#maybeCheckpoint(node);
    return () => {
      const { path, offset } = this.#drawPlace(node, 1);
      this.#site.note(`${node.name}'s ${path} is cut to ${offset} bytes`);
      node.server.files.damage(path, (bytes) => bytes.subarray(0, offset));
    };
  }

  async damage(node: Node): Promise<Lie> {
    const site = this.#site;
    const { random } = site;
    await this.#maybeCheckpoint(node);
    return () => {
      const { path, offset } = this.#drawPlace(node, 8_192);
      const length = random.pick([1, 64, 512, 4_096]);
      const junk = random.pick([random.bytes(length), new Uint8Array(length)]);
      site.note(`${node.name}'s ${path} has ${length} bad bytes at ${offset}`);
      node.server.files.damage(
        path,
        (bytes) => bytes.set(junk.subarray(0, bytes.length - offset), offset),
      );
      return repair(site, node);
    };
  }

  /** The other node may be of another shard. */
  async copyData(node: Node): Promise<Lie> {
    const { random, nodes } = this.#site;
    const other = random.pick(nodes.filter((one) => one !== node));
    const { atMs, files } = await this.#copyOf(other);
    return () => {
      this.#site.note(
        `${node.name} gets ${other.name}'s data files of ${atMs.toFixed()} ms`,
      );
      putFiles(node, files, isData);
    };
  }

  /** Runs a copy of a node, with its identity, on another machine for a while. */
  async runTwin(shard: Node[]): Promise<void> {
    const site = this.#site;
    const { random, world } = site;
    const node = random.pick(shard);
    const { atMs, files } = await this.#copyOf(node);
    const name = `twin${world.servers.length}`;
    const server = new SimulatedServer(world, name, "");
    world.servers.push(server);
    server.files = node.server.files;
    putFiles({ server }, files);
    site.note(`${name} starts as ${node.name} of ${atMs.toFixed()} ms`);
    await server.start().catch((error) => {
      if (!/did not start/.test(error.message)) throw error;
    });
    await world.run(random.pick([100, 2_000, 12_000]));
    site.note(`${name} ${server.isAlive ? "is switched off" : "has exited"}`);
    // While the node is down, its twin may take its place and acknowledge writes.
    if (node.isDown && server.isAlive) node.noteLie(site.nowMs);
    server.cutPower();
    site.isDisturbed = true;
  }

  /** A master dies while a replica loads its snapshot, and may come back without its data. */
  async interruptFullSync(shard: Node[]): Promise<void> {
    const site = this.#site;
    const { random, world, model } = site;
    const master = shard.find(({ isLeading }) => isLeading);
    if (master === undefined) return;
    const replicas = shard.filter((node) => node !== master);
    const replica = random.pick(replicas);
    await halt(site, random.pick([[replica], replicas]));
    // These writes overflow the backlog of every shard.
    for (let count = 0; count < 8 && !master.isDown; count++) {
      const key = `filler:${count}`;
      const value = model.newValue() + random.bytes(16_384).toHex();
      const acknowledge = model.keys.of(key).write(value);
      if (await master.send(["SET", key, value]) !== "OK") break;
      acknowledge();
    }
    const machines = [master, replica].map(({ server }) => server.machine);
    world.network.setQuality(...machines, SLOW_LINK);
    await site.start(replica);
    const isLoading = () => replica.isLoading;
    if (await world.time.runUntil(isLoading, 3_000)) {
      site.note(`${replica.name} loads a snapshot`);
    }
    await world.run(random.pick([0, 20, 100]));
    site.crash([master], random.pick(["kill", "power"]));
    world.network.setQuality(...machines, QUALITY_DEFAULT);
    // The manual promises an LSM replica its old data only with these settings.
    const { storageEngine, replDisklessLoad } = replica.options;
    const keepsData = storageEngine !== "lsm" ||
      ["swapdb", "disabled"].includes(replDisklessLoad);
    if (keepsData && random.chance(0.7)) {
      master.noteLie();
      removeData(site, master);
    }
    await world.run(random.pick([0, 1_500]));
  }
}

export const disks: Subject = (site, load) => {
  const all = new Disks(site, load);
  const inShard = (act: (shard: Node[]) => Promise<void>): Action => () => {
    const shard = site.random.pick(site.shards.filter((one) => one.length > 1));
    return shard && act(shard);
  };
  const lie = (prepare: (node: Node) => Promise<Lie>) =>
    inShard((shard) => all.tell(shard, prepare));
  return {
    "roll back a directory": lie((node) => all.rollBack(node)),
    "roll back some files": lie((node) => all.rollBackPart(node)),
    "truncate a file": lie((node) => all.truncate(node)),
    "damage and repair a file": lie((node) => all.damage(node)),
    "copy another node's data": lie((node) => all.copyData(node)),
    "run a copy of a node": inShard((shard) => all.runTwin(shard)),
    "interrupt a full sync": inShard((shard) => all.interruptFullSync(shard)),
  };
};
