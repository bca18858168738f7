/**
 * A Redis that follows AiKv, behind another AiKv: it is sent nothing that it does not
 * know, and has the same data, whatever commands clients use. `AIKV_TEST_SEED` repeats
 * a run.
 */

import { strict as assert } from "node:assert";
import {
  oldRedisBinary,
  oldRedisTest,
  type RespClient,
  scaled,
  SeededRandom,
  sleep,
  startServer,
  testSeed,
  type TestServer,
  toPlain,
} from "../_support/mod.ts";
import { latestTest, startLatest } from "../_support/latest.ts";
import { randomCommandForRedis } from "../property/_script_commands.ts";

const COMMANDS = scaled(1000);
const AGREEMENT_MS_MAX = 30_000;
const EXPIRY_MS_MAX = 3000;
const POLL_MS = 20;
const OPTIONS = [
  ...["--enable-debug-command", "yes", "--repl-diskless-sync-delay", "0"],
];

/**
 * Data that no Redis has, or of which digests differ, and what leaves little to
 * compare. Redis looks at every index of an array for its digest.
 */
const LEFT_OUT = /^(SP?EXPIRE|SADDEX|GEOADD|SELECT|FLUSH|AR.* \d{8})/;
/** Data that Redis 7.0 cannot hold. */
const LATER_DATA = /^(AR|VADD|HP?EXPIRE|HGETEX|HSETEX.* PX)/;

async function ask(client: RespClient, ...words: string[]): Promise<string> {
  return String(toPlain((await client.send(...words)).value));
}

/** Replicas of one history that are up and have nothing left to come. */
async function awaitAgreement(clients: readonly RespClient[]): Promise<void> {
  const endMs = performance.now() + AGREEMENT_MS_MAX;
  for (let places: string[] = []; performance.now() < endMs;) {
    places = await Promise.all(clients.map(async (client) => {
      const info = await ask(client, "INFO", "replication");
      const isDown = info.includes("master_link_status:down");
      return isDown ? "down" : /master_repl_offset:\d+/.exec(info)![0];
    }));
    if (new Set(places).size === 1 && places[0] !== "down") return;
    await sleep(POLL_MS);
  }
  assert.fail("the replicas do not catch up");
}

async function follow(redis: TestServer, leftOut?: RegExp): Promise<void> {
  const seed = testSeed();
  const random = new SeededRandom(seed);
  await using master = await startServer({ options: OPTIONS });
  await using middle = await startServer({ options: OPTIONS });
  using writer = await master.connect();
  using passer = await middle.connect();
  using reader = await redis.connect();
  await passer.call("REPLICAOF", "127.0.0.1", master.port);
  await reader.call("CONFIG", "SET", "repl-diskless-sync-delay", 0);
  await reader.call("REPLICAOF", "127.0.0.1", middle.port);
  const all = [writer, passer, reader];
  await awaitAgreement(all);
  for (let sent = 0; sent < COMMANDS;) {
    const command = randomCommandForRedis(random);
    const line = command.join(" ");
    if (LEFT_OUT.test(line) || leftOut?.test(line)) continue;
    await writer.send(...command);
    sent++;
  }
  // A key that is about to expire goes from one after the other.
  const endMs = performance.now() + EXPIRY_MS_MAX;
  let digests: string[];
  do {
    await awaitAgreement(all);
    digests = await Promise.all(
      all.map((client) => ask(client, "DEBUG", "DIGEST")),
    );
  } while (new Set(digests).size > 1 && performance.now() < endMs);
  for (const client of [passer, reader]) {
    const stats = await ask(client, "INFO", "stats");
    assert.match(stats, /unexpected_error_replies:0\r/, `seed ${seed}`);
    const values = await digestsOfKeys(client);
    assert.deepEqual(values, await digestsOfKeys(writer), `seed ${seed}`);
  }
  assert.equal(new Set(digests).size, 1, `seed ${seed}`);
}

/** The digests of both databases by key: they tell which one differs. */
async function digestsOfKeys(
  client: RespClient,
): Promise<Record<string, string>> {
  const digests: Record<string, string> = {};
  for (const db of ["0", "1"]) {
    await client.call("SELECT", db);
    for (const key of await client.call("KEYS", "*") as string[]) {
      digests[`${db} ${key}`] = await ask(client, "DEBUG", "DIGEST-VALUE", key);
    }
  }
  return digests;
}

oldRedisTest(
  "a Redis 7.0 can follow, whatever commands clients use",
  async () => {
    await using redis = await startServer({
      binary: oldRedisBinary(),
      options: OPTIONS,
    });
    await follow(redis, LATER_DATA);
  },
);

latestTest(
  "redis",
  "a Redis 8.8 can follow, and has arrays, vector sets and fields that expire",
  async () => {
    await using redis = await startLatest("redis", OPTIONS);
    await follow(redis);
  },
);

Deno.test("a tool may read the stream of a replica at once", async () => {
  await using master = await startServer({ options: OPTIONS });
  await using replica = await startServer({ options: OPTIONS });
  using client = await replica.connect();
  await client.call("REPLICAOF", "127.0.0.1", master.port);
  using writer = await master.connect();
  await awaitAgreement([writer, client]);
  using tool = await Deno.connect({ port: replica.port });
  await tool.write(new TextEncoder().encode("SYNC\r\n"));
  const reply = new Uint8Array(1);
  // An empty line says that the server is there; the snapshot follows.
  do await tool.read(reply); while (reply[0] === 10);
  assert.equal(String.fromCharCode(...reply), "$");
});
