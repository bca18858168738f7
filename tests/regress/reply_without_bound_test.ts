/** A short command could make a reply of gigabytes, whatever `maxmemory` was. */

import assert from "node:assert/strict";
import { REPLY_TOO_LARGE } from "../../src/framework/errors.ts";
import { startServer } from "../_support/mod.ts";

const MIB = 2 ** 20;
const VALUE = "v".repeat(MIB);
const times = (count, ...words) => Array(count).fill(words).flat();

async function start(...options) {
  const server = await startServer({ options: ["--save", "", ...options] });
  const client = await server.connect();
  const memory = async (field) =>
    Number(
      (await client.call("INFO", "memory")).split(`${field}:`)[1].split(
        "\r",
      )[0],
    );
  return {
    client,
    memory,
    fillUp: async () =>
      client.call(
        "CONFIG",
        "SET",
        "maxmemory",
        await memory("used_memory") + 4 * MIB,
      ),
    async [Symbol.asyncDispose]() {
      client.close();
      await server.stop();
    },
  };
}

Deno.test("a reply that repeats its data is refused, and the connection goes on", async () => {
  await using test = await start("--maxmemory", "16mb");
  const { client } = test;
  await client.pipeline([
    ["SET", "string", VALUE],
    ["HSET", "hash", "f", VALUE],
    ["SADD", "set", VALUE],
    ["ZADD", "zset", 1, VALUE],
    ["VADD", "vectors", "VALUES", 2, 1, 1, VALUE],
    ["RPUSH", "list", ...times(200, "ing")],
    ["SET", "short", "s".repeat(60_000)],
  ]);
  const draws = {
    HRANDFIELD: "hash",
    SRANDMEMBER: "set",
    ZRANDMEMBER: "zset",
    VRANDMEMBER: "vectors",
  };
  for (
    const command of [
      ...Object.entries(draws).map((one) => [...one, -8589934592]),
      ...Object.entries(draws).map((one) => [...one, -100_000_000]),
      ["HRANDFIELD", "hash", -200, "WITHVALUES"],
      ...Object.entries(draws).slice(1).map((one) => [...one, -200]),
      ["MGET", ...times(200, "string")],
      ["MGET", ...times(3000, "short")],
      ["HMGET", "hash", ...times(200, "f")],
      ["SORT", "list", "BY", "nosort", "GET", "str*"],
      ["EVAL", "return redis.call('SRANDMEMBER', 'set', -200)", 0],
    ]
  ) {
    const [before, reply, after] = await client.pipeline([["PING"], command, [
      "PING",
    ]]);
    const text = new TextDecoder().decode(reply.raw.subarray(0, 200));
    assert(
      text.startsWith(`-${REPLY_TOO_LARGE}`),
      `${command.slice(0, 3)}: ${text}`,
    );
    assert.deepEqual(after.raw, before.raw);
  }
  // A block that doubles counts in full, although only what is written is resident.
  assert(await test.memory("used_memory_peak") < 16 * MIB + 140 * MIB);
  assert.equal((await client.call("SRANDMEMBER", "set", -3)).length, 3);
});

Deno.test("the reads of a transaction share one bound, and its writes keep their replies", async () => {
  await using test = await start("--maxmemory", "16mb");
  const { client } = test;
  const value = "v".repeat(60_000);
  await client.call("SET", "k", value);
  const reads = Array(2000).fill(["GET", "k"]);
  const commands = [["MULTI"], ...reads, ["STRLEN", "k"], ["GETDEL", "k"]];
  // Whole, it runs in the fast lane. In two parts, it is queued.
  for (const isWhole of [true, false]) {
    await client.call("SET", "k", value);
    if (!isWhole) await client.pipeline(commands);
    const replies = await client.pipeline([...isWhole ? commands : [], [
      "EXEC",
    ]]);
    const { raw } = replies.at(-1);
    assert(raw.length > 64 * MIB && raw.length < 80 * MIB, `${raw.length}`);
    const end = `-${REPLY_TOO_LARGE}\r\n:60000\r\n$60000\r\n${value}\r\n`;
    assert(new TextDecoder().decode(raw.subarray(-end.length)) === end);
  }
});

Deno.test("in a full server, one large value can be read, but not all names", async () => {
  await using test = await start();
  const { client } = test;
  await client.call("SETRANGE", "string", 70 * MIB, "x");
  for (let i = 0; i < 70; i++) {
    await client.pipeline([
      ["RPUSH", "list", VALUE],
      ["SET", `${i}${VALUE}`, 1],
    ]);
  }
  await test.fillUp();
  for (
    const command of [
      ["GET", "string"],
      ["MGET", "none", "string", "none", "none"],
      ["LRANGE", "list", 0, -1],
    ]
  ) assert((await client.send(...command)).raw.length > 70 * MIB, command[0]);
  await assert.rejects(client.call("KEYS", "*"), { message: REPLY_TOO_LARGE });
  assert.deepEqual(await client.call("KEYS", "l*"), ["list"]);
});
