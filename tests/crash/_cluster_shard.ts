/** One shard of a cluster whose nodes are killed, and clients that use it all the while. */

import { strict as assert } from "node:assert";
import {
  findFreePort,
  ReplyError,
  RespClient,
  type SeededRandom,
  sleep,
} from "../_support/mod.ts";
import { AppendedList } from "../property/_appended_list.ts";
import { Victim } from "./_victim.ts";

const POLL_MS = 50;
const SETTLE_MS_MAX = 60_000;
const LAST_SLOT = 16383;
/** Without a server that answers, a client tries the next so much later. */
const RETRY_MS = 2;
const PAUSE_MS = 20;
const READ_SHARE = 0.02;

/** Nodes of one shard, which meet in a folder. */
export class ClusterShard {
  readonly nodes: readonly Victim[];
  /** The first node's port for the others. */
  readonly #busPort = findFreePort();

  /**
   * @param options those of each node
   * @param store where they meet; a folder of theirs unless it is given
   */
  constructor(
    directory: string,
    options: readonly (readonly string[])[],
    store: readonly string[] = ["--cluster-store", `file:${directory}/store`],
  ) {
    this.nodes = options.map((own, index) => {
      const folder = `${directory}/${index}`;
      Deno.mkdirSync(folder);
      return new Victim(folder, [
        ...["--cluster-enabled", "yes", "--enable-debug-command", "yes"],
        ...store,
        ...["--cluster-port", String(index ? findFreePort() : this.#busPort)],
        ...["--repl-diskless-sync-delay", "0", ...own],
      ]);
    });
  }

  async start(): Promise<void> {
    const [first, ...others] = this.nodes;
    await Promise.all(this.nodes.map((node) => node.start()));
    using master = await first.connect();
    await master.call("CLUSTER", "ADDSLOTSRANGE", 0, LAST_SLOT);
    const id = await master.call("CLUSTER", "MYID") as string;
    for (const node of others) {
      using client = await node.connect();
      const place = ["127.0.0.1", first.port, this.#busPort];
      await client.call("CLUSTER", "MEET", ...place);
      await client.call("CLUSTER", "REPLICATE", id);
    }
    await this.settled();
  }

  /** The node that leads; undefined while nobody does. */
  async leader(): Promise<Victim | undefined> {
    for (const node of this.nodes) {
      if (!node.isRunning) continue;
      try {
        using client = await node.connect();
        const role = await client.call("ROLE") as unknown[];
        if (role[0] === "master") return node;
      } catch {
        // It has just been killed.
      }
    }
    return undefined;
  }

  /** Resolves when all copies are in sync and the master serves; all nodes have to run. */
  async settled(): Promise<void> {
    const endMs = performance.now() + SETTLE_MS_MAX;
    while (performance.now() < endMs) {
      const leader = await this.leader();
      if (leader !== undefined) {
        using client = await leader.connect();
        const info = String(await client.call("INFO", "cluster"));
        const inSync = /cluster_shard_nodes_in_sync:(\d+)/.exec(info)?.[1];
        // The record keeps a stopped replica while the store is away.
        const serves = () =>
          client.call("EXISTS", "any").then(() => true, () => false);
        if (Number(inSync) === this.nodes.length && await serves()) return;
      }
      await sleep(POLL_MS);
    }
    throw new Error(
      "the copies do not come in sync, or the master does not serve",
    );
  }

  async kill(): Promise<void> {
    await Promise.all(this.nodes.map((node) => node.kill()));
  }
}

/** A client that appends to a list, and reads it, wherever the shard is led. */
export class ShardClient {
  /** When it got its latest replies. */
  readonly answeredMs: number[] = [];
  /** Whether it sends without a pause, so that a fault meets requests in flight. */
  isEager = false;
  readonly #shard: ClusterShard;
  readonly #random: SeededRandom;
  #isStopping = false;

  constructor(shard: ClusterShard, random: SeededRandom) {
    this.#shard = shard;
    this.#random = random;
  }

  stop(): void {
    this.#isStopping = true;
  }

  async run(key: string, list: AppendedList): Promise<void> {
    let port = this.#random.pick(this.#shard.nodes).port;
    while (!this.#isStopping) {
      try {
        using client = await RespClient.connect({ port });
        port = await this.#use(client, key, list) ?? port;
      } catch {
        port = this.#random.pick(this.#shard.nodes).port;
        await sleep(this.isEager ? RETRY_MS : PAUSE_MS);
      }
    }
  }

  /** Returns the port of another node that it is sent to. */
  async #use(
    client: RespClient,
    key: string,
    list: AppendedList,
  ): Promise<number | undefined> {
    while (!this.#isStopping) {
      try {
        await this.#act(client, key, list);
        if (!this.isEager) await sleep(PAUSE_MS);
      } catch (error) {
        if (!(error instanceof ReplyError)) throw error;
        const [word, , place] = error.message.split(" ");
        if (word === "MOVED") return Number(place.split(":")[1]);
        assert.match(error.message, /^CLUSTERDOWN|^LOADING/);
        await sleep(this.isEager ? RETRY_MS : PAUSE_MS);
      }
    }
    return undefined;
  }

  async #act(
    client: RespClient,
    key: string,
    list: AppendedList,
  ): Promise<void> {
    const sentMs = performance.now();
    if (this.#random.chance(READ_SHARE)) {
      const elements = await client.call("LRANGE", key, 0, -1) as string[];
      const answeredMs = performance.now();
      list.noteRead(elements, { sentMs, answeredMs });
      this.answeredMs.push(answeredMs);
      return;
    }
    const element = list.next();
    const length = Number(await client.call("RPUSH", key, element));
    const answeredMs = performance.now();
    list.noteAppended(element, { sentMs, answeredMs, length });
    this.answeredMs.push(answeredMs);
  }
}
