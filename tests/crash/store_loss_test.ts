/**
 * A shard of real processes under load, whose etcd is wiped or restored while nodes are
 * killed, stopped or stalled in a script: no acknowledged write is missing, and the shard
 * returns by itself.
 *
 * `AIKV_CRASH_ROUNDS` sets how many rounds each engine gets (1), `AIKV_TEST_SEED` repeats
 * the faults.
 */

import { SeededRandom, sleep, testSeed } from "../_support/mod.ts";
import { AppendedList } from "../property/_appended_list.ts";
import { etcdTest, type TestEtcd } from "../unit/cluster/_etcd.ts";
import { ClusterShard, ShardClient } from "./_cluster_shard.ts";
import type { Victim } from "./_victim.ts";

const ROUNDS = Number(Deno.env.get("AIKV_CRASH_ROUNDS") ?? 1);
const CLIENTS = 2;
/** Longer than a failover takes, and than a stall that counts as an absence. */
const ABSENCE_MS = 2_500;
const SCRIPT = "redis.call('INCR', KEYS[1]) for i = 1, 2e7 do end";

interface Scene {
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
};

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
    await FAULTS[fault]({ master, replica, random, loseStore });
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

for (
  const engine of [["--appendonly", "yes"], ["--storage-engine", "lsm"]]
) {
  etcdTest(
    `a shard whose etcd is wiped or restored loses no write (${
      engine.join(" ")
    })`,
    async (etcd) => {
      const seed = testSeed();
      const random = new SeededRandom(seed);
      const directory = await Deno.makeTempDir({ prefix: "aikv-crash-" });
      const options = [
        ...[...engine, "--appendfsync", "always", "--save", ""],
        ...["--busy-reply-threshold", "10", "--lua-compile", "no"],
      ];
      const shard = new ClusterShard(directory, [options, options], [
        ...[
          "--cluster-store",
          `etcd://${new URL(etcd.endpoints[0]).host}/shard`,
        ],
        ...["--cluster-secret", "a secret of these nodes"],
      ]);
      let step = "start";
      try {
        await shard.start();
        for (let number = 1; number <= ROUNDS; number++) {
          const fault = random.pick(Object.keys(FAULTS));
          step = `round ${number}, ${fault}`;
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
