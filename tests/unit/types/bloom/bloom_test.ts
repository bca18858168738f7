/** Bloom filters against a model, with the fast lane and without, and their error rates. */

import assert from "node:assert/strict";
import { SeededRandom, testSeed } from "../../../_support/random.ts";
import { compareWithHandlers } from "../_bf_module.ts";
import { times } from "../suite/_fixture.ts";
import { LocalNode } from "../suite/_node.ts";
import { fixture } from "./fixture.ts";
import { FLAGS, hashesOf, ModelFilter, positionsOf } from "./_model.ts";

const FULL = "ERR non scaling filter is full";

Deno.test("the model hashes as recorded from Redis 8.8", () => {
  const hex = (item: string, flags: number): string =>
    hashesOf(item, flags).map((hash) => hash.toString(16)).join(" ");
  const item = "0123456789abcdef!";
  assert.equal(hex("", FLAGS.hash64), "1ab11ea5a7b2c56e bbddcb5ab56dd547");
  assert.equal(hex(item, FLAGS.hash64), "dd3c8c269b953c1b 6f41546d8a2ac0b7");
  assert.equal(hex("", 0), "106e08d9 456d9087");
  assert.equal(hex(item, 0), "ce0bcde4 5969b277");
  assert.deepEqual(
    positionsOf("hello", FLAGS.hash64, 8, 1152).sort((a, b) => a - b),
    [77, 97, 497, 517, 537, 789, 809, 957],
  );
});

Deno.test("a filter has the model's answers and bits, whatever its flags, through rollbacks", async () => {
  const random = new SeededRandom(testSeed());
  const node = await LocalNode.start();
  const item = (): string =>
    String.fromCharCode(
      ...times(random.integer(0, 20), () => random.integer(0, 255)),
    );
  const failing = "redis.pcall('BF.MADD', 'k', unpack(ARGV)) error('undo')";
  for (let round = 0; round < 60; round++) {
    const model = new ModelFilter(
      random.pick([0.25, 0.03, 0.001, 1e-12]),
      random.integer(1, 40),
      random.integer(1, 4),
      random.pick([5, 5, 13, 0, 1, 4, 8]),
    );
    node.run("DEL", "k");
    node.run("BF.LOADCHUNK", "k", "1", model.header());
    for (let step = 0; step < 25; step++) {
      const items = times(random.integer(1, 6), item);
      if (random.chance(0.3)) {
        assert(node.send(["EVAL", failing, "0", ...items]) instanceof Error);
      } else {
        const expected: (string | Error)[] = [];
        for (const one of items) {
          const result = model.add(one);
          expected.push(result === "full" ? new Error(FULL) : `${+result}`);
          if (result === "full") break;
        }
        assert.deepEqual(node.step(["BF.MADD", "k", ...items]), expected);
      }
      items.push(item());
      assert.deepEqual(
        node.run("BF.MEXISTS", "k", ...items),
        items.map((one) => `${+model.has(one)}`),
      );
    }
    const bits = model.subFilters.map(({ bytes }) => bytes.toString("latin1"));
    assert.deepEqual(fixture.show(node.run, "k"), [
      model.header(),
      ...bits,
      "",
    ]);
  }
});

for (const protocol of ["2", "3"]) {
  Deno.test(`the kernels do what the handlers do, in RESP${protocol}`, async () => {
    const random = new SeededRandom(testSeed());
    const commands = [
      "SET text x",
      "BF.RESERVE fixed 0.01 20 NONSCALING",
      ...times(2000, () =>
        [
          random.pick(["BF.ADD", "BF.EXISTS"]),
          random.pick(["scaling", "scaling", "fixed", "text"]),
          random.integer(0, 300),
        ].join(" ")),
      "BF.EXISTS missing a",
    ];
    const { handled, replies } = await compareWithHandlers(protocol, {
      "bf-initial-size": "9",
    }, commands);
    const leftToHandlers = commands.filter((line, i) =>
      line.includes("text") || replies[i].includes(FULL)
    );
    // A few more create or grow a filter, and some calls are timed for the statistics.
    assert(handled < leftToHandlers.length + 100, `${handled} handlers ran`);
  });
}

const ITEMS = 200_000;
const BATCH = 2000;

/** Fills a filter with ITEMS items. Returns its error rate and memory, relative to theory's. */
function measure(
  node: LocalNode,
  errorRate: number,
  ...options: string[]
): { error: number; memory: number } {
  const countOnes = (command: string, prefix: string): number => {
    let ones = 0;
    for (let first = 0; first < ITEMS; first += BATCH) {
      const items = times(BATCH, (i) => `${prefix}${first + i}`);
      const replies = node.run(command, "k", ...items) as string[];
      ones += replies.filter((reply) => reply === "1").length;
    }
    return ones;
  };
  node.run("DEL", "k");
  node.run("BF.RESERVE", "k", `${errorRate}`, ...options);
  countOnes("BF.MADD", `in:${testSeed()}:`);
  assert.equal(countOnes("BF.MEXISTS", `in:${testSeed()}:`), ITEMS);
  const falsePositives = countOnes("BF.MEXISTS", `out:${testSeed()}:`);
  const theoryBytes = -ITEMS * Math.log(errorRate) / Math.LN2 ** 2 / 8;
  // Three standard deviations of the sample are allowed for.
  const noise = 3 * Math.sqrt(ITEMS * errorRate);
  return {
    error: (falsePositives - noise) / ITEMS / errorRate,
    memory: Number(node.run("MEMORY", "USAGE", "k")) / theoryBytes,
  };
}

Deno.test("a full filter that does not scale has the error rate asked for, in theory's memory plus 10 %", async () => {
  const node = await LocalNode.start();
  for (const errorRate of [0.01, 0.001]) {
    const { error, memory } = measure(
      node,
      errorRate,
      `${ITEMS}`,
      "NONSCALING",
    );
    assert(error <= 1 && error > 0.5, `${errorRate}: ${error} of the rate`);
    assert(memory <= 1.1, `${errorRate}: ${memory} of the memory`);
  }
});

Deno.test("a scaling filter stays below the error rate asked for, however often it grows", async () => {
  const node = await LocalNode.start();
  for (const capacity of [ITEMS, ITEMS / 100]) {
    const { error } = measure(node, 0.01, `${capacity}`);
    assert(error <= 1 && error > 0.25, `${capacity}: ${error} of the rate`);
  }
});

Deno.test("a scaling filter starts with theory's memory for half its error rate", async () => {
  const node = await LocalNode.start();
  for (const errorRate of [0.1, 0.01, 0.0001]) {
    const key = `${errorRate}`;
    node.run("BF.RESERVE", key, `${errorRate}`, "1000000");
    const theoryBytes = -1e6 * Math.log(errorRate / 2) / Math.LN2 ** 2 / 8;
    const memory = Number(node.run("MEMORY", "USAGE", key)) / theoryBytes;
    assert(memory >= 1 && memory <= 1.1, `${errorRate}: ${memory}`);
  }
});
