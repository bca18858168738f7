/** Commands, transactions and scripts expanded all of their keys at once, far beyond `maxmemory`. */

import assert from "node:assert/strict";
import { COMMAND_TABLE } from "../../src/composition/mod.ts";
import {
  TOO_MANY_COLD_KEYS,
  WORK_TOO_LARGE,
} from "../../src/framework/errors.ts";
import { startServer } from "../_support/mod.ts";

const MIB = 2 ** 20;
const LIMIT_BYTES = 16 * MIB;
/** Below the size at which values are paged. */
const VALUE = "all work and no play ".repeat(2300);
/** So many values take 39 MB, and 106 MB. */
const [SOME, MANY] = [800, 2200];

const ENGINES = {
  compression: ["--maxmemory-compression", "yes"],
  "the LSM engine": ["--storage-engine", "lsm"],
};

const same = (keys) => keys;
const each = (keys, ...more) => keys.flatMap((key) => [key, ...more]);
const counted = (keys) => [keys.length, ...keys];
const stored = (keys) => ["out", ...counted(keys)];
const streams = (keys, id) => ["STREAMS", ...keys, ...keys.map(() => id)];
const string = (key) => [["SET", key, VALUE]];
const document = (key) => [["JSON.SET", key, "$", `{"a":1,"b":"${VALUE}"}`]];
const DENSE = `HYLL${"\0".repeat(12 + 12288)}`;

/** The count of keys, the commands that create one, and the arguments of the commands that take many. */
const ONE_BY_ONE = [
  [SOME, string, {
    exists: same,
    touch: same,
    watch: same,
    msetnx: (keys) => each(keys, "v"),
    msetex: (keys) => [keys.length, ...each(keys, "v"), "NX"],
    del: same,
  }],
  [SOME, string, { unlink: same }],
  [SOME, document, {
    mget: same,
    "json.mget": (keys) => [...keys, "$.a"],
  }],
  [4 * SOME, (key) => [["SET", key, DENSE]], {
    pfcount: same,
    pfmerge: (keys) => ["out", ...keys],
  }],
];
const ALL_AT_ONCE = [
  [MANY, (key) => [["SADD", key, VALUE]], {
    ...Object.fromEntries(["union", "inter", "diff"].flatMap((name) => [
      [`s${name}`, same],
      [`s${name}store`, (keys) => ["out", ...keys]],
      [`s${name}card`, counted],
      [`z${name}`, counted],
      [`z${name}store`, stored],
    ])),
    zintercard: counted,
  }],
  [MANY, (key) => [
    ["XADD", key, "1-1", "f", VALUE],
    ["XGROUP", "CREATE", key, "g", "$"],
  ], {
    xread: (keys) => streams(keys, "1-1"),
    xreadgroup: (keys) => ["GROUP", "g", "c", ...streams(keys, ">")],
  }],
  [MANY, document, { "json.mset": (keys) => each(keys, "$.a", "2") }],
  [MANY, (key) => [["CMS.INITBYDIM", key, 12_000, 1]], {
    "cms.merge": (keys) => [keys[0], ...counted(keys)],
  }],
  [MANY, string, {
    bitop: (keys) => ["OR", "out", ...keys],
    bitroarop: (keys) => ["OR", "out", ...keys],
    mset: (keys) => each(keys, "v"),
    sort: () => ["names", "BY", "*", "ALPHA", "STORE", "out"],
    sort_ro: () => ["names", "BY", "*", "ALPHA"],
  }],
];
/** Why the other commands with many keys are not tried here. */
const OTHERS = {
  "They end at the first key that exists":
    "blmpop blpop brpop bzmpop bzpopmax bzpopmin lmpop zmpop",
  "Their own commands fetch the keys":
    "eval eval_ro evalsha evalsha_ro fcall fcall_ro",
  "They take channels": "ssubscribe sunsubscribe",
  "They need another server, or an index": "migrate ft.mget",
  "Their values take long to fill, and meet the same refusal":
    "tdigest.merge ts.madd ts.nrange ts.nrevrange",
};

async function start(options) {
  const server = await startServer({
    options: ["--maxmemory", `${LIMIT_BYTES}`, "--save", "", ...options],
  });
  const client = await server.connect();
  return {
    client,
    async fill(count, create) {
      await client.call("FLUSHALL", "SYNC");
      const keys = Array.from({ length: count }, (_, i) => `k${i}`);
      await client.call("RPUSH", "names", ...keys);
      for (let at = 0; at < count; at += 20) {
        await client.pipeline(keys.slice(at, at + 20).flatMap(create));
      }
      assert.equal(await client.call("DBSIZE"), count + 1);
      return keys;
    },
    async assertPeakBelow(extraMib, what) {
      const info = await client.call("INFO", "memory");
      const peak = Number(/used_memory_peak:(\d+)/.exec(info)[1]);
      assert(peak < LIMIT_BYTES + extraMib * MIB, `${what}: ${peak / MIB} MiB`);
    },
    async [Symbol.asyncDispose]() {
      client.close();
      await server.stop();
    },
  };
}

Deno.test("every command with many keys is tried here, or has a reason", () => {
  const hasMany = ({ findKeys }) =>
    findKeys.type !== "range" || findKeys.lastKey < 0;
  const names = COMMAND_TABLE.specs.filter(({ keys }) => keys?.some(hasMany));
  assert.deepEqual(
    names.map(({ name }) => name).sort(),
    [
      ...[...ONE_BY_ONE, ...ALL_AT_ONCE].flatMap((one) => Object.keys(one[2])),
      ...Object.values(OTHERS).join(" ").split(" "),
    ].sort(),
  );
});

for (const [engine, options] of Object.entries(ENGINES)) {
  Deno.test(`with ${engine}, keys leave as a command goes`, async () => {
    await using test = await start(options);
    const { client } = test;
    const keys = await test.fill(SOME, string);
    const length = VALUE.length;
    // Changed keys can be compressed again, but leave for the disk only with a checkpoint.
    const writes = engine === "compression" ? [["APPEND", ""]] : [];
    for (const command of [["STRLEN"], ["BITPOS", 1], ...writes]) {
      const [name, ...rest] = command;
      const all = keys.map((key) => [name, key, ...rest]);
      await client.pipeline([["MULTI"], ...all]);
      const replies = await client.call("EXEC");
      assert.deepEqual(replies, keys.map(() => name === "BITPOS" ? 1 : length));
      await test.assertPeakBelow(16, `a transaction of ${name}`);
    }
    const script = `local sum = 0
      redis.call('SET', 'first', 1)
      for _, key in ipairs(KEYS) do sum = sum + #redis.call('GET', key) end
      redis.call('SET', 'sum', sum)
      if ARGV[1] then error('rolled back') end`;
    await assert.rejects(
      client.call("EVAL", script, ...counted(keys), "fail"),
      /rolled back/,
    );
    assert.equal(await client.call("EXISTS", "first", "sum", ...keys), SOME);
    await client.call("EVAL", script, ...counted(keys));
    assert.equal(await client.call("GET", "sum"), `${SOME * length}`);
    assert.equal(await client.call("GET", keys.at(-1)), VALUE);
    for (const [count, create, commands] of ONE_BY_ONE) {
      const keys = await test.fill(count, create);
      for (const [name, args] of Object.entries(commands)) {
        await client.call(name, ...args(keys));
        await test.assertPeakBelow(16, name);
      }
    }
  });

  Deno.test(`with ${engine}, a command that needs too many values at once is refused`, async () => {
    await using test = await start(options);
    const { client } = test;
    const kinds = ALL_AT_ONCE.slice(engine === "compression" ? 0 : -1);
    for (const [count, create, commands] of kinds) {
      const keys = await test.fill(count, create);
      for (const [name, args] of Object.entries(commands)) {
        // SORT's copies of the values reach their bound first.
        const message = name.startsWith("sort")
          ? WORK_TOO_LARGE
          : TOO_MANY_COLD_KEYS;
        await assert.rejects(
          client.call(name, ...args(keys)),
          { message },
          name,
        );
        if (engine !== "compression") {
          const info = await client.call("INFO", "memory");
          const used = Number(/used_memory:(\d+)/.exec(info)[1]);
          assert(used < LIMIT_BYTES, `${name} has left ${used / MIB} MiB`);
        }
        assert.equal(await client.call("DBSIZE"), count + 1);
        await test.assertPeakBelow(80, name);
      }
      if (create === string) {
        assert.equal(await client.call("GET", "k0"), VALUE);
      }
    }
  });
}
