/**
 * A slot moves between real processes under load, both are killed around the handoff, and
 * their etcd is wiped or restored: no acknowledged write is missing.
 *
 * `AIKV_CRASH_ROUNDS` sets how many rounds each engine gets (1), `AIKV_TEST_SEED` repeats
 * the faults.
 */

import { strict as assert } from "node:assert";
import {
  findFreePort,
  scaled,
  SeededRandom,
  sleep,
  testSeed,
} from "../_support/mod.ts";
import { AppendedList } from "../property/_appended_list.ts";
import { etcdTest } from "../unit/cluster/metadata_store/_etcd.ts";
import { until } from "../unit/cluster/metadata_store/store_suite.ts";
import { ShardClient } from "./_cluster_shard.ts";
import { Victim } from "./_victim.ts";

const ROUNDS = scaled(1, "AIKV_CRASH_ROUNDS");
const KEY = "b";
const SLOT = 3300;
const PATIENCE_MS = 30_000;

async function call(node, ...words) {
  using client = await node.connect();
  return await client.call(...words);
}

/** The one node that serves the slot, once the other redirects to it. */
async function ownerOf(nodes) {
  let owners = [];
  const isAgreed = async () => {
    const replies = await Promise.all(
      nodes.map((node) => call(node, "LLEN", KEY).catch((error) => error)),
    );
    owners = nodes.filter((_, index) => typeof replies[index] === "number");
    return owners.length === 1 &&
      replies.some((reply) => /^MOVED/.test(reply.message));
  };
  await until(isAgreed, "one owner of the slot", PATIENCE_MS);
  return owners[0];
}

async function round(nodes, etcd, random, turn) {
  const how = turn % 2 === 0 ? "wiped" : "restored";
  if (how === "restored") etcd.backUp();
  const source = await ownerOf(nodes);
  const target = nodes.find((node) => node !== source);
  const list = new AppendedList();
  const client = new ShardClient({ nodes }, random.fork());
  const running = client.run(KEY, list);
  try {
    client.isEager = true;
    await sleep(100);
    await call(target, "CLUSTER", "MIGRATION", "IMPORT", SLOT, SLOT)
      .catch((error) => assert.match(error.message, /already/));
    if (random.chance(0.3)) await sleep(random.integer(0, 100));
    else {
      const isServed = () =>
        call(target, "LLEN", KEY).then(() => true, () => false);
      await until(isServed, "the handoff", PATIENCE_MS);
    }
    await source.kill();
    await sleep(random.integer(0, 100));
    await target.kill();
    client.isEager = false;
    await etcd.restart(how);
    for (const node of random.shuffle(nodes)) {
      await node.start();
      await sleep(1_000);
    }
    await ownerOf(nodes);
  } finally {
    client.stop();
  }
  await running;
  await call(target, "CLUSTER", "MIGRATION", "CANCEL", "ALL");
  const owner = await ownerOf(nodes);
  list.check(await call(owner, "LRANGE", KEY, 0, -1));
  await call(owner, "DEL", KEY);
}

const ENGINES = [["--appendonly", "yes"], ["--storage-engine", "lsm"]];

for (const [index, engine] of ENGINES.entries()) {
  etcdTest(
    `a slot whose move etcd loses keeps its writes (${engine.join(" ")})`,
    async (etcd) => {
      const seed = testSeed();
      const random = new SeededRandom(seed);
      const directory = await Deno.makeTempDir({ prefix: "aikv-crash-" });
      const busPorts = [findFreePort(), findFreePort()];
      const nodes = busPorts.map((port, index) => {
        Deno.mkdirSync(`${directory}/${index}`);
        return new Victim(`${directory}/${index}`, [
          ...[...engine, "--appendfsync", "always", "--save", ""],
          ...["--cluster-enabled", "yes", "--cluster-port", String(port)],
          ...["--cluster-secret", "a secret of these nodes"],
          ...["--cluster-require-full-coverage", "no", "--cluster-store"],
          `etcd://${new URL(etcd.endpoints[0]).host}/slots`,
        ]);
      });
      let number = 0;
      try {
        await Promise.all(nodes.map((node) => node.start()));
        await call(nodes[0], "CLUSTER", "ADDSLOTSRANGE", 0, 8191);
        await call(nodes[1], "CLUSTER", "ADDSLOTSRANGE", 8192, 16383);
        const place = ["127.0.0.1", nodes[0].port, busPorts[0]];
        await call(nodes[1], "CLUSTER", "MEET", ...place);
        while (++number <= ROUNDS) {
          await round(nodes, etcd, random, index + number);
        }
      } catch (error) {
        const logs = nodes.map(({ port, log }) => `${port}:\n${log}`).join(
          "\n",
        );
        throw new Error(
          `seed ${seed}, round ${number}: ${error.stack}\n${logs}`,
        );
      } finally {
        await Promise.all(nodes.map((node) => node.kill()));
        await Deno.remove(directory, { recursive: true });
      }
    },
  );
}
