/** Moves of several elements where memory runs out in their midst. */

import assert from "node:assert/strict";
import { isDeepStrictEqual } from "node:util";
import { SeededRandom, testSeed } from "../../_support/mod.ts";
import { DirectClient } from "../../property/_direct_client.ts";
import { TestServer } from "./server_harness.ts";

const PAGE_BYTES = 65536;
const COUNT = 300;

const COMMANDS = [
  "LMOVEM l other LEFT RIGHT COUNT 200 BULK",
  "LMOVEM l m RIGHT RIGHT EXACTLY 250 OBO",
  "LMOVEM l l LEFT LEFT COUNT 300 OBO",
  "ZMOVE z other MAX COUNT 200",
  "ZMOVE z y BYSCORE 50 +inf",
  `ZMOVEMEMBER z y MEMBERS 250 ${names("z", 250)}`,
];

/** Elements too long for a compact encoding to hold all of them. */
function names(prefix: string, count: number): string {
  const name = (_: unknown, i: number) => `${prefix}${"-".repeat(90)}${i}`;
  return Array.from({ length: count }, name).join(" ");
}

Deno.test("however little memory is left, elements move whole or not at all", async () => {
  const random = new SeededRandom(testSeed());
  const client = new DirectClient(await TestServer.start());
  const run = (command: string) => client.run(...command.split(" "));
  const { x } = client.server.core;
  const scores = names("z", COUNT).split(" ").map((name, i) => `${i} ${name}`);
  const state = () =>
    ["l", "m"].map((key) => run(`LRANGE ${key} 0 -1`)).concat(
      ["z", "y"].map((key) => run(`ZRANGE ${key} 0 -1 WITHSCORES`)),
      run("TYPE other"),
    );
  const fill = () => {
    run("FLUSHALL");
    run(`RPUSH l ${names("l", COUNT)}`);
    run(`RPUSH m ${names("m", 10)}`);
    run(`ZADD z ${scores.join(" ")}`);
    run(`ZADD y ${scores.slice(40, 60).join(" ")} 7 kept`);
  };
  fill();
  const before = state();
  const outcomes = { whole: 0, none: 0 };
  for (let round = 0; round < 150; round++) {
    const command = random.pick(COMMANDS);
    fill();
    run(command);
    const after = state();
    fill();
    const pages = Math.ceil(x.memoryReserved() / PAGE_BYTES);
    x.memoryLimitPages(pages);
    const blocks: number[] = [];
    for (const bytes of [60_000, 4096, 512, 64, 16]) {
      for (;;) {
        const block = x.alloc(bytes);
        if (block === 0) break;
        blocks.push(block);
      }
    }
    // Writes stay out of the headroom, which comes on top of the pages for data.
    const dataBytes = (pages + random.integer(0, 12)) * PAGE_BYTES;
    for (let limit = pages; x.memoryDataMax() < dataBytes; limit++) {
      x.memoryLimitPages(limit);
    }
    // There may be too little for the reply, or the error, alone.
    run(command);
    for (const block of blocks) x.free(block);
    x.memoryLimitPages(65535);
    const found = state();
    const isWhole = isDeepStrictEqual(found, after);
    outcomes[isWhole ? "whole" : "none"]++;
    assert.ok(isWhole || isDeepStrictEqual(found, before), command);
  }
  assert.ok(
    outcomes.none > 20 && outcomes.whole > 20,
    JSON.stringify(outcomes),
  );
});
