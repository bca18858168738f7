/** A master and two replicas, each with a Sentinel port. */

import assert from "node:assert/strict";
import { nodeIdOf, TestCluster, untilInSync } from "../_support/cluster.ts";
import { until } from "../_support/contents.ts";
import { findFreePort, RespClient, type TestServer } from "../_support/mod.ts";

export const NAME = "mymaster";
const WAIT_MS = 60_000;

/** Resolves to the port. */
export async function openSentinelPort(node: TestServer): Promise<number> {
  const port = findFreePort();
  using client = await node.connect();
  await client.call("CONFIG", "SET", "cluster-sentinel-port", port);
  return port;
}

/** `await using` stops the nodes. */
export class SentinelShard implements AsyncDisposable {
  private constructor(
    readonly cluster: TestCluster,
    readonly sentinelPorts: readonly number[],
  ) {}

  static async start(): Promise<SentinelShard> {
    const cluster = await TestCluster.create(1, {
      options: ["--cluster-forward", "yes"],
    });
    const [master] = cluster.nodes;
    using ofMaster = await master.connect();
    for (let count = 2; count <= 3; count++) {
      using client = await (await cluster.add()).connect();
      await client.call("CLUSTER", "MEET", "127.0.0.1", master.port);
      await client.call("CLUSTER", "REPLICATE", await nodeIdOf(ofMaster));
    }
    await untilInSync(master, 3);
    const ports = [];
    for (const node of cluster.nodes) ports.push(await openSentinelPort(node));
    return new SentinelShard(cluster, ports);
  }

  /** The first reply to a subcommand of SENTINEL; undefined if all nodes refuse it. */
  async ask(subcommand: string): Promise<unknown> {
    for (const port of this.sentinelPorts) {
      try {
        using client = await RespClient.connect({ port });
        return await client.call("SENTINEL", subcommand, NAME);
      } catch {
        // As a client does, it asks the next.
      }
    }
  }

  /** Resolves to the port of the new master, as `killMaster` does. */
  handOver(): Promise<number> {
    return this.#replaceMaster(async () =>
      assert.equal(await this.ask("FAILOVER"), "OK")
    );
  }

  killMaster(): Promise<number> {
    return this.#replaceMaster((master) => master.signal("SIGKILL"));
  }

  async #replaceMaster(
    strike: (master: TestServer) => unknown,
  ): Promise<number> {
    const masterPort = async () =>
      Number((await this.ask("GET-MASTER-ADDR-BY-NAME"))?.[1]);
    await until("a replica is ready", () => this.ask("CKQUORUM"), WAIT_MS);
    const before = await masterPort();
    await strike(this.cluster.nodes.find(({ port }) => port === before)!);
    let after = before;
    await until("another node leads", async () => {
      after = await masterPort();
      return after > 0 && after !== before;
    }, WAIT_MS);
    return after;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.cluster[Symbol.asyncDispose]();
  }
}
