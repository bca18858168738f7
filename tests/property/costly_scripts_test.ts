/**
 * Expensive scripts thrown at a server with a small heap: whatever they do, the
 * answer is a value or an error, SCRIPT KILL works, and the server lives.
 *
 * `AIKV_TEST_SEED` repeats a run, `AIKV_COSTLY_SCRIPTS` makes it longer.
 */

import assert from "node:assert/strict";
import {
  aikvBinary,
  type RespClient,
  scaled,
  SeededRandom,
  sleep,
  startServer,
  testSeed,
  type TestServer,
} from "../_support/mod.ts";

const GENERATED = scaled(3, "AIKV_COSTLY_SCRIPTS");
/** So long a script may go on before it is killed. */
const PATIENCE_MS = 700;
/** V8 ends the process at this size; it is far from what scripts below ask for. */
const HEAP_MEBIBYTES = 220;

/** Each has ended the process, or would have kept it busy for minutes. */
const KNOWN = [
  "local t = {} for i = 1, 1e9 do t[i] = i end",
  "local t = {} for i = 1, 1e9 do t['k' .. i] = i end",
  "local t = {} for i = 1, 1e9 do t[i] = coroutine.create(function() end) end",
  "local s = ('x'):rep(2^24) local t = {} for i = 1, 1e5 do t[i] = s .. i t[i]:byte(1) end",
  "local s = ('x'):rep(2^24) local t = {} for i = 1, 1e5 do t[s .. i] = 1 end",
  "local s = ('x'):rep(2^24) local t = {} for i = 1, 100 do t[i] = s .. i end return t",
  "return #('%%'):rep(2^24):format()",
  "return #('ab'):rep(2^26):reverse():upper()",
  "cjson.encode_sparse_array(false, 0) return #cjson.encode({[2^31 - 2] = 1})",
  "local t = {} for i = 1, 60 do t = {t, t} end return #cjson.encode(t)",
  "local t = {1} for i = 1, 15 do local n = {} for j = 1, 500 do n[j] = t end t = n end return #cmsgpack.pack(t)",
  "return #cjson.decode('[' .. ('[],'):rep(2^23) .. '1]')",
  "return #struct.pack(('x'):rep(2^25))",
  "local t = {} table.insert(t, -2^31 + 10, 1) return 1",
  "return ('a'):rep(2^20):find(('a?'):rep(30) .. ('a'):rep(30) .. 'b')",
  "return loadstring(('a = 1 '):rep(2^23))",
  "table.sort({3, 2, 1}, function() while true do end end)",
  "string.gsub('abc', '.', function() while true do end end)",
  "for i = 1, 2e5 do redis.call('RPUSH', 'l', i) end local t = {} while true do t[#t + 1] = redis.call('LRANGE', 'l', 0, -1) end",
];

const VALUES = [
  "('x'):rep(2^SIZE)",
  "('x'):rep(2^SIZE) .. i",
  "('[],'):rep(2^SIZE) .. i",
  "{i, {i}, a = {b = i}}",
  "{unpack(numbers)}",
  "function() return i end",
  "coroutine.wrap(function() coroutine.yield(i) end)",
  "tostring(i)",
];

/** Of a value `v`; those of the wrong type fail, which pcall hides. */
const USES = [
  ...["keep[#keep + 1] = v", "keep[v] = i", "keep[i * 2^20] = v", "last = v"],
  ...["v = v .. v", "return #v:upper()", "return #v:reverse()"],
  ...[
    "v = v:gsub('.', '%0%0')",
    "v = v:gsub('x', function(x) return x .. i end)",
  ],
  ...["return v:find('.-y')", "return v:match('(x*)*y')", "v = v:format()"],
  ...["v = cjson.encode({v, v, last})", "v = cjson.decode('[' .. v .. ']')"],
  ...["v = cmsgpack.pack(v, last)", "v = cmsgpack.unpack(v)"],
  ...["v = table.concat({v, v, v}, v)", "table.insert(numbers, 1, i)"],
  ...[
    "table.sort(numbers, function(a, b) return a > b end)",
    "v = ('%q'):format(v)",
  ],
  ...["return v == last, v < last", "redis.call('SET', 'k' .. i, v)"],
  ...["v = redis.call('APPEND', 'k', v)", "v = redis.call('GET', 'k')"],
  ...["v = redis.sha1hex(v)", "v = {last, last, v} last = v", "return v()"],
];

function generate(random: SeededRandom): string {
  const value = random.pick(VALUES).replace(
    "SIZE",
    String(random.integer(4, 26)),
  );
  const uses = Array.from(
    { length: random.integer(1, 4) },
    () => `pcall(function() ${random.pick(USES)} end)`,
  );
  return `local keep, last, numbers = {}, 0, {} for i = 1, 5000 do numbers[i] = i end ` +
    `for i = 1, 1e9 do local v = ${value} ${
      uses.join(" ")
    } keep[#keep + 1] = v end`;
}

/** A launcher that gives the server a small heap. */
async function smallHeapBinary(directory: string): Promise<string> {
  const binary = `${directory}/aikv-server`;
  await Deno.writeTextFile(
    binary,
    `#!/bin/sh\nAIKV_V8_FLAGS=--max-old-space-size=${HEAP_MEBIBYTES} exec ${aikvBinary()} "$@"\n`,
    { mode: 0o755 },
  );
  return binary;
}

/** Runs a script, which is killed when it takes long. */
async function survive(
  server: TestServer,
  client: RespClient,
  other: RespClient,
  script: string,
): Promise<void> {
  let hasEnded = false;
  const reply = client.send("EVAL", script, "0").finally(() => hasEnded = true);
  reply.catch(() => {});
  const killMs = performance.now() + PATIENCE_MS;
  while (!hasEnded) {
    await sleep(20);
    assert.equal(server.exit, undefined, `${script}\n${server.logs}`);
    if (performance.now() > killMs) {
      await other.send("SCRIPT", "KILL").catch(() => {});
    }
  }
  await reply;
  assert.equal(await other.call("PING"), "PONG", script);
  await other.call("FLUSHALL");
}

Deno.test("no script ends a server whose heap is small, or goes on after SCRIPT KILL", async () => {
  const seed = testSeed();
  const random = new SeededRandom(seed);
  const directory = await Deno.makeTempDir();
  try {
    await using server = await startServer({
      binary: await smallHeapBinary(directory),
      options: ["--busy-reply-threshold", "100", "--maxmemory", "500mb"],
    });
    using client = await server.connect({ timeoutMs: 120_000 });
    using other = await server.connect({ timeoutMs: 120_000 });
    const scripts = [
      ...KNOWN,
      ...Array.from({ length: GENERATED }, () => generate(random)),
    ];
    for (const script of scripts) {
      const fromMs = performance.now();
      await survive(server, client, other, script).catch((error) => {
        throw new Error(`seed ${seed}: ${script}`, { cause: error });
      });
      if (Deno.env.has("AIKV_COSTLY_SCRIPTS")) {
        console.log(Math.round(performance.now() - fromMs), "ms", script);
      }
    }
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
});
