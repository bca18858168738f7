/** JSON.SET with FPHA. */

import assert from "node:assert/strict";
import { checkFacts } from "../../commands/reply_facts.ts";
import { TestServer } from "../../commands/server_harness.ts";

checkFacts(
  "FPHA rounds arrays of numbers to the shortest decimals of a format",
  [
    ["JSON.SET k $ [[1,2,3,4e3],[5,6.0,7,8]] FPHA FP16", "+OK"],
    ["JSON.GET k", "[[1.0,2.0,3.0,4000.0],[5.0,6.0,7.0,8.0]]"],
    ["JSON.SET k $[0] [0.123456789,0.1,2049,1e-9] FPHA fp16 XX", "+OK"],
    ["JSON.GET k [0]", "[0.1235,0.1,2048.0,0.0]"],
    ["JSON.SET k $ [0.123456789,257] FPHA BF16", "+OK"],
    ["JSON.GET k", "[0.1235,256.0]"],
    ["JSON.SET k $ [0.123456789] FPHA FP32", "+OK"],
    ["JSON.GET k", "[0.12345679]"],
    ["JSON.SET k $ [0.123456789012,1] FPHA FP64", "+OK"],
    ["JSON.SET k $ [1.5,70000] FPHA FP16", "-ERR value out of range for F16"],
    ["JSON.SET k $ [-1e39] FPHA BF16", "-ERR value out of range for BF16"],
    ["JSON.SET k $ [1e39] FPHA FP32", "-ERR value out of range for F32"],
    ["JSON.SET k $ [1] FPHA FP8", "-ERR invalid FPHA type"],
    [
      "JSON.SET k $ [1] FPHA",
      "-ERR wrong number of arguments for 'json.set' command",
    ],
    ["JSON.MERGE k $ [1] FPHA FP16", "-ERR syntax error"],
    ["JSON.GET k", "[0.123456789012,1.0]"],
  ],
  [],
);

Deno.test("FPHA is propagated as the rounded value, if one is stored", async () => {
  const server = await TestServer.start();
  const set = 'JSON.SET k $ {"v":[0.123456789,1]} NX FPHA FP16';
  await server.connect().send(set, set);
  assert.deepEqual(server.takeBatches().map(({ effects }) => effects), [
    ['0 JSON.SET k $ {"v":[0.1235,1.0]} NX'],
  ]);
});

Deno.test("FPHA rounds the leading numbers of long and nested arrays, and nothing else", async () => {
  const client = (await TestServer.start()).connect();
  const textOf = (leading: string) =>
    `{"[1":[${
      Array(5000).fill(leading)
    },null,1],"b":[[],[${leading}],2,"\\"[3"],"c":4}`;
  await client.send(`JSON.SET k $ ${textOf("-1")} FPHA FP16`);
  assert.equal(
    (await client.send("JSON.GET k")).split("\r\n")[1],
    textOf("-1.0"),
  );
});
