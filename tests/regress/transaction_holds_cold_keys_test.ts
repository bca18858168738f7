/** With the LSM engine, a transaction held all the keys that it changed, far beyond `maxmemory`. */

import assert from "node:assert/strict";
import { TOO_MANY_COLD_KEYS } from "../../src/framework/errors.ts";
import { startServer } from "../_support/mod.ts";

const MIB = 2 ** 20;
const LIMIT_MIB = 16;
/** Below the size at which values are paged. */
const VALUE = "all work and no play ".repeat(4800);
/** The values take 130 MiB, and those that fit 60 MiB. */
const KEYS = Array.from({ length: 1200 }, (_, i) => `k${i}`);
const FITTING = KEYS.slice(0, 550);
const DB = 3;

async function start(...options) {
  const server = await startServer({
    options: ["--maxmemory", `${LIMIT_MIB}mb`, "--save", "", ...options],
  });
  const client = await server.connect();
  await client.call("SELECT", DB);
  for (let at = 0; at < KEYS.length; at += 20) {
    const keys = KEYS.slice(at, at + 20);
    await client.pipeline(keys.map((key) => ["SET", key, VALUE]));
  }
  return {
    client,
    /** Runs commands in a transaction that selects their database. */
    async exec(commands) {
      await client.pipeline([["SELECT", 0], ["MULTI"], ["SELECT", DB]]);
      await client.pipeline(commands);
      try {
        return (await client.call("EXEC")).slice(1);
      } finally {
        await client.call("SELECT", DB);
      }
    },
    async assertPeakBelow(extraMib) {
      const info = await client.call("INFO", "memory");
      const peakMib = Number(/used_memory_peak:(\d+)/.exec(info)[1]) / MIB;
      assert(peakMib < LIMIT_MIB + extraMib, `${peakMib} MiB`);
    },
    async [Symbol.asyncDispose]() {
      client.close();
      await server.stop();
    },
  };
}

const appending = (keys) => keys.map((key) => ["APPEND", key, "x"]);

Deno.test("a transaction whose keys do not fit is refused whole, and others run", async () => {
  await using test = await start("--storage-engine", "lsm");
  const { client } = test;
  for (const command of [["APPEND", "x"], ["EXPIRE", 1000], ["COPY", "c"]]) {
    const [name, argument] = command;
    await assert.rejects(
      test.exec([["SET", "first", 1], ...KEYS.map((k) => [name, k, argument])]),
      {
        message:
          `EXECABORT Transaction discarded because of: ${TOO_MANY_COLD_KEYS}`,
      },
    );
    assert.equal(await client.call("DBSIZE"), KEYS.length);
    assert.equal(await client.call("GET", "k0"), VALUE);
  }
  await test.assertPeakBelow(16);
  // A key counts once, however often it is changed.
  const lengths = await test.exec(appending([...FITTING, ...FITTING]));
  assert.equal(lengths.at(-1), VALUE.length + 2);
  // Values that are deleted or overwritten are not held.
  const replies = await test.exec(
    KEYS.map((key, i) => i % 2 === 0 ? ["DEL", key] : ["SET", key, "v"]),
  );
  assert.deepEqual(replies, KEYS.map((_, i) => i % 2 === 0 ? 1 : "OK"));
  await test.assertPeakBelow(90);
});

Deno.test("the scripts of a transaction share one overdraft", async () => {
  await using test = await start("--storage-engine", "lsm");
  const script = "for i = ARGV[1], ARGV[1] + 399 do " +
    "redis.call('APPEND', 'k' .. i, 'x') end";
  await test.exec([0, 400, 800].map((first) => ["EVAL", script, 0, first]));
  await test.assertPeakBelow(90);
  assert.equal(await test.client.call("STRLEN", "k0"), VALUE.length + 1);
  assert.equal(await test.client.call("STRLEN", "k800"), VALUE.length);
});

Deno.test("a replica applies a transaction that it would refuse", async () => {
  await using replica = await start("--storage-engine", "lsm");
  await using master = await start("--maxmemory", "0");
  const [, port] = await master.client.call("CONFIG", "GET", "port");
  await master.client.call("CONFIG", "SET", "repl-diskless-sync-delay", 0);
  await replica.client.call("REPLICAOF", "127.0.0.1", port);
  await master.client.call("SET", "synced", 1);
  assert.equal(await master.client.call("WAIT", 1, 0), 1);
  await master.exec(appending(KEYS));
  assert.equal(await master.client.call("WAIT", 1, 0), 1);
  for (const key of [KEYS[0], KEYS.at(-1)]) {
    assert.equal(await replica.client.call("GET", key), `${VALUE}x`);
  }
});
