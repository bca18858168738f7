/** Edits of a paged document took memory for each member that they added or could match. */

import assert from "node:assert/strict";
import { startServer } from "../_support/mod.ts";

const MIB = 2 ** 20;
const OPTIONS = ["--storage-engine", "lsm", "--maxmemory", "16mb"];

Deno.test("the undo log does not grow with each member of a merge", async () => {
  await using server = await startServer({ options: OPTIONS });
  using client = await server.connect();
  const count = 200_000;
  const patch = Array.from({ length: count }, (_, i) => `"k${i}":1`);
  await client.call("JSON.SET", "j", "$", `{"a":"${"x".repeat(300_000)}"}`);
  await client.call("JSON.MERGE", "j", "$", `{${patch}}`);
  assert.equal(await client.call("JSON.OBJLEN", "j"), count + 1);
  const info = await client.call("INFO", "memory");
  const peakMib = Number(/used_memory_peak:(\d+)/.exec(info)[1]) / MIB;
  assert(peakMib < 30, `${peakMib} MiB`);
});

Deno.test("a paged document adds to the budget of a reply, but not of matches", async () => {
  await using server = await startServer({ options: OPTIONS });
  using client = await server.connect();
  const part = `[${Array(8000).fill(`{"a":"${"x".repeat(1000)}"}`)}]`;
  await client.call("JSON.SET", "j", "$", '{"parts":[]}');
  for (let i = 0; i < 9; i++) {
    await client.call("JSON.ARRAPPEND", "j", "$.parts", part);
  }
  await assert.rejects(
    client.call("JSON.STRAPPEND", "j", "$.parts[*][*].a", '"y"'),
    /path matches too many values/,
  );
  const text = await client.call("JSON.GET", "j", ".parts");
  assert(text === `[${Array(9).fill(part)}]`);
});
