/**
 * Kills the master of a cluster's shard under load, at random moments: a replica takes
 * its place, no acknowledged write is missing, and what all clients saw fits one order
 * of events. The node comes back with its data, or with none.
 *
 * `AIKV_CRASH_ROUNDS` sets how often (2), and prints for how long clients had no
 * answers; `AIKV_TEST_SEED` repeats the moments.
 */

import { strict as assert } from "node:assert";
import { PATIENT_FAILOVER } from "../_support/cluster.ts";
import { until } from "../_support/contents.ts";
import { scaledUp, SeededRandom, sleep, testSeed } from "../_support/mod.ts";
import { etcdTest } from "../unit/cluster/metadata_store/_etcd.ts";
import { AppendedList } from "../property/_appended_list.ts";
import { ClusterShard, ShardClient } from "./_cluster_shard.ts";
import type { Victim } from "./_victim.ts";

const ROUNDS = scaledUp(2, "AIKV_CRASH_ROUNDS");
const IS_REPORTED = Deno.env.has("AIKV_CRASH_ROUNDS");
const CLIENTS = 6;
const LIFE_MS_MAX = 600;
const ABSENCE_MS_MAX = 1000;
/** Names of files that say which node it is. */
const IDENTITY = /^nodes\.conf/;

/** Outages are reported for the default timeout. */
const TIMEOUT = IS_REPORTED ? [] : PATIENT_FAILOVER;
const NO_FILES = ["--save", "", ...TIMEOUT];
const LOG = ["--appendonly", "yes", "--save", "", ...TIMEOUT];

/** A new disk: the node is the same, and has nothing. */
function emptyDisk({ directory }: Victim): void {
  for (const { name } of Deno.readDirSync(directory)) {
    if (IDENTITY.test(name) || name === "log") continue;
    Deno.removeSync(`${directory}/${name}`, { recursive: true });
  }
}

/** Returns for how long the clients had no answers, milliseconds. */
async function round(
  shard: ClusterShard,
  number: number,
  random: SeededRandom,
): Promise<number[]> {
  const key = `list${number}`;
  const list = new AppendedList();
  const clients = Array.from(
    { length: CLIENTS },
    () => new ShardClient(shard, random.fork()),
  );
  const running = clients.map((client) => client.run(key, list));
  const untilAnswered = (afterMs: number) =>
    until(
      "every client is answered",
      () => clients.every(({ answeredMs }) => answeredMs.at(-1)! > afterMs),
    );
  await untilAnswered(0);
  for (const client of clients) client.isEager = true;
  await sleep(100 + random.integer(0, LIFE_MS_MAX));
  const victim = (await shard.leader())!;
  const killedMs = performance.now();
  await victim.kill();
  for (const client of clients) client.isEager = IS_REPORTED;
  await sleep(random.integer(0, ABSENCE_MS_MAX));
  if (number % 2 === 0) emptyDisk(victim);
  await victim.start();
  await shard.settled();
  await untilAnswered(killedMs + 1);
  for (const client of clients) client.stop();
  await Promise.all(running);
  const leader = (await shard.leader())!;
  using client = await leader.connect();
  list.check(await client.call("LRANGE", key, 0, -1) as string[]);
  await client.call("DEL", key);
  return clients.map(({ answeredMs }) => {
    const firstMs = answeredMs.find((atMs) => atMs > killedMs + 1);
    assert.ok(firstMs !== undefined, "a client was never answered again");
    return firstMs - killedMs;
  });
}

function report(outagesMs: readonly number[]): void {
  const sorted = outagesMs.toSorted((a, b) => a - b);
  const at = (share: number) =>
    sorted[Math.floor(share * (sorted.length - 1))].toFixed(0);
  console.log(
    `no answers for ${at(0.5)} ms (median), ${at(0.99)} ms (p99), ${
      at(1)
    } ms (longest)`,
  );
}

/** Kills masters again and again. */
async function killMasters(
  options: readonly (readonly string[])[],
  store?: readonly string[],
  disturb: (random: SeededRandom) => Promise<void> = () => Promise.resolve(),
): Promise<void> {
  const seed = testSeed();
  const random = new SeededRandom(seed);
  const directory = await Deno.makeTempDir({ prefix: "aikv-crash-" });
  const shard = new ClusterShard(directory, options, store);
  const outagesMs: number[] = [];
  let number = 0;
  try {
    await shard.start();
    for (number = 1; number <= ROUNDS; number++) {
      await disturb(random);
      outagesMs.push(...await round(shard, number, random));
    }
  } catch (error) {
    const logs = shard.nodes.map(({ port, log }) => `${port}:\n${log}`);
    throw new Error(
      `seed ${seed}, round ${number}: ${(error as Error).stack}\n${
        logs.join("\n")
      }`,
    );
  } finally {
    await shard.kill();
    await Deno.remove(directory, { recursive: true });
  }
  if (IS_REPORTED) report(outagesMs);
}

const NAME = "a master that is killed takes no acknowledged write with it";

Deno.test(`${NAME} (no files)`, () => killMasters([NO_FILES, NO_FILES]));

Deno.test(`${NAME} (append-only files)`, () => killMasters([LOG, LOG, LOG]));

etcdTest(`${NAME} (etcd, whose members die, too)`, async (etcd) => {
  const hosts = etcd.endpoints.map((endpoint) => new URL(endpoint).host);
  let dead: number | undefined = undefined;
  await killMasters(
    [NO_FILES, NO_FILES, NO_FILES],
    [
      ...["--cluster-store", `etcd://${hosts}/shards`],
      ...["--cluster-secret", "a secret of these nodes"],
    ],
    async (random) => {
      if (dead === undefined) {
        dead = random.integer(0, hosts.length - 1);
        await etcd.killMember(dead);
      } else {
        etcd.startMember(dead);
        dead = undefined;
      }
    },
  );
}, { memberCount: 3 });
