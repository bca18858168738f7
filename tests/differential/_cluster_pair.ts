/** A cluster of Redis's and one of AiKv's that are asked the same. */

import { TestCluster } from "../_support/cluster.ts";
import {
  bytesToLatin1,
  printableBytes,
  redisBinary,
  type RespClient,
} from "../_support/mod.ts";
import { inCommonWords } from "./_newer.ts";

/** Masters on each side. */
export const NODE_COUNT = 3;
/** Connections to each. */
export const CONNECTION_COUNT = 3;

/** A number that is not a part of another one, or of a digest. */
function wholeNumber(value: number): RegExp {
  return new RegExp(`(?<![0-9a-f])${value}(?![0-9a-f])`, "g");
}

/**
 * A command for a node. In its arguments, `$id1` is the id of node 1, `$port1` its
 * port, and `$me` the id of the node itself.
 */
export interface ClusterStep {
  readonly node: number;
  readonly connection: number;
  readonly command: readonly string[];
}

/** One side: its nodes, and open connections to them. */
interface Side {
  readonly cluster: TestCluster;
  readonly ids: readonly string[];
  readonly clients: readonly (readonly RespClient[])[];
}

/** See the top of the file. `await using` stops both. */
export class ClusterPair implements AsyncDisposable {
  readonly #redis: Side;
  readonly #aikv: Side;

  private constructor(redis: Side, aikv: Side) {
    this.#redis = redis;
    this.#aikv = aikv;
  }

  static async start(protocol: 2 | 3): Promise<ClusterPair> {
    const [redis, aikv] = await Promise.all([
      TestCluster.create(NODE_COUNT, { binary: redisBinary() }),
      TestCluster.create(NODE_COUNT),
    ]);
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

  async [Symbol.asyncDispose](): Promise<void> {
    for (const { clients, cluster } of [this.#redis, this.#aikv]) {
      for (const client of clients.flat()) client.close();
      await cluster[Symbol.asyncDispose]();
    }
  }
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
  const { raw } = await clients[step.node][step.connection].send(...command);
  let text = bytesToLatin1(raw);
  for (const [index, id] of ids.entries()) {
    const { port } = nodes[index];
    text = text.replaceAll(id, `$id${index}`)
      .replaceAll(wholeNumber(port + 10_000), `$bus${index}`)
      .replaceAll(wholeNumber(port), `$port${index}`);
  }
  const bytes = new TextEncoder().encode(inOrder(step.command, text));
  return inCommonWords(printableBytes(bytes, Infinity));
}

/** Without what has no order, or tells of times and messages. */
function inOrder([name, what]: readonly string[], text: string): string {
  if (name.toUpperCase() !== "CLUSTER") return text;
  switch (what?.toUpperCase()) {
    case "NODES":
      return text.split("\n").map((line) =>
        line.replace(/ - \d+ \d+ /, " - … … ").replace(/^txt:|^[$=]\d+\r?$/, "")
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
