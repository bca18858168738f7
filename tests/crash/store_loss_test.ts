/**
 * A shard of real processes under load, whose etcd is wiped, restored or away while nodes
 * are killed, stopped or stalled in a script: no acknowledged write is missing, and the
 * shard returns by itself.
 *
 * `AIKV_CRASH_ROUNDS` sets how many rounds each engine gets (4), `AIKV_TEST_SEED` repeats
 * the faults.
 */

import { strict as assert } from "node:assert";
import { scaledUp, SeededRandom, sleep, testSeed } from "../_support/mod.ts";
import { AppendedList } from "../property/_appended_list.ts";
import {
  etcdTest,
  type TestEtcd,
} from "../unit/cluster/metadata_store/_etcd.ts";
import { until } from "../unit/cluster/metadata_store/store_suite.ts";
import { ClusterShard, ShardClient } from "./_cluster_shard.ts";
import type { Victim } from "./_victim.ts";

const ROUNDS = scaledUp(4, "AIKV_CRASH_ROUNDS");
const CLIENTS = 2;
/** Longer than a failover takes, and than a stall that counts as an absence. */
const ABSENCE_MS = 2_500;
const SCRIPT = "redis.call('INCR', KEYS[1]) for i = 1, 2e7 do end";
/** It writes, and blocks its server for ARGV[1] milliseconds. */
const BLOCKING_SCRIPT = `redis.call('INCR', KEYS[1])
local endS = os.clock() + ARGV[1] / 1000
while os.clock() < endS do end`;
const BUSY_TIMEOUT_MS = 1_000;
const PATIENCE_MS = 30_000;

interface Scene {
  readonly etcd: TestEtcd;
  readonly master: Victim;
  readonly replica: Victim;
  readonly random: SeededRandom;
  loseStore(): Promise<void>;
}

const FAULTS: Record<string, (scene: Scene) => Promise<void>> = {
  async "a stale replica starts first"({ master, replica, random, loseStore }) {
    const end = (node: Victim) =>
      random.chance(0.5) ? node.stop() : node.kill();
    await end(replica);
    await sleep(500);
    await end(master);
    await loseStore();
    await replica.start();
    await sleep(ABSENCE_MS);
    await master.start();
  },
  async "a stale replica wakes up first"({ master, replica, loseStore }) {
    replica.signal("SIGSTOP");
    await sleep(ABSENCE_MS);
    await master.kill();
    await loseStore();
    replica.signal("SIGCONT");
    await sleep(ABSENCE_MS);
    await master.start();
  },
  async "a former master returns"({ master, loseStore }) {
    await master.kill();
    await sleep(1_000);
    await Promise.all([loseStore(), master.start()]);
  },
  async "a master stalls in a script"({ master, loseStore }) {
    using client = await master.connect();
    const running = client.call("EVAL", SCRIPT, 1, "long").catch(() => {});
    await sleep(100);
    master.signal("SIGSTOP");
    await sleep(1_000);
    master.signal("SIGCONT");
    await Promise.all([running, loseStore()]);
  },
  async "etcd is away while the replica is stopped"({ etcd, replica, random }) {
    await etcd.killMember(0);
    replica.signal("SIGSTOP");
    // The longest outlasts the clients' wait, and counts as a possible restore.
    await sleep(random.pickWeighted([[5, 1_000], [1, 11_000]]));
    etcd.startMember(0);
    await etcd.whenReady();
    await sleep(random.integer(0, 1_000));
    replica.signal("SIGCONT");
  },
  async "a script outlasts cluster-busy-timeout"({ master, replica }) {
    using client = await master.connect();
    // A script that is never suspended lets nothing else run.
    await setLimits(master, 60_000, BUSY_TIMEOUT_MS);
    const ms = 3 * BUSY_TIMEOUT_MS;
    await assert.rejects(client.call("EVAL", BLOCKING_SCRIPT, 1, "long", ms));
    await untilLeads(replica);
    await setLimits(master, 10, 15_000);
  },
  async "the master is killed"({ master, replica, random }) {
    await master.kill();
    await untilLeads(replica);
    await sleep(random.integer(0, 300));
    await master.start();
  },
};

async function setLimits(node: Victim, replyMs: number, busyMs: number) {
  using client = await node.connect();
  await client.call("CONFIG", "SET", "busy-reply-threshold", replyMs);
  await client.call("CONFIG", "SET", "cluster-busy-timeout", busyMs);
}

async function untilLeads(node: Victim): Promise<void> {
  using client = await node.connect();
  const leads = async () =>
    (await client.call("ROLE") as unknown[])[0] === "master";
  await until(leads, "a failover", PATIENCE_MS);
}

async function round(
  shard: ClusterShard,
  etcd: TestEtcd,
  fault: string,
  random: SeededRandom,
): Promise<void> {
  const how = random.pick(["wiped", "restored"] as const);
  if (how === "restored") etcd.backUp();
  const list = new AppendedList();
  const clients = Array.from(
    { length: CLIENTS },
    () => new ShardClient(shard, random.fork()),
  );
  const running = clients.map((client) => client.run("list", list));
  try {
    await sleep(random.integer(50, 300));
    const master = (await shard.leader()) ?? shard.nodes[0];
    const replica = shard.nodes.find((node) => node !== master)!;
    const loseStore = () => etcd.restart(how);
    await FAULTS[fault]({ etcd, master, replica, random, loseStore });
    await shard.settled();
  } finally {
    for (const client of clients) client.stop();
  }
  await Promise.all(running);
  await shard.settled();
  using client = await (await shard.leader())!.connect();
  list.check(await client.call("LRANGE", "list", 0, -1) as string[]);
  await client.call("DEL", "list");
}

const ENGINES = [["--appendonly", "yes"], ["--storage-engine", "lsm"]];

for (const [index, engine] of ENGINES.entries()) {
  etcdTest(
    `a shard whose etcd and nodes fail loses no write (${engine.join(" ")})`,
    async (etcd) => {
      const seed = testSeed();
      const random = new SeededRandom(seed);
      const directory = await Deno.makeTempDir({ prefix: "aikv-crash-" });
      const options = [
        ...[...engine, "--appendfsync", "always", "--save", ""],
        ...["--busy-reply-threshold", "10", "--lua-compile", "no"],
      ];
      const shard = new ClusterShard(
        directory,
        [options, options],
        [...[
          "--cluster-store",
          `etcd://${new URL(etcd.endpoints[0]).host}/shard`,
        ], ...["--cluster-secret", "a secret of these nodes"]],
      );
      let step = "start";
      try {
        await shard.start();
        for (let number = 1; number <= ROUNDS; number++) {
          // The engines take turns, and meet every fault between them.
          const faults = Object.keys(FAULTS);
          const turn = (number - 1) * ENGINES.length + index;
          const fault = faults[(seed + turn) % faults.length];
          step = `round ${number}, ${fault}`;
          console.log(`seed ${seed}, ${step}`);
          await round(shard, etcd, fault, random);
        }
      } catch (error) {
        const logs = shard.nodes.map(({ port, log }) => `${port}:\n${log}`);
        throw new Error(
          `seed ${seed}, ${step}: ${(error as Error).stack}\n${
            logs.join("\n")
          }`,
        );
      } finally {
        await shard.kill();
        await Deno.remove(directory, { recursive: true });
      }
    },
  );
}
