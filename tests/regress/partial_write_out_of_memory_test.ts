/**
 * A write that ran out of memory halfway replied OOM and kept what it had done.
 * The whole command was propagated, or nothing, so replicas and the log differed.
 */

import assert from "node:assert/strict";
import { FailingPair } from "../unit/types/suite/_allocation_failures.ts";
import { times } from "../unit/types/suite/_fixture.ts";

const NAMES = times(40, (index) => `m${index}`);

const CASES: readonly (readonly [given: readonly string[], command: string])[] =
  [
    [[], `ZADD k ${NAMES.map((name) => `1 ${name}`).join(" ")}`],
    [
      [`HSET k ${NAMES.map((name) => `${name} v`).join(" ")}`],
      `HEXPIRE k 100 FIELDS 40 ${NAMES.join(" ")}`,
    ],
    [
      [`SADD k ${NAMES.join(" ")}`],
      `SEXPIRE k 100 MEMBERS 40 ${NAMES.join(" ")}`,
    ],
  ];

for (const [given, command] of CASES) {
  Deno.test(`${command.split(" ")[0]} changes all of its elements or none`, async () => {
    const pair = await FailingPair.start();
    for (const line of given) pair.node.run(...line.split(" "));
    pair.exhaust(command.split(" "));
    assert(pair.failures > 1);
  });
}

Deno.test("RESTORE does not leave a key without its expiry", async () => {
  for (const create of ["RPUSH source a", "JSON.SET source $ 1"]) {
    const pair = await FailingPair.start();
    pair.node.run(...create.split(" "));
    const payload = pair.node.run("DUMP", "source") as string;
    pair.exhaust(["RESTORE", "k", "5000", payload]);
    assert.equal(pair.node.run("PTTL", "k"), "5000");
  }
});

Deno.test("a claim that fails propagates the consumer that it has created", async () => {
  for (const claim of ["XCLAIM k g new 0 1-1", "XAUTOCLAIM k g new 0 0"]) {
    const pair = await FailingPair.start();
    pair.node.run("XADD", "k", "1-1", "f", "v");
    pair.node.run("XGROUP", "CREATE", "k", "g", "0");
    pair.node.run("XREADGROUP", "GROUP", "g", "old", "STREAMS", "k", ">");
    pair.exhaust(claim.split(" "), true);
    assert(pair.failures > 1);
  }
});

Deno.test("RESTORE does not call a stream with released entries corrupt for lack of memory", async () => {
  const pair = await FailingPair.start();
  pair.node.run("XADD", "source", "1-1", "f", "v");
  pair.node.run("XGROUP", "CREATE", "source", "g", "0");
  pair.node.run("XNACK", "source", "g", "FAIL", "IDS", "1", "1-1", "FORCE");
  pair.exhaust([
    "RESTORE",
    "k",
    "0",
    pair.node.run("DUMP", "source") as string,
  ]);
  assert.equal(pair.node.run("XLEN", "k"), "1");
});
