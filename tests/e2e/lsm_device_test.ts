/** The LSM engine with its files out of the page cache: direct reads, and the fallback without FFI. */

import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { SeededRandom, sleep, startServer, testSeed } from "../_support/mod.ts";
import { dropTables } from "../_support/page_cache.ts";

const KEYS = 6000;
const ELEMENTS = 3000;
const LSM = ["--storage-engine", "lsm", "--maxmemory", "64mb", "--save", ""];
const NOT_LINUX = Deno.build.os !== "linux";

/** Text that does not compress. Some values are too long for a direct read. */
const valueOf = (i) =>
  createHash("shake128", { outputLength: i % 500 === 0 ? 9000 : 40 + i % 300 })
    .update(`${i}`).digest("hex");
const range = (count) => Array.from({ length: count }, (_, i) => i);

function tablesOf({ directory }) {
  return [...Deno.readDirSync(`${directory}/lsm`)]
    .filter(({ name }) => name.endsWith(".sst"))
    .map(({ name }) => `${directory}/lsm/${name}`);
}

async function until(client, pattern) {
  while (!pattern.test(await client.call("INFO", "everything"))) {
    await sleep(10);
  }
}

/** Takes all data out of the server's memory. */
async function evict(client) {
  const start = () => client.call("LSM", "CHECKPOINT").catch(String);
  while (await start() !== "Checkpoint started") await sleep(10);
  await until(client, /lsm_checkpoint_in_progress:0/);
  await until(client, /lsm_merge_in_progress:0/);
  await client.call("LSM", "EVICT");
}

const chill = ({ directory }) => dropTables(directory);

async function fill(client) {
  await client.pipeline(range(KEYS).map((i) => ["SET", `k${i}`, valueOf(i)]));
  await client.pipeline(
    range(ELEMENTS).flatMap((i) => [
      ["HSET", "hash", `f${i}`, valueOf(i)],
      ["ZADD", "zset", i, `m${i}`.padEnd(60)],
    ]),
  );
}

/** The bytes that it has read from devices, and whether it has a file open for direct reads. */
function readsOf({ pid }) {
  const read = (path) => Deno.readTextFileSync(`/proc/${pid}/${path}`);
  const flag = Deno.build.arch === "x86_64" ? 0o40000 : 0o200000;
  const isDirect = ({ name }) => {
    try {
      return parseInt(/flags:\s*(\d+)/.exec(read(`fdinfo/${name}`))[1], 8) &
        flag;
    } catch {
      // It has been closed meanwhile.
      return false;
    }
  };
  return {
    bytes: Number(/^read_bytes: (\d+)/m.exec(read("io"))[1]),
    hasDirect: [...Deno.readDirSync(`/proc/${pid}/fdinfo`)].some(isDirect),
  };
}

/** Reads at random, in each way that waits differently, and counts in a field by each. */
async function work(server, random) {
  using client = await server.connect();
  for (let round = 0; round < 2; round++) {
    const keys = range(12).map(() => random.integer(0, KEYS - 1));
    const [i, j] = keys.map((key) => key % ELEMENTS);
    assert.deepEqual(
      await client.pipeline(keys.map((key) => ["GET", `k${key}`]))
        .then((replies) =>
          replies.map(({ raw }) =>
            new TextDecoder().decode(raw).split("\r\n")[1]
          )
        ),
      keys.map(valueOf),
    );
    assert.equal(await client.call("HGET", "hash", `f${i}`), valueOf(i));
    assert.deepEqual(
      await client.call("ZRANGE", "zset", j, j, "BYSCORE"),
      [`m${j}`.padEnd(60)],
    );
    const script = `redis.call('HINCRBY', 'hash', 'count', 1)
      return redis.call('HGET', 'hash', ARGV[1]) .. redis.call('GET', ARGV[2])`;
    const other = random.integer(0, KEYS - 1);
    assert.equal(
      await client.call("EVAL", script, 0, `f${j}`, `k${other}`),
      valueOf(j) + valueOf(other),
    );
    await client.pipeline([
      ["MULTI"],
      ["HINCRBY", "hash", "count", 1],
      ["HGET", "hash", `f${other % ELEMENTS}`],
    ]);
    assert.equal((await client.call("EXEC"))[1], valueOf(other % ELEMENTS));
    await client.call("APPEND", `k${random.integer(0, KEYS - 1)}`, "");
    await client.call("HSET", "hash", `f${i}`, valueOf(i));
  }
}

for (const hasFfi of [true, false]) {
  const how = hasFfi ? "with direct reads" : "without FFI";
  const start = (...more) =>
    startServer({
      options: [...LSM, ...more],
      environment: { AIKV_ALLOW_FFI: hasFfi ? "yes" : "no" },
    });

  Deno.test({
    name: `clients and a replica get the right data from the device, ${how}`,
    ignore: NOT_LINUX,
    async fn() {
      await using server = await start();
      await using replica = await start(
        "--replicaof",
        "127.0.0.1",
        `${server.port}`,
      );
      using client = await server.connect();
      using follower = await replica.connect();
      await until(follower, /master_link_status:up/);
      await fill(client);
      assert.equal(await client.call("WAIT", 1, 60_000), 1);
      await Promise.all([evict(client), evict(follower)]);
      const before = readsOf(server).bytes;
      for (let i = 0; i < 20 && !readsOf(server).hasDirect; i++) {
        await chill(server);
        assert.equal(await client.call("GET", `k${i + 1}`), valueOf(i + 1));
      }
      // A file system in memory has no device.
      const { bytes, hasDirect } = readsOf(server);
      if (bytes > before) assert.equal(hasDirect, hasFfi);
      const random = new SeededRandom(testSeed());
      for (let round = 0; round < 5; round++) {
        await Promise.all([chill(server), chill(replica)]);
        await Promise.all(range(20).map(() => work(server, random)));
      }
      await client.call("SET", "last", "write");
      assert.equal(await client.call("WAIT", 1, 60_000), 1);
      for (const [node, one] of [[server, client], [replica, follower]]) {
        await evict(one);
        await chill(node);
        assert.equal(await one.call("HGET", "hash", "count"), "400");
        assert.deepEqual(
          await one.call("MGET", ...range(KEYS).map((i) => `k${i}`)),
          range(KEYS).map(valueOf),
        );
      }
    },
  });

  Deno.test({
    name:
      `a damaged and a truncated table on the device fail only their own keys, ${how}`,
    ignore: NOT_LINUX,
    async fn() {
      await using server = await start();
      using client = await server.connect();
      await client.pipeline(
        range(KEYS).map((i) => ["SET", `k${i}`, valueOf(i)]),
      );
      await evict(client);
      const sizeOf = (path) => Deno.statSync(path).size;
      const [path] = tablesOf(server).toSorted((a, b) => sizeOf(b) - sizeOf(a));
      const countErrors = async (problem) => {
        await client.call("LSM", "EVICT");
        await chill(server);
        const replies = await client.pipeline(
          range(KEYS).map((i) => ["GET", `k${i}`]),
        );
        return replies.filter(({ raw }, i) => {
          const text = new TextDecoder().decode(raw);
          if (text.startsWith("$")) {
            assert.equal(text.split("\r\n")[1], valueOf(i));
          } else assert.match(text, problem);
          return text.startsWith("-");
        }).length;
      };
      using file = Deno.openSync(path, { write: true });
      const middle = sizeOf(path) >> 1;
      file.seekSync(middle, Deno.SeekMode.Start);
      file.writeSync(new Uint8Array(16).fill(255));
      file.syncSync();
      const damaged = await countErrors(
        /^-ERR the key cannot be read.*checksum/,
      );
      assert(damaged > 0 && damaged < 100, `${damaged} keys have failed`);
      file.truncateSync(middle - 10_000);
      const lost = await countErrors(/^-ERR the key cannot be read.*truncated/);
      assert(lost > damaged && lost < KEYS, `${lost} keys have failed`);
    },
  });
}
