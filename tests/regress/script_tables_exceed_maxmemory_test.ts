/** A script's tables and strings could take gigabytes, whatever `maxmemory` said. */

import assert from "node:assert/strict";
import { startServer } from "../_support/mod.ts";

const MIB = 2 ** 20;
const GREEDY = {
  "small tables": "local t = {} for i = 1, 1e7 do t[i] = {i} end",
  "a long array": "local t = {} for i = 1, 3e7 do t[i] = i end",
  "a list":
    "local node for i = 1, 1e7 do node = {next = node, value = 'v' .. i} end",
  "one string": "return #string.rep('x', 4e8):upper()",
  replies: "local t = {} for i = 1, 200 do t[i] = redis.call('GET', 'big') end",
};

function peakBytes({ pid }) {
  const status = Deno.readTextFileSync(`/proc/${pid}/status`);
  return 1024 * Number(/VmHWM:\s+(\d+)/.exec(status)[1]);
}

const start = () =>
  startServer({ options: ["--maxmemory", "16mb", "--save", ""] });

Deno.test("a script that outgrows the budget is rolled back, within the allowance", async () => {
  await using server = await start();
  using client = await server.connect();
  await client.call("SETRANGE", "big", 3 * MIB, "x");
  const before = peakBytes(server);
  for (const [name, body] of Object.entries(GREEDY)) {
    await assert.rejects(
      client.call("EVAL", `redis.call('SET', 'k', 1) ${body}`, 0),
      /not enough memory/,
      name,
    );
    assert.equal(await client.call("EXISTS", "k"), 0, name);
    // The runtime's own part of the allowance depends on how the server was built.
    const growth = peakBytes(server) - before;
    assert(growth < 170 * MIB, `${name}: ${growth / MIB} MiB`);
  }
});

Deno.test("garbage and long arguments do not count against a script", async () => {
  await using server = await start();
  using client = await server.connect();
  const run = (script, ...args) => client.call("EVAL", script, 0, ...args);
  const churn = `local n = 0
    for i = 1, 100 do n = n + #string.rep('x', 3e6):upper() end return n`;
  assert.equal(await run(churn), 3e8);
  const quote = "return #string.format('%q', string.rep('a', 3e6))";
  assert.equal(await run(quote), 3e6 + 2);
  const find = "return (string.find(ARGV[1], 'x', 1, true))";
  assert.equal(await run(find, "x".repeat(80 * MIB)), 1);
});

Deno.test("a script on a full server can read a million names", async () => {
  await using server = await start();
  using client = await server.connect();
  const fill = "for i = 1, 1e6 do redis.call('RPUSH', 'jobs', i) end";
  await client.call("EVAL", fill, 0);
  await client.call("CONFIG", "SET", "maxmemory", 1);
  const read = "return #redis.call('LRANGE', 'jobs', 0, -1)";
  assert.equal(await client.call("EVAL", read, 0), 1e6);
});
