/** Top-K sketches: accuracy, decay, determinism, limits and payloads. */

import assert from "node:assert/strict";
import { SeededRandom, testSeed } from "../../../_support/random.ts";
import {
  checkBitFlips,
  checkFollowers,
  checkKernels,
  dumpHex,
  restoreHex,
} from "../_sketch_checks.ts";
import { checkOutcomes, TypeServer } from "../_type_server.ts";
import { type Command, times } from "../suite/_fixture.ts";
import { LocalNode } from "../suite/_node.ts";

/** The fields of `DUMP` after `TOPK.RESERVE k 2 2 1 1` and `TOPK.ADD k a bb a`, as recorded from Redis 8.8. */
const RECORDED = {
  id: "07814e8a4af9360f1000",
  k: "0202",
  width: "0202",
  depth: "0201",
  decay: "04000000000000f03f",
  buckets: "051017f53cf20200000099040b1101000000",
  heap: "053099040b1102000000a0342c6c747f00000100000000000000" +
    "17f53cf20100000068342c6c747f00000200000000000000",
  items: "050362620005026100",
  end: "00",
};
const TOO_LARGE = /Insufficient memory to create topk data structure/;

function payload(changes: Partial<typeof RECORDED> = {}): string {
  return Object.values({ ...RECORDED, ...changes }).join("");
}

/** An item whose frequency falls with its rank, as by Zipf's law. */
function skewedItem(random: SeededRandom): string {
  return `item${Math.floor(5000 ** (random.nextUint32() / 2 ** 32))}`;
}

Deno.test("counts are never too high, and too low only within HeavyKeeper's bound", async () => {
  const random = new SeededRandom(testSeed());
  const node = await LocalNode.start();
  const [k, width, decay, total] = [20, 500, 0.9, 50_000];
  node.run("TOPK.RESERVE", "k", `${k}`, `${width}`, "4", `${decay}`);
  const items = times(total, () => skewedItem(random));
  node.run("TOPK.ADD", "k", ...items);
  const exact = [...Map.groupBy(items, (item) => item)]
    .map(([item, all]) => [item, all.length] as const)
    .sort((a, b) => b[1] - a[1]);
  const counts = node.run(
    "TOPK.COUNT",
    "k",
    ...exact.map(([item]) => item),
  ) as string[];
  for (const [rank, [item, count]] of exact.entries()) {
    const error = count - Number(counts[rank]);
    assert(error >= 0, `${item} is overestimated`);
    if (rank >= k) continue;
    // The paper bounds the probability of an error of epsilon * total by
    // 1 / (epsilon * width * count * (1 / decay - 1)) for one row. This makes it 1/10.
    const epsilon = 10 / (width * count * (1 / decay - 1));
    assert(error <= epsilon * total, `${item} lacks ${error} of ${count}`);
  }
  const listed = node.run("TOPK.LIST", "k") as string[];
  const found = exact.slice(0, k).filter(([item]) => listed.includes(item));
  assert(found.length >= k - 2, `${found.length} of the top ${k} are listed`);
});

Deno.test("an increment decays a count as far as that many single trials do, on average", async () => {
  const random = new SeededRandom(testSeed());
  const node = await LocalNode.start();
  const samples = 400;
  const cases = [
    [0.9, 10, 1],
    [0.9, 10, 15],
    [0.9, 20, 100],
    [0.99, 300, 1000],
    [0.99, 150, 1000],
  ];
  for (const [decay, count, increment] of cases) {
    // An outcome is the count of the first item, or the negated count of the second.
    const simulated = times(samples, () => {
      let left = count;
      for (let trials = increment; trials > 0; trials--) {
        if (random.chance(decay ** left) && --left === 0) return -trials;
      }
      return left;
    });
    const observed = times(samples, () => {
      const rival = `rival${random.nextUint32()}`;
      node.run("DEL", "k");
      node.run("TOPK.RESERVE", "k", "3", "1", "1", `${decay}`);
      node.run("TOPK.INCRBY", "k", "a", `${count}`, rival, `${increment}`);
      const [first, second] = node.run(
        "TOPK.COUNT",
        "k",
        "a",
        rival,
      ) as string[];
      return Number(first) - Number(second);
    });
    const mean = (values: number[]): number =>
      values.reduce((a, b) => a + b) / samples;
    const expected = mean(simulated);
    const variance = mean(simulated.map((value) => (value - expected) ** 2));
    assert(
      Math.abs(mean(observed) - expected) <=
        5 * Math.sqrt(2 * variance / samples),
      `${[decay, count, increment]}: ${mean(observed)}, not ${expected}`,
    );
  }
});

Deno.test("an item that fails to decay a count draws anew, and wins in the end", async () => {
  const node = await LocalNode.start();
  node.run("TOPK.RESERVE", "k", "1", "1", "1", "0.9");
  node.run("TOPK.INCRBY", "k", "old", "30");
  node.run("TOPK.ADD", "k", ...times(2000, () => "new"));
  assert.deepEqual(node.run("TOPK.LIST", "k"), ["new"]);
});

Deno.test("the largest increments finish on the deepest sketch, and counts saturate", async () => {
  const node = await LocalNode.start();
  for (const decay of ["1", "0.9999999", "0.9", "5e-324"]) {
    // One trial at a time, this would take ten billion steps.
    node.run("TOPK.RESERVE", decay, "2", "1", "1000", decay);
    node.run(
      "TOPK.INCRBY",
      decay,
      ...times(100, (i) => [`${i % 3}`, "100000"]).flat(),
    );
    const [, count] = node.run("TOPK.LIST", decay, "WITHCOUNT") as string[];
    assert(Number(count) >= 100_000, `${count} with a decay of ${decay}`);
  }
  node.run("TOPK.RESERVE", "k", "1", "1", "1", "0.9");
  const batch = times(1000, () => ["a", "100000"]).flat();
  for (let i = 0; i < 43; i++) node.run("TOPK.INCRBY", "k", ...batch);
  assert.deepEqual(node.run("TOPK.LIST", "k", "WITHCOUNT"), [
    "a",
    `${2 ** 32 - 1}`,
  ]);
});

Deno.test("followers decay alike, with and without a snapshot in between", async () => {
  const random = new SeededRandom(testSeed());
  const write = (): Command =>
    random.chance(0.8)
      ? ["TOPK.ADD", "k", skewedItem(random), random.pick(["", "a\0b"])]
      : ["TOPK.INCRBY", "k", skewedItem(random), `${random.integer(0, 300)}`];
  await checkFollowers([
    [["TOPK.RESERVE", "k", "5", "8", "3", "0.98"]],
    ...times(10, () => times(100, write)),
  ]);
});

Deno.test("the kernel does what the handler does", async () => {
  const random = new SeededRandom(testSeed());
  await checkKernels([
    ...["SET text x", "TOPK.ADD text a", "TOPK.ADD k a", "TOPK.RESERVE k 5"],
    ...times(1000, () => `TOPK.ADD k ${skewedItem(random)}`),
  ]);
});

checkOutcomes("only the items before an invalid increment are propagated", [
  {
    given: ["TOPK.RESERVE k 1"],
    command: "TOPK.INCRBY k a 2 b x c 1",
    effects: ["TOPK.INCRBY k a 2"],
  },
  { given: ["TOPK.RESERVE k 1"], command: "TOPK.INCRBY k a x", effects: [] },
  { command: "TOPK.RESERVE k 1", events: ["new new k"] },
]);

Deno.test("RESP3 has booleans, nulls, a map and a double", async () => {
  const server = await TypeServer.start();
  server.run("HELLO 3");
  server.run("TOPK.RESERVE k 1");
  assert.equal(server.reply("TOPK.ADD k a"), "*1 _");
  assert.equal(server.reply("TOPK.QUERY k a b"), "*2 #t #f");
  assert.equal(
    server.reply("TOPK.INFO k"),
    "%4 +k :1 +width :8 +depth :7 +decay ,0.9",
  );
});

Deno.test("a sketch beyond a limit is refused before it is allocated", async () => {
  const node = await LocalNode.start();
  const refuse = (parameters: string): void =>
    assert.match(
      String(node.send(`TOPK.RESERVE k ${parameters}`.split(" "))),
      TOO_LARGE,
    );
  for (const parameters of ["1000001", "1 1 1001 0.9", "1 16777217 2 0.9"]) {
    refuse(parameters);
  }
  node.run("CONFIG", "SET", "maxmemory", "8mb");
  refuse("1 1000000 2 0.9");
  assert(node.server.core.x.memoryPeak() < 8 * 2 ** 20);
});

Deno.test("a payload of Redis loads, and the same sketch is dumped as the same bytes without addresses", async () => {
  const node = await LocalNode.start({ rdbcompression: "no" });
  assert.equal(restoreHex(node, payload()), "OK");
  node.run("TOPK.RESERVE", "ours", "2", "2", "1", "1");
  node.run("TOPK.ADD", "ours", "a", "bb", "a");
  const expected = payload().replace(/..342c6c747f/g, "0".repeat(12));
  assert.deepEqual(
    [dumpHex(node, "k"), dumpHex(node, "ours")],
    [expected, expected],
  );
});

Deno.test("corrupt payloads are refused", async () => {
  const node = await LocalNode.start();
  const corruptions: Partial<typeof RECORDED>[] = [
    { k: "0200" },
    { k: "0203" },
    { k: "02810000000100000002" },
    { width: "0200" },
    { width: "0203" },
    { width: "028080000001", depth: "0202" },
    { depth: "0200" },
    { decay: "040000000000000000" },
    { decay: "040000000000000040" },
    { decay: "04000000000000f87f" },
    { buckets: "0500" },
    { heap: "0500" },
    { items: "0503626200" },
    { items: "05036262000500" },
    { items: "050362620005026161" },
    { end: "020000" },
  ];
  node.assertNoLeak("refusing", () => {
    for (const changes of corruptions) {
      assert.match(
        restoreHex(node, payload(changes)),
        /Bad data format/,
        JSON.stringify(changes),
      );
    }
  });
  checkBitFlips(node, payload(), [
    ["TOPK.INCRBY", "k", "a", "1", "c", "100000"],
    ["TOPK.LIST", "k"],
  ]);
});
