/** A stopped cluster of two shards and a replica: how it is recorded, started and read. */

import { existsSync } from "node:fs";
import {
  nodeIdOf,
  PATIENT_FAILOVER,
  untilInSync,
} from "../_support/cluster.ts";
import { sleep, startServer, type TestServer } from "../_support/mod.ts";
import { until } from "./_data.ts";

/** The nodes' files name these ports, which no other test is given. */
const PORTS = [1361, 1362, 1363];
const KEYS = [..."abcdefghijkl"].map((name) => `key:${name}`);
const LIBRARY =
  "#!lua name=kept\nredis.register_function('kept', function() return 7 end)";

/** What a release could share among its nodes, besides keys and functions. */
export interface Features {
  readonly hasSearch: boolean;
  readonly hasCatalog: boolean;
}

/** Starts the nodes whose directories and store are in `directory`. `await using` kills them. */
export async function startShards(directory: string, binary?: string) {
  const starts = await Promise.allSettled(PORTS.map(async (port) => {
    await Deno.mkdir(`${directory}/${port}`, { recursive: true });
    const options = [
      ...["--dir", `${directory}/${port}`, "--appendonly", "yes"],
      ...["--cluster-enabled", "yes", "--cluster-forward", "yes"],
      ...["--cluster-store", `file:${directory}/store`],
      ...PATIENT_FAILOVER,
    ];
    return await startServer({ binary, port, options });
  }));
  const nodes = starts.flatMap((one) =>
    one.status === "fulfilled" ? one.value : []
  );
  const kill = async () => {
    // No node may see another one end, and fail over.
    for (const node of nodes) node.signal("SIGSTOP");
    for (const node of nodes) node.signal("SIGKILL");
    await Promise.all(nodes.map((node) => node.stop()));
  };
  const failure = starts.find((one) => one.status === "rejected");
  if (failure === undefined) return { nodes, [Symbol.asyncDispose]: kill };
  await kill();
  throw failure.reason;
}

/** Resolves when every node serves, and the replica is in sync. */
export async function untilWhole(nodes: readonly TestServer[]): Promise<void> {
  for (const node of nodes) {
    await until(node, ["CLUSTER", "INFO"], /state:ok/);
    await until(node, ["ROLE"], /^master|,connected,/);
  }
  for (const node of [nodes[0], nodes[2]]) await untilInSync(node, 2);
  // Last, since a full sync takes a replica off the list for up to a second beyond its end.
  for (const node of nodes) {
    await until(node, ["CLUSTER", "SLOTS"], /(?=.*361,)(?=.*362,)(?=.*363,)/);
  }
}

/** The replies of a node that show all that `recordShards` has stored. */
export async function readShards(node: TestServer, features: Features) {
  using client = await node.connect();
  const shards = await client.call("CLUSTER", "SLOTS") as [
    number,
    number,
    ...string[][],
  ][];
  const commands = [
    ["DBSIZE"],
    ...KEYS.flatMap((key) => [["HGETALL", key], ["FCALL", "kept", 1, key]]),
    ...features.hasSearch
      ? [["FT.SEARCH", "index", "@n:[3 8]", "NOCONTENT", "SORTBY", "n"]]
      : [],
    ...features.hasCatalog
      ? [["CONFIG", "GET", "slowlog-max-len"], ["AUTH", "app", "secret"]]
      : [],
  ];
  const replies = [];
  for (const command of commands) replies.push(await client.call(...command));
  const owners = shards.map(([first, last, ...nodes]) =>
    `${first}-${last} ${nodes.map(([, , id]) => id).sort()}`
  );
  return { owners, replies };
}

/** Fills a cluster that has migrated a slot and failed over, kills it, and returns what it had. */
export async function recordShards(directory: string, checkout: string) {
  const features: Features = {
    hasSearch: existsSync(`${checkout}/src/search`),
    hasCatalog: existsSync(`${checkout}/src/cluster/catalog`),
  };
  await using cluster = await startShards(
    directory,
    `${checkout}/bin/aikv-server`,
  );
  const { nodes } = cluster;
  using first = await nodes[0].connect();
  using second = await nodes[1].connect();
  using replica = await nodes[2].connect();
  await first.call("CLUSTER", "ADDSLOTSRANGE", 0, 8191);
  await second.call("CLUSTER", "ADDSLOTSRANGE", 8192, 16383);
  for (const client of [second, replica]) {
    await client.call("CLUSTER", "MEET", "127.0.0.1", PORTS[0]);
  }
  await replica.call("CLUSTER", "REPLICATE", await nodeIdOf(first));
  await untilWhole(nodes);

  await first.call("FUNCTION", "LOAD", LIBRARY);
  const writes = KEYS.map((key, n) => ["HSET", key, "n", n]);
  // Search came with transactions across shards.
  if (features.hasSearch) {
    await first.call("FT.CREATE", "index", "SCHEMA", "n", "NUMERIC");
    await first.pipeline([["MULTI"], ...writes, ["EXEC"]]);
  } else await first.pipeline(writes);
  if (features.hasCatalog) {
    await first.call("CONFIG", "SET", "slowlog-max-len", 77);
    await first.call("ACL", "SETUSER", "app", "on", ">secret");
  }
  await second.call("CLUSTER", "MIGRATION", "IMPORT", 4096, 8191);
  await until(nodes[2], ["CLUSTER", "NODES"], /4096-16383/);
  await replica.call("CLUSTER", "FAILOVER");
  await until(nodes[2], ["ROLE"], /^master/);
  await untilWhole(nodes);
  // The logs are written once per second.
  await sleep(2000);

  const state = await readShards(nodes[1], features);
  // A node makes a new one.
  await Deno.remove(`${directory}/store/secret`);
  return { features, state };
}
