/** A script keeps one copy of what it changes, whatever the type, and has a limit on memory. */

import assert from "node:assert/strict";
import { scaled, SeededRandom, testSeed } from "../../../_support/mod.ts";
import { simulate } from "../../../_support/simulation/mod.ts";
import { restart } from "../../../_support/simulation/small_heap.ts";
import { evictAll } from "../../../property/_paged.ts";
import { randomWrites, sampleKey } from "./_commands.ts";
import { type Command, FAR_MS, times } from "./_fixture.ts";
import { FIXTURES } from "./_fixtures.ts";
import { LocalNode, type Node, settingsOf } from "./_node.ts";
import { script } from "./_script.ts";
import { ENGINES, nodeOf, pipeline } from "./_simulated.ts";

const KIB = 2 ** 10;
const MIB = 2 ** 20;
const ROUNDS = 2000;
/** Buffers, and the blocks of one command. 24 bytes for each of the rounds exceed it. */
const SLACK_BYTES = 40 * KIB;

const FILL_LIST = "c('RPUSH', 'k', pad .. i)";
const FILL_HASH = "c('HSET', 'k', i, pad)";
const FILL_ZSET = "c('ZADD', 'k', i, pad .. i)";
const FILL_STRING = "c('APPEND', 'k', pad)";

/** The size of a value, Lua that adds its element `i`, and Lua that changes its element `j` in round `i`. */
const CASES: Record<string, [size: number, fill: string, write: string]> = {
  "small list": [100, FILL_LIST, "c('LSET', 'k', j - 1, pad .. i)"],
  "list": [2000, FILL_LIST, "c('LSET', 'k', j - 1, pad .. i)"],
  "queue": [2000, FILL_LIST, "c('LMOVE', 'k', 'k', 'LEFT', 'RIGHT')"],
  "small hash": [100, FILL_HASH, "c('HSET', 'k', j, pad .. i)"],
  "hash": [600, FILL_HASH, "c('HSET', 'k', j % 9, pad:rep(9) .. i)"],
  "field expiry": [100, FILL_HASH, "c('HEXPIRE', 'k', 99 + i, 'FIELDS', 1, j)"],
  "small sorted set": [100, FILL_ZSET, "c('ZINCRBY', 'k', 7, pad .. j)"],
  "sorted set": [2000, FILL_ZSET, "c('ZINCRBY', 'k', 77, pad .. j % 50)"],
  "integer set": [
    400,
    "c('SADD', 'k', i)",
    "c('SREM', 'k', j) c('SADD', 'k', j)",
  ],
  "small set": [
    100,
    "c('SADD', 'k', pad .. i)",
    "c('SADD', 'k', i) c('SREM', 'k', i)",
  ],
  "set": [
    600,
    "c('SADD', 'k', pad .. i)",
    "c('SADD', 'k', i) c('SREM', 'k', i)",
  ],
  "stored set": [200, "c('SADD', 'k', pad .. i)", "c('SUNIONSTORE', 'd', 'k')"],
  "stream": [
    500,
    "c('XADD', 'k', '*', 'f', pad)",
    "c('XADD', 'k', 'MAXLEN', 500, '*', 'f', pad)",
  ],
  "consumer group": [
    100,
    "c('XADD', 'k', i, 'f', pad) if i == 1 then c('XGROUP', 'CREATE', 'k', 'g', 0) end",
    "c('XCLAIM', 'k', 'g', 'c', 0, j, 'FORCE', 'JUSTID') c('XACK', 'k', 'g', j)",
  ],
  "SET": [1, FILL_STRING, "c('SET', 'k', pad:rep(20)) c('EXPIRE', 'k', 99)"],
  "temporary string": [
    1,
    FILL_STRING,
    "c('SET', i, pad) c('APPEND', i, pad) c('DEL', i)",
  ],
  "APPEND": [100, FILL_STRING, "c('APPEND', 'k', 'x')"],
  "SETRANGE": [100, FILL_STRING, "c('SETRANGE', 'k', j, pad:rep(9) .. i)"],
  "SETBIT": [100, FILL_STRING, "c('SETBIT', 'k', j, i % 2)"],
  "counter": [
    1,
    "c('SET', 'k', 1, 'EX', 9)",
    "c('INCR', 'k') c('EXPIRE', 'k', 9 + i)",
  ],
  "HyperLogLog": [100, "c('PFADD', 'k', i)", "c('PFADD', 'k', pad .. i)"],
  "array": [500, "c('ARSET', 'k', i, pad)", "c('ARSET', 'k', j, pad .. i)"],
  "sparse array": [
    9,
    "c('ARSET', 'k', i * 9, pad)",
    "c('ARSET', 'k', j, i) c('ARDEL', 'k', j)",
  ],
  "JSON": [
    1,
    "c('JSON.SET', 'k', '$', '[]')",
    "c('JSON.SET', 'k', '$', cjson.encode({pad, i}))",
  ],
  "Bloom filter": [1, "c('BF.RESERVE', 'k', 0.1, 2000)", "c('BF.ADD', 'k', i)"],
  "cuckoo filter": [
    100,
    "c('CF.ADD', 'k', i)",
    "c('CF.ADD', 'k', pad .. j) c('CF.DEL', 'k', pad .. j)",
  ],
  "Count-Min sketch": [
    1,
    "c('CMS.INITBYDIM', 'k', 50, 4)",
    "c('CMS.INCRBY', 'k', i, 1)",
  ],
  "Top-K": [
    1,
    "c('TOPK.RESERVE', 'k', 5)",
    "c('TOPK.INCRBY', 'k', pad .. i, i)",
  ],
  "t-digest": [1, "c('TDIGEST.CREATE', 'k')", "c('TDIGEST.ADD', 'k', i)"],
  "time series": [
    500,
    "c('TS.ADD', 'k', i, i)",
    "c('TS.ADD', 'k', j, i, 'ON_DUPLICATE', 'LAST') c('TS.ADD', 'k', 500 + i, 1)",
  ],
  "vector set": [
    50,
    "c('VADD', 'k', 'VALUES', 2, i, 1, i)",
    "c('VREM', 'k', j) c('VADD', 'k', 'VALUES', 2, i, 1, j, 'EF', 4)",
  ],
  "suggestions": [
    500,
    "c('FT.SUGADD', 'k', pad .. i, 1)",
    "c('FT.SUGADD', 'k', pad .. j, i)",
  ],
};

/** An EVAL that runs Lua for each `i` up to `count`, and then `ending`. */
function loop(count: number, body: string, ending = ""): Command {
  const head = "local c, pad = redis.call, string.rep('p', 40)";
  return ["EVAL", `${head} for i = 1, ${count} do ${body} end ${ending}`, "0"];
}

/** Calls `see` after each call of a script's command into the core. */
function afterEachCall({ server: { core } }: Node, see: () => void): void {
  const call = Object.getPrototypeOf(core).scriptCall;
  core.scriptCall = (count) => {
    const result = call.call(core, count);
    see();
    return result;
  };
}

/** Runs a script, and returns its reply and how far the memory in use has risen. */
function measure(node: Node, command: Command): [string, number] {
  const before = node.usedBytes();
  let peak = before;
  afterEachCall(node, () => {
    peak = Math.max(peak, node.server.core.x.memoryUsed());
  });
  return [String(node.send(command)), peak - before];
}

const FAIL = "error('on purpose')";

Deno.test("repeated writes keep one copy of a value for rollback", async () => {
  const node = await LocalNode.start({ "first-tier-size": "0" });
  const problems: string[] = [];
  for (const [name, [size, fill, write]] of Object.entries(CASES)) {
    node.run("FLUSHALL");
    node.run(...loop(size, fill));
    const before = node.state();
    const body = `local j = i * 7 % ${size} + 1 ${write}`;
    const [reply, keptBytes] = measure(node, loop(ROUNDS, body, FAIL));
    assert.match(reply, /on purpose/, name);
    assert.deepEqual(node.state(), before, name);
    node.run(...loop(ROUNDS, body));
    node.check(name);
    const valueBytes = Number(node.run("MEMORY", "USAGE", "k", "SAMPLES", "0"));
    // Nearly every PFADD changes another byte, which takes a record of its own.
    const recordsBytes = name === "HyperLogLog" ? ROUNDS * 32 : 0;
    if (keptBytes > 2 * valueBytes + recordsBytes + SLACK_BYTES) {
      problems.push(`${name}: ${keptBytes} bytes for a value of ${valueBytes}`);
    }
  }
  assert.deepEqual(problems, []);
});

Deno.test("one command with many elements copies a block once", async () => {
  const node = await LocalNode.start({ "first-tier-size": "0" });
  const members = times(4000, (i) => `member ${i}`);
  node.run("ZADD", "zset", ...members.flatMap((member, i) => [`${i}`, member]));
  for (const words of [["RPUSH", "list"], ["ZREM", "zset"]]) {
    const { x } = node.server.core;
    node.run("RPUSH", "list", "first");
    const [state, before] = [node.state(), node.usedBytes()];
    x.undoBegin();
    node.run(...words, ...members);
    const bytes = (x.memoryUsed() - before) / members.length;
    assert(bytes < 300, `${words[0]} keeps ${bytes} bytes per element`);
    x.undoRollback(0);
    assert.deepEqual(node.state(), state);
  }
});

for (const fixture of FIXTURES) {
  Deno.test(`${fixture.folder}: a compacted undo log rolls back and commits`, async () => {
    const random = new SeededRandom(testSeed());
    const keys = times(fixture.samples.length + 1, sampleKey);
    const keyWrite = (key: string): Command =>
      random.pick([
        ["PEXPIREAT", key, FAR_MS],
        ["PERSIST", key],
        ["RENAME", key, random.pick(keys)],
        ["COPY", key, random.pick(keys), "REPLACE"],
        ["COPY", random.pick(keys), key, "REPLACE"],
        random.pick([["DEL", key], ["SET", key, "text"], ["SWAPDB", "0", "1"]]),
      ]);
    const writes = (): Command[] => {
      const few = times(2, () => random.pick(keys));
      return times(3, () => randomWrites(random, fixture, few)).flat().flatMap(
        (write) =>
          random.integer(0, 5) === 0
            ? [keyWrite(random.pick(few)), write]
            : [write],
      );
    };
    for (const settings of settingsOf(fixture)) {
      const node = await LocalNode.start(settings);
      const { x } = node.server.core;
      afterEachCall(node, () => random.integer(0, 19) === 0 && x.undoCompact());
      for (let round = 0; round < scaled(1); round++) {
        const [failing, succeeding] = [times(3, writes), writes()];
        node.assertNoLeak(fixture.folder, () => {
          node.populate(fixture);
          const before = node.run("DEBUG", "DIGEST");
          for (const commands of failing) {
            assert.match(
              String(node.step(script(commands, "fail"))),
              /on purpose/,
            );
            assert.deepEqual(
              [node.run("DEBUG", "DIGEST"), x.databasesCheck()],
              [before, 0],
            );
          }
          node.step(script(succeeding, "succeed"));
        });
      }
    }
  });
}

Deno.test("a script that exceeds its memory limit fails with OOM and is rolled back", async () => {
  const node = await LocalNode.start({ maxmemory: "16mb" });
  node.run("SET", "1", "old");
  const before = node.state();
  const grow = "c('SETRANGE', i, 1000000, 'x')";
  const [reply, bytes] = measure(node, loop(200, grow));
  assert.match(reply, /OOM command not allowed/);
  assert(bytes > 80 * MIB && bytes < 98 * MIB, `${bytes} bytes`);
  assert.deepEqual(node.state(), before);
  assert.equal(node.run(...loop(200, `${grow} c('DEL', i)`)), null);
  node.run("CONFIG", "SET", "lua-transactional", "no");
  assert.equal(node.run(...loop(110, grow)), null);
});

Deno.test("a long script propagates only the keys that it has deleted", async () => {
  const node = await LocalNode.start();
  node.recordEffects();
  const body =
    "c('SET', 'k', pad:rep(1e4)) c('DEL', 'absent', 'k') c('DEL', 'absent', 'k')";
  node.run(...loop(5, body));
  const effects = node.takeEffects();
  assert.deepEqual(
    [/DEL/g, /absent/g].map((word) => effects.match(word)!.length),
    [5, 2],
  );
  assert(effects.includes("*2\r\n$3\r\nDEL\r\n$1\r\nk\r\n"));
});

Deno.test("a long script's consecutive deletions are propagated as few commands", async () => {
  const node = await LocalNode.start();
  node.run(...loop(2500, "c('SET', i, 1) c('SET', 'b' .. i, 1)"));
  node.run("SET", "before", "1");
  node.recordEffects();
  node.run("MULTI");
  node.run("SET", "large", "x".repeat(MIB));
  node.run("DEL", "before");
  const remove = "c('del', i, 'absent', 'b' .. i)";
  node.send(loop(2500, remove, FAIL));
  node.run(
    ...loop(2500, `${remove} if i == 700 then c('SET', 'b' .. i, 2) end`),
  );
  node.send(["EXEC"]);
  const commands = node.takeEffects().split("*").slice(1).map((text) => {
    const [count, ...lines] = text.trimEnd().split("\r\n");
    assert.equal(lines.length, 2 * Number(count));
    return lines.filter((_, index) => index % 2 === 1);
  }).filter(([name]) => /^(set|del)$/i.test(name));
  assert(commands.length < 12, `${commands.length} commands`);
  assert.deepEqual(commands[1], ["DEL", "before"]);
  const keys = commands.slice(2).flatMap(([name, ...keys]) =>
    name === "SET" ? name : keys
  );
  const expected = times(2500, (i) => [`${i + 1}`, `b${i + 1}`]).flat();
  assert.deepEqual(keys, expected.toSpliced(1400, 0, "SET"));
});

Deno.test("a script keeps only the names of the keys that it deletes from the LSM store", () =>
  simulate(async (world) => {
    world.build = "aikv_invariants";
    const server = await world.start(
      "server",
      `${ENGINES.lsm}maxmemory 8mb\nenable-debug-command yes\n`,
    );
    const count = 4000;
    const fill =
      "c('HSET', i, 'data', pad:rep(100)) if i % 2 == 0 then c('EXPIRE', i, 1e6) end";
    await server.call(...loop(count, fill));
    await evictAll(world, server);
    const node = nodeOf(server);
    const observe = () => [
      node.run("DEBUG", "DIGEST"),
      String(node.run("INFO", "keyspace")).split(",avg")[0],
    ];
    const before = observe();
    const remove =
      "c('HGET', i, 'id') c('DEL', i, i .. ':logs') if i % 99 == 0 then c('SET', i, 1) end";
    for (const laneIsOn of ["no", "yes"]) {
      await server.call("CONFIG", "SET", "fast-lane", laneIsOn);
      await evictAll(world, server);
      const [reply, bytes] = measure(node, loop(count, remove, FAIL));
      assert.match(reply, /on purpose/);
      assert(bytes < 7 * MIB, `${bytes} bytes for 16 MB of values`);
      assert.deepEqual(observe(), before);
    }
    // The last deletions are part of a large batch of effects.
    await server.call(
      ...loop(count, `c('SET', 'last', pad:rep(10)) ${remove}`),
    );
    await restart(server);
    assert.equal(await server.call("DBSIZE"), 1 + Math.floor(count / 99));
  }));

Deno.test("scripts without a shebang wait for the LSM engine's checkpoints", () =>
  simulate(async (world) => {
    const server = await world.start("server", `${ENGINES.lsm}maxmemory 8mb\n`);
    const node = nodeOf(server);
    let peak = 0;
    afterEachCall(
      node,
      () => peak = Math.max(peak, node.server.core.x.memoryUsed()),
    );
    const scripts = times(
      100,
      (n) => loop(40, `c('SET', '${n}:' .. i, pad:rep(200))`),
    );
    assert.deepEqual(await pipeline(server, scripts), scripts.map(() => null));
    assert(peak < 16 * MIB, `${peak} bytes for 32 MB of values`);
  }));

for (const lane of ["yes", "no"]) {
  Deno.test(`a script that edits a large document keeps little of it, and rolls back exactly (fast-lane ${lane})`, async () => {
    const node = await LocalNode.start({
      "first-tier-size": "0",
      "fast-lane": lane,
    });
    const rest = `[${"12345,".repeat(400_000)}0]`;
    node.run("JSON.SET", "k", "$", `{"a":"x","n":0,"gone":[1,2],"r":${rest}}`);
    const before = node.state();
    const body = `c('JSON.SET', 'k', '$.a', cjson.encode(pad:rep(1000) .. i))
      c('JSON.NUMINCRBY', 'k', '$.n', 1)
      c('JSON.DEL', 'k', '$.gone')
      redis.pcall('JSON.MSET', 'k', '$.n', -1, 'absent', '$.a', 1)`;
    const [reply, peak] = measure(node, loop(300, body, FAIL));
    assert.match(reply, /on purpose/);
    assert.ok(peak > 0 && peak < MIB, `${peak} bytes were kept`);
    assert.deepEqual(node.state(), before);
    node.run(...loop(300, body));
    node.check("after the script");
    assert.equal(node.run("JSON.GET", "k", "n"), "300");
    assert.match(node.run("JSON.GET", "k", "a"), /p300"$/);
  });
}

Deno.test("a script that makes a document grow ends at its limit", async () => {
  const node = await LocalNode.start({ maxmemory: "8mb" });
  node.run("JSON.SET", "k", "$", "[]");
  const body = `c('JSON.ARRAPPEND', 'k', '$', '"' .. pad:rep(2000) .. '"')`;
  const [reply, peak] = measure(node, loop(10_000, body));
  assert.match(reply, /OOM/);
  assert(peak > 30 * MIB && peak < 120 * MIB, `${peak}`);
  assert.equal(node.run("JSON.GET", "k"), "[]");
});
