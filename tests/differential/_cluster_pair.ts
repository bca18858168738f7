/** A cluster of Redis's and one of AiKv's that are asked the same. */

import { strict as assert } from "node:assert";
import { nodeIdOf, TestCluster } from "../_support/cluster.ts";
import {
  bytesToLatin1,
  encodeCommand,
  printableBytes,
  redisBinary,
  type RespClient,
  sleep,
} from "../_support/mod.ts";

/** Masters on each side. */
export const NODE_COUNT = 3;
/** The replica of the last master, in a pair that has one. */
export const REPLICA = NODE_COUNT;
/** Connections to each. */
export const CONNECTION_COUNT = 3;
const WAIT_MS_MAX = 30_000;

/** A port in an address or a field of its own. Elsewhere, the same number may be a slot. */
function portPattern(port: number): RegExp {
  const before = String.raw`127\.0\.0\.1(\r\n)?:|\d@|port\r\n:`;
  return new RegExp(`(?<=${before})${port}(?!\\d)`, "g");
}

/**
 * A command for a node. In its arguments, `$id1` is the id of node 1, `$port1` its
 * port, and `$me` the id of the node itself.
 */
export interface ClusterStep {
  readonly node: number;
  readonly connection: number;
  readonly command: readonly string[];
  /** Compares all that the connection has received: messages, and several replies. */
  readonly isSubscriber?: boolean;
}

/** One side: its nodes, and open connections to them. */
interface Side {
  readonly cluster: TestCluster;
  readonly ids: readonly string[];
  readonly clients: readonly (readonly RespClient[])[];
}

/** `await using` stops both. */
export class ClusterPair implements AsyncDisposable {
  readonly #redis: Side;
  readonly #aikv: Side;

  private constructor(redis: Side, aikv: Side) {
    this.#redis = redis;
    this.#aikv = aikv;
  }

  static async start(
    protocol: 2 | 3,
    hasReplica = false,
  ): Promise<ClusterPair> {
    const options = hasReplica
      ? ["--repl-diskless-sync-delay", "0", "--cluster-ping-interval", "100"]
      : [];
    const [redis, aikv] = await Promise.all([
      TestCluster.create(NODE_COUNT, { binary: redisBinary(), options }),
      TestCluster.create(NODE_COUNT),
    ]);
    if (hasReplica) await Promise.all([redis, aikv].map(addReplica));
    await Promise.all([redis, aikv].map(untilConnected));
    return new ClusterPair(
      await sideOf(redis, protocol),
      await sideOf(aikv, protocol),
    );
  }

  /** Sends a command to the same node of both; what differs, if anything does. */
  async run(step: ClusterStep): Promise<string | undefined> {
    const [expected, got] = await Promise.all(
      [this.#redis, this.#aikv].map((side) => answerOf(side, step)),
    );
    return expected === got
      ? undefined
      : `expected ${expected}\n     got ${got}`;
  }

  /** Resolves when the replicas have all writes. */
  async replicate(): Promise<void> {
    await untilReplicated(this.#redis.cluster);
    await untilReplicated(this.#aikv.cluster);
  }

  /** Repeats a step until both answer with `pattern`; fails if one does not. */
  async until(step: ClusterStep, pattern: RegExp): Promise<void> {
    const deadlineMs = performance.now() + WAIT_MS_MAX;
    for (const side of [this.#redis, this.#aikv]) {
      for (;; await sleep(20)) {
        const answer = await answerOf(side, step);
        if (pattern.test(answer)) break;
        assert(performance.now() < deadlineMs, `not ${pattern}: ${answer}`);
      }
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const { clients, cluster } of [this.#redis, this.#aikv]) {
      for (const client of clients.flat()) client.close();
      await cluster[Symbol.asyncDispose]();
    }
  }
}

async function addReplica(cluster: TestCluster): Promise<void> {
  const master = cluster.nodes[NODE_COUNT - 1];
  using ofMaster = await master.connect();
  using client = await (await cluster.add()).connect();
  await client.call("CLUSTER", "MEET", "127.0.0.1", master.port);
  await cluster.settle();
  await client.call("CLUSTER", "REPLICATE", await nodeIdOf(ofMaster));
  await untilReplicated(cluster);
}

/** A Redis node can know all slots before its own link to each node is up. */
async function untilConnected({ nodes }: TestCluster): Promise<void> {
  const deadlineMs = performance.now() + WAIT_MS_MAX;
  for (const node of nodes) {
    using client = await node.connect();
    for (;; await sleep(20)) {
      const lines = String(await client.call("CLUSTER", "NODES"));
      if (!lines.includes("disconnected")) break;
      assert(performance.now() < deadlineMs, lines);
    }
  }
}

async function untilReplicated({ nodes }: TestCluster): Promise<void> {
  using client = await nodes[NODE_COUNT - 1].connect();
  const deadlineMs = performance.now() + WAIT_MS_MAX;
  do {
    assert(performance.now() < deadlineMs, "the replica does not catch up");
    // WAIT is about the writes of its own connection.
    await client.call("SET", "{x}replicated", 1);
    await client.call("DEL", "{x}replicated");
  } while (await client.call("WAIT", 1, 100) === 0);
}

/** All that a connection receives until a PING behind the command is answered. */
async function receivedBy(
  client: RespClient,
  command: readonly string[],
): Promise<Uint8Array> {
  await client.write(encodeCommand(command));
  await client.write(encodeCommand(["PING", "the end"]));
  const { bytes } = await client.readRaw({
    quietMs: WAIT_MS_MAX,
    until: (bytes) => bytesToLatin1(bytes).includes("the end\r\n"),
  });
  return bytes;
}

async function sideOf(cluster: TestCluster, protocol: 2 | 3): Promise<Side> {
  const clients = await Promise.all(cluster.nodes.map(async (node) => {
    const connecting = Array.from(
      { length: CONNECTION_COUNT },
      () => node.connect(),
    );
    return await Promise.all(connecting);
  }));
  for (const client of clients.flat()) await client.send("HELLO", protocol);
  const ids = await Promise.all(
    clients.map(async ([client]) =>
      String(await client.call("CLUSTER", "MYID"))
    ),
  );
  return { cluster, clients, ids };
}

async function answerOf(side: Side, step: ClusterStep): Promise<string> {
  const { clients, cluster: { nodes }, ids } = side;
  const command = step.command.map((argument) =>
    argument.replace("$me", ids[step.node]).replace(
      /\$(id|port)(\d)/g,
      (_, what, index) =>
        what === "id" ? ids[index] : String(nodes[index].port),
    )
  );
  const client = clients[step.node][step.connection];
  const raw = step.isSubscriber
    ? await receivedBy(client, command)
    : (await client.send(...command)).raw;
  let text = bytesToLatin1(raw);
  for (const [index, id] of ids.entries()) {
    const { port } = nodes[index];
    text = text.replaceAll(id, `$id${index}`)
      .replaceAll(portPattern(port + 10_000), `$bus${index}`)
      .replaceAll(portPattern(port), `$port${index}`);
  }
  const bytes = new TextEncoder().encode(inOrder(step.command, text));
  return printableBytes(bytes, Infinity);
}

/** Without what has no order, or tells of times and messages. */
function inOrder([name, what]: readonly string[], text: string): string {
  if (name.toUpperCase() !== "CLUSTER") return text;
  switch (what?.toUpperCase()) {
    case "NODES":
    case "REPLICAS":
      return text.split("\n").map((line) =>
        line.replace(/ (-|\$id\d) \d+ \d+ /, " $1 … … ").replace(
          /^txt:|^[$=]\d+\r?$/,
          "",
        )
      ).sort().join("\n");
    case "INFO":
      return text.replace(/^[$=]\d+\r\n(?:txt:)?/, "")
        .replace(/cluster_stats_messages_\w+:\d+\r\n/g, "")
        // Fields of Redis 8.4 and of Valkey, which latest_info_test.ts compares.
        .replace(/cluster_(slot_migration|(voting_)?nodes)_\w+:\d+\r\n/g, "");
    case "SHARDS":
      return text.replace(/replication-offset\r\n:\d+/g, "replication-offset")
        .split(/(?=\$5\r\nslots)/).map((part) =>
          part.replace(/[%*]\d+\r\n$/, "")
        ).sort().join("");
    default:
      return text;
  }
}
