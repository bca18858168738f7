/** Clusters of servers for tests: AiKv's, whose store is a folder of theirs, or Redis's. */

import { strict as assert } from "node:assert";
import { assertNoAlarm } from "./consistency.ts";
import { DIRECT_PORT_OFFSET } from "./ports.ts";
import type { RespClient } from "./resp_client.ts";
import { aikvBinary, sleep, startServer, type TestServer } from "./server.ts";

const SLOT_COUNT = 16384;
const SETTLE_MS_MAX = 30_000;

/** Keeps a loaded machine from causing failovers. A file store notices an exit at once. */
export const PATIENT_FAILOVER = ["--cluster-failover-timeout", "3000"];

/** Options of all nodes. */
export interface ClusterOptions {
  readonly binary?: string;
  /** Whether the binary is a build of AiKv; by default, only the server under test is. */
  readonly isAikv?: boolean;
  readonly options?: readonly string[];
  readonly environment?: Record<string, string>;
}

/** Running nodes. `await using` stops them and deletes their store. */
export class TestCluster implements AsyncDisposable {
  readonly nodes: TestServer[] = [];
  readonly #options: ClusterOptions;
  readonly #store: string;
  /** Processes that have been replaced, whose directories are still in use. */
  readonly #former: TestServer[] = [];

  private constructor(options: ClusterOptions, store: string) {
    this.#options = options;
    this.#store = store;
  }

  /** Starts nodes that do not know each other yet. */
  static async start(
    count: number,
    options: ClusterOptions = {},
  ): Promise<TestCluster> {
    const store = await Deno.makeTempDir({ prefix: "aikv-store-" });
    const cluster = new TestCluster(options, store);
    try {
      for (let i = 0; i < count; i++) await cluster.add();
      return cluster;
    } catch (error) {
      await cluster[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** Starts nodes, gives each about as many slots, and has them meet. */
  static async create(
    count: number,
    options: ClusterOptions = {},
  ): Promise<TestCluster> {
    const cluster = await TestCluster.start(count, options);
    const { nodes } = cluster;
    const startOf = (index: number) => Math.ceil(SLOT_COUNT * index / count);
    for (const [index, node] of nodes.entries()) {
      using client = await node.connect();
      await client.call("CLUSTER", "SET-CONFIG-EPOCH", index + 1);
      const last = startOf(index + 1) - 1;
      await client.call("CLUSTER", "ADDSLOTSRANGE", startOf(index), last);
      if (index === 0) continue;
      await client.call("CLUSTER", "MEET", "127.0.0.1", nodes[0].port);
    }
    await cluster.settle();
    return cluster;
  }

  /** Starts another node, which is alone. */
  async add(): Promise<TestServer> {
    const node = await this.#launch(this.#options.binary ?? aikvBinary());
    this.nodes.push(node);
    return node;
  }

  /** Shuts nodes down together, and starts the server under test with their ports and files. */
  async upgrade(...nodes: TestServer[]): Promise<void> {
    for (const node of nodes) node.signal("SIGTERM");
    for (const node of nodes) await node.waitForExit(SETTLE_MS_MAX);
    await Promise.all(nodes.map(async (node) => {
      const next = await this.#launch(aikvBinary(), node);
      this.#former.push(node);
      this.nodes[this.nodes.indexOf(node)] = next;
    }));
  }

  /** The process whose directory a node has taken over, or the node itself. */
  #firstOn(node: TestServer): TestServer {
    return this.#former.find(({ port }) => port === node.port) ?? node;
  }

  #launch(binary: string, former?: TestServer): Promise<TestServer> {
    const { environment, options = [] } = this.#options;
    const isAikv = this.#options.isAikv ?? binary === aikvBinary();
    return startServer({
      binary,
      environment,
      port: former?.port,
      options: [
        ...["--cluster-enabled", "yes", "--cluster-node-timeout", "5000"],
        ...isAikv
          ? ["--cluster-store", `file:${this.#store}`, ...PATIENT_FAILOVER]
          : [],
        ...former ? ["--dir", this.#firstOn(former).directory] : [],
        ...options,
      ],
    });
  }

  /** Gives each master a replica; resolves when all of them are in sync. */
  async addReplicas(): Promise<void> {
    const masters = [...this.nodes];
    for (const master of masters) {
      const replica = await this.add();
      using client = await replica.connect();
      using ofMaster = await master.connect();
      await client.call("CLUSTER", "MEET", "127.0.0.1", master.port);
      await client.call("CLUSTER", "REPLICATE", await nodeIdOf(ofMaster));
    }
    for (const node of masters) await untilInSync(node, 2);
    await this.settle();
  }

  /** Kills the master of a slot at once; its replica takes its place. */
  async killMaster(slot: number): Promise<void> {
    const master = await this.masterOf(slot);
    this.nodes.splice(this.nodes.indexOf(master), 1);
    master.signal("SIGKILL");
    await master.stop();
  }

  async masterOf(slot: number): Promise<TestServer> {
    using client = await this.nodes[0].connect();
    const rows = await client.call("CLUSTER", "SLOTS") as [
      number,
      number,
      [string, number],
    ][];
    const [, , [, port]] = rows.find(([first, last]) =>
      first <= slot && slot <= last
    )!;
    return this.nodes.find((node) =>
      [port, port - DIRECT_PORT_OFFSET].includes(node.port)
    )!;
  }

  /** Stops a node that has left the cluster. */
  async remove(node: TestServer): Promise<void> {
    this.nodes.splice(this.nodes.indexOf(node), 1);
    await node.stop();
  }

  /** Resolves when all nodes serve, and tell the same of the slots. */
  async settle(): Promise<void> {
    const deadlineMs = performance.now() + SETTLE_MS_MAX;
    for (;;) {
      const told = await Promise.all(this.nodes.map(stateOf));
      const isSettled = told.every((each) =>
        each === told[0] && each.startsWith("ok")
      );
      if (isSettled) return;
      assert(performance.now() < deadlineMs, `not settled: ${told.join("\n")}`);
      await sleep(50);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.nodes.map((node) => node.stop()));
    await Promise.all(this.#former.map((node) => node.stop()));
    await Deno.remove(this.#store, { recursive: true });
    const all = [...this.nodes, ...this.#former];
    assertNoAlarm(all.map(({ logs }) => ({ log: logs.split("\n") })));
  }
}

/** Resolves when so many nodes of a shard are in sync. */
export async function untilInSync(
  node: TestServer,
  count: number,
): Promise<void> {
  const deadlineMs = performance.now() + SETTLE_MS_MAX;
  using client = await node.connect();
  for (;;) {
    const info = String(await client.call("INFO", "cluster"));
    if (info.includes(`in_sync:${count}\r`)) return;
    assert(performance.now() < deadlineMs, `not in sync: ${info}`);
    await sleep(20);
  }
}

async function stateOf(node: TestServer): Promise<string> {
  using client = await node.connect();
  const info = String(await client.call("CLUSTER", "INFO"));
  const state = /cluster_state:(\w+)/.exec(info)![1];
  const slots = await client.call("CLUSTER", "SLOTS") as unknown[];
  return `${state} ${JSON.stringify(slots)}`;
}

/** Moves a slot and its keys of database 0 to another node, step by step as `redis-cli` does. */
export async function moveSlot(
  slot: number,
  source: TestServer,
  target: TestServer,
): Promise<void> {
  using from = await source.connect();
  using to = await target.connect();
  const [fromId, toId] = await Promise.all([from, to].map(nodeIdOf));
  await to.call("CLUSTER", "SETSLOT", slot, "IMPORTING", fromId);
  await from.call("CLUSTER", "SETSLOT", slot, "MIGRATING", toId);
  for (;;) {
    const keys = await from.call("CLUSTER", "GETKEYSINSLOT", slot, 10);
    if ((keys as string[]).length === 0) break;
    const place = ["127.0.0.1", target.port, "", 0, 5000];
    await from.call("MIGRATE", ...place, "KEYS", ...keys as string[]);
  }
  await to.call("CLUSTER", "SETSLOT", slot, "NODE", toId);
  await from.call("CLUSTER", "SETSLOT", slot, "NODE", toId);
}

/** Id of the node that a client is connected to. */
export async function nodeIdOf(client: RespClient): Promise<string> {
  return String(await client.call("CLUSTER", "MYID"));
}
