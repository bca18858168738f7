/**
 * What an operation costs in the simulation as shards and clients grow together. The clients use
 * the entry nodes of a machine with a core for each shard. Run this file for the table.
 */

import { concatenated } from "../../src/base/byte_string.ts";
import { entryNodeCount } from "../../src/cluster/entry_nodes.ts";
import { SeededRandom } from "../_support/mod.ts";
import { encodeCommand } from "../_support/resp_client.ts";
import { simulate } from "../_support/simulation/mod.ts";
import { ForwardingCluster } from "../unit/cluster/forwarding/node/_cluster.ts";

const CLIENTS_PER_SHARD = 4;
const KEYS_PER_SHARD = 10_000;

/** Clients wait for each other only once they have been prompt for a while. */
const WARM_UP_TURNS = 40;
/** All clients together send so often, and each at least a few times. */
const SENDS = 2880;
const TURNS_MIN = 10;
const COUNTERS = {
  messages: "cluster_bus_writes",
  lockWaits: "cluster_transactions_lock_waits",
  retries: "cluster_transactions_retried",
  syncs: "cluster_log_syncs",
};

const times = (length, make) => Array.from({ length }, make);
const getOrSet = (key, random) =>
  random.chance(0.5) ? ["GET", key()] : ["SET", key(), "value"];

/** The commands that a client sends at once. */
const WORKLOADS = {
  single: (key, random) => [getOrSet(key, random)],
  pipelined: (key, random) => times(16, () => getOrSet(key, random)),
  mget: (key) => [["MGET", ...times(10, key)]],
  mset: (key) => [["MSET", ...times(10, () => [key(), "value"]).flat()]],
};

/** Resolves to the counts per operation, by workload. */
export async function countsAt(shards: number) {
  const counts = {};
  await simulate(async (world) => {
    world.time.cores = shards;
    const { servers } = await ForwardingCluster
      .start(world, shards, "appendonly yes");

    const clients = await Promise.all(
      times(
        CLIENTS_PER_SHARD * shards,
        (_, at) => servers[at % entryNodeCount(shards)].connect(),
      ),
    );
    const random = new SeededRandom(1);
    const key = () => `key:${random.integer(1, KEYS_PER_SHARD * shards)}`;
    const totals = async () => {
      const texts = await Promise.all(
        servers.map((one) => one.call("INFO", "cluster")),
      );
      return Object.values(COUNTERS).map((name) =>
        texts.reduce(
          (sum, text) => sum + Number(text.match(`${name}:(\\d+)`)[1]),
          0,
        )
      );
    };
    for (const [name, next] of Object.entries(WORKLOADS)) {
      let operations = 0;
      const work = (turns) =>
        Promise.all(clients.map(async (client) => {
          for (let turn = 0; turn < turns; turn++) {
            const commands = next(key, random);
            client.postBytes(concatenated(commands.map(encodeCommand)));
            const replies = await client.takeReplies(commands.length);
            const error = replies.find((reply) => reply instanceof Error);
            if (error) throw error;
            operations += replies.length;
          }
        }));
      await work(WARM_UP_TURNS);
      operations = 0;
      const before = await totals();
      await work(Math.max(TURNS_MIN, SENDS / clients.length));
      const after = await totals();
      counts[name] = Object.fromEntries(
        Object.keys(COUNTERS).map((
          one,
          at,
        ) => [one, Number(((after[at] - before[at]) / operations).toFixed(4))]),
      );
    }
  });
  return counts;
}

if (import.meta.main) {
  for (const shards of Deno.args.map(Number)) {
    console.log(`${shards} shards`);
    console.table(await countsAt(shards));
  }
}
