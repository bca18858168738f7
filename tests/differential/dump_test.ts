/**
 * DUMP, RESTORE and RDB files go back and forth between `redis-server` and
 * AiKv: generated values of all types and encodings stay what they are.
 */

import { strict as assert } from "node:assert";
import {
  type Argument,
  interoperabilityTest,
  printableBytes,
  redisTest,
  type RespClient,
  scaled,
  SeededRandom,
  testSeed,
  toPlain,
} from "../_support/mod.ts";
import { dataDigest, valueDigest } from "./_digest.ts";
import { isReferenceOld } from "./_old_redis.ts";
import { startPair } from "./_pair.ts";
import { KINDS, valueCommands } from "./_values.ts";

const ROUNDS = scaled(2, "AIKV_DIFF_ROUNDS");
const NOT_COMPRESSED = { options: ["--rdbcompression", "no"] };

async function bytesOf(
  client: RespClient,
  ...command: Argument[]
): Promise<Uint8Array> {
  const { value } = await client.send(...command);
  assert(value.kind === "bulk" && value.bytes !== null, `${command[0]}`);
  return value.bytes;
}

async function textOf(
  client: RespClient,
  ...command: Argument[]
): Promise<string> {
  return String(toPlain((await client.send(...command)).value));
}

/**
 * Values whose bytes are the same, as neither order nor time is ours to choose. In
 * small sorted sets stand scores as they are printed, and Redis 8.8 writes a later version.
 * Redis 7.0 begins a new node of a list some bytes earlier than those since.
 */
function hasOneForm(kind: string, encoding: string): boolean {
  if (!isReferenceOld() || kind === "zset" && encoding === "listpack") {
    return false;
  }
  return kind === "string" ||
    ["listpack", "intset", "skiplist"].includes(encoding);
}

for (const kind of KINDS) {
  interoperabilityTest(
    `DUMP (${kind}) is restored by Redis, and Redis's by AiKv`,
    async () => {
      await using pair = await startPair(NOT_COMPRESSED);
      using redis = await pair.reference.connect();
      using aikv = await pair.subject.connect();
      const seed = testSeed();
      const random = new SeededRandom(seed);
      for (let round = 0; round < ROUNDS; round++) {
        const commands = valueCommands(random.fork(), kind, "v");
        for (const client of [redis, aikv]) {
          await client.call("DEL", "v");
          await client.pipeline(commands);
        }
        const what = `seed ${seed}, round ${round}`;
        const expected = await valueDigest(redis, "v");
        assert.equal(await valueDigest(aikv, "v"), expected, what);
        const theirs = await bytesOf(redis, "DUMP", "v");
        const ours = await bytesOf(aikv, "DUMP", "v");
        const encoding = await textOf(redis, "OBJECT", "ENCODING", "v");
        if (
          hasOneForm(kind, encoding) &&
          await textOf(aikv, "OBJECT", "ENCODING", "v") === encoding
        ) assert.equal(printableBytes(ours), printableBytes(theirs), what);
        for (
          const [client, payload] of [[redis, ours], [aikv, theirs]] as const
        ) {
          await client.call("RESTORE", "w", 0, payload, "REPLACE");
          assert.equal(await valueDigest(client, "w"), expected, what);
          await client.call("RESTORE", "x", 0, payload, "REPLACE");
          assert.equal(
            printableBytes(await bytesOf(client, "DUMP", "w")),
            printableBytes(await bytesOf(client, "DUMP", "x")),
            what,
          );
        }
      }
    },
  );
}

interoperabilityTest(
  "a data set goes from AiKv to Redis and back by RDB files",
  async () => {
    for (
      const options of [[], ["--rdbcompression", "no", "--rdbchecksum", "no"]]
    ) {
      await using pair = await startPair({ options });
      using redis = await pair.reference.connect();
      using aikv = await pair.subject.connect();
      const seed = testSeed();
      const random = new SeededRandom(seed);
      for (const db of [0, 3, 15]) {
        await aikv.call("SELECT", db);
        for (const kind of KINDS) {
          for (let i = 0; i < 4; i++) {
            const key = `${kind}:${i}`;
            await aikv.pipeline(valueCommands(random.fork(), kind, key));
            if (random.chance(0.4)) {
              await aikv.call("EXPIRE", key, random.integer(1000, 100_000));
            }
          }
        }
        // A key with bytes of all kinds, and one that is a number.
        await aikv.call("SET", random.bytes(300), "v");
        await aikv.call("SET", "12345", "v");
      }
      const expected = await dataDigest(aikv);
      assert.equal(await textOf(aikv, "SAVE"), "OK");
      await Deno.copyFile(
        `${pair.subject.directory}/dump.rdb`,
        `${pair.reference.directory}/dump.rdb`,
      );
      await redis.call("DEBUG", "RELOAD", "NOSAVE");
      assert.equal(await dataDigest(redis), expected, `${seed}`);
      assert.equal(await textOf(redis, "SAVE"), "OK");
      await aikv.call("FLUSHALL");
      await Deno.copyFile(
        `${pair.reference.directory}/dump.rdb`,
        `${pair.subject.directory}/dump.rdb`,
      );
      await aikv.call("DEBUG", "RELOAD", "NOSAVE");
      assert.equal(await dataDigest(aikv), expected, `${seed}`);
      await aikv.call("DEBUG", "RELOAD");
      assert.equal(await dataDigest(aikv), expected, `${seed}`);
    }
  },
);

interoperabilityTest(
  "libraries move between Redis and AiKv by RDB files",
  async () => {
    await using pair = await startPair();
    const codeOf = (library: string, name: string) =>
      `#!lua name=${library}\nredis.register_function('${name}', function() return redis.call('INCR', 'n') end)${
        "\n-- long enough to be compressed".repeat(20)
      }`;
    const servers = [pair.subject, pair.reference];
    for (const [from, to] of [servers, servers.toReversed()]) {
      using source = await from.connect();
      using target = await to.connect();
      await source.call("FUNCTION", "FLUSH");
      await source.call("FUNCTION", "LOAD", codeOf("a", "f"));
      await source.call("FUNCTION", "LOAD", codeOf("b", "g"));
      await source.call("SET", "n", 41);
      assert.equal(await textOf(source, "SAVE"), "OK");
      await Deno.copyFile(
        `${from.directory}/dump.rdb`,
        `${to.directory}/dump.rdb`,
      );
      await target.call("DEBUG", "RELOAD", "NOSAVE");
      assert.equal(await textOf(target, "FCALL", "g", 0), "42");
      assert.equal(await textOf(target, "FCALL", "f", 0), "43");
    }
  },
);

interoperabilityTest(
  "a document is AiKv's only: Redis refuses its payload, and a file that has one",
  async () => {
    await using pair = await startPair();
    using redis = await pair.reference.connect();
    using aikv = await pair.subject.connect();
    await aikv.call("JSON.SET", "k", "$", '{"a":1}');
    const payload = await bytesOf(aikv, "DUMP", "k");
    assert.match(
      await textOf(redis, "RESTORE", "k", 0, payload),
      /Bad data format/,
    );
    await aikv.call("SET", "s", "v");
    await aikv.call("DEL", "k");
    assert.equal(await textOf(aikv, "SAVE"), "OK");
    await Deno.copyFile(
      `${pair.subject.directory}/dump.rdb`,
      `${pair.reference.directory}/dump.rdb`,
    );
    await redis.call("DEBUG", "RELOAD", "NOSAVE");
    assert.equal(await textOf(redis, "GET", "s"), "v");
  },
);

redisTest("RESTORE refuses what Redis refuses, in the same words", async () => {
  await using pair = await startPair();
  using redis = await pair.reference.connect();
  using aikv = await pair.subject.connect();
  await redis.call("SET", "v", "value");
  const payload = await bytesOf(redis, "DUMP", "v");
  const newer = payload.slice();
  newer[newer.length - 10] = 200;
  const commands: Argument[][] = [
    ["RESTORE", "k", 0, payload],
    ["RESTORE", "k", 0, payload],
    ["RESTORE", "k", 0, payload, "REPLACE"],
    ["RESTORE", "k", -1, payload, "REPLACE"],
    ["RESTORE", "k", "x", payload, "REPLACE"],
    ["RESTORE", "k", 0, payload, "REPLACE", "FREQ", 256],
    ["RESTORE", "k", 0, payload, "REPLACE", "FREQ", -1],
    ["RESTORE", "k", 0, payload, "REPLACE", "IDLETIME", -1],
    ["RESTORE", "k", 0, payload, "REPLACE", "IDLETIME", "x"],
    ["RESTORE", "k", 0, payload, "REPLACE", "IDLETIME", 1, "FREQ", 1],
    ["RESTORE", "k", 0, payload, "REPLACE", "FREQ"],
    ["RESTORE", "k", 0, payload, "NOSUCH"],
    ["RESTORE", "k", 0, "x", "REPLACE"],
    ["RESTORE", "k", 0, newer, "REPLACE"],
    ["RESTORE", "k", 0, payload.with(0, 77), "REPLACE"],
    ["RESTORE", "k", 100, payload, "REPLACE", "ABSTTL"],
    ["EXISTS", "k"],
    ["RESTORE", "k", "9223372036854775807", payload],
    ["RESTORE", "k", 100_000, payload, "REPLACE"],
    ["GET", "k"],
    ["DUMP", "nothing"],
    ["DUMP"],
    ["RESTORE", "k", 0],
  ];
  for (const command of commands) {
    const [expected, got] = await Promise.all(
      [redis, aikv].map((client) => client.send(...command)),
    );
    assert.equal(
      printableBytes(got.raw),
      printableBytes(expected.raw),
      command.slice(0, 3).concat(command.slice(4)).join(" "),
    );
  }
});
