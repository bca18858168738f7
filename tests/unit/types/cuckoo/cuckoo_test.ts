/** Cuckoo filters against exact answers, through rollbacks, and with the fast lane and without. */

import assert from "node:assert/strict";
import { SeededRandom, testSeed } from "../../../_support/random.ts";
import { compareWithHandlers, send } from "../_bf_module.ts";
import { times } from "../suite/_fixture.ts";
import { LocalNode } from "../suite/_node.ts";

const FINGERPRINTS = 255;

/** A field of `CF.DEBUG k`. */
function field(node: LocalNode, name: string): number {
  return Number(
    new RegExp(`${name}:(\\d+)`).exec(send(node, "CF.DEBUG k"))![1],
  );
}

Deno.test("no item is lost or undercounted through growth, deletions and compactions", async () => {
  const random = new SeededRandom(testSeed());
  const node = await LocalNode.start({ "cf-max-expansions": "1000" });
  for (
    const options of [
      "BUCKETSIZE 1",
      "EXPANSION 2",
      "BUCKETSIZE 5 MAXITERATIONS 1",
    ]
  ) {
    node.run("DEL", "k");
    send(node, `CF.RESERVE k 16 ${options}`);
    const present: string[] = [];
    for (const insertionShare of [90, 50, 10]) {
      for (let step = 0; step < 300; step++) {
        if (present.length === 0 || random.integer(0, 99) < insertionShare) {
          present.push(`${random.integer(0, 200)}`);
          assert.equal(node.run("CF.ADD", "k", present.at(-1)!), "1");
        } else {
          const [item] = present.splice(
            random.integer(0, present.length - 1),
            1,
          );
          assert.equal(node.run("CF.DEL", "k", item), "1");
        }
        if (step % 100 === 0) node.run("CF.COMPACT", "k");
      }
      assert.equal(field(node, "items"), present.length);
      for (const [item, copies] of Map.groupBy(present, String)) {
        assert(Number(node.run("CF.COUNT", "k", item)) >= copies.length, item);
      }
    }
    for (const item of present) {
      assert.equal(node.run("CF.DEL", "k", item), "1");
    }
    assert.equal(field(node, "filters"), 1);
  }
});

Deno.test("the false positive rate is that of the load, and at most 2 × bucket size / 255 per sub-filter", async () => {
  const node = await LocalNode.start();
  const [capacity, probes] = [8192, 30_000];
  for (
    const [bucketSize, items] of [[1, 3000], [2, 6000], [4, 7000], [2, 20_000]]
  ) {
    node.run("DEL", "k");
    send(node, `CF.RESERVE k ${capacity} BUCKETSIZE ${bucketSize}`);
    const countFound = (names: string[]): number =>
      (node.run("CF.MEXISTS", "k", ...names) as string[]).filter((reply) =>
        reply === "1"
      ).length;
    const added = times(items, (i) => `in:${testSeed()}:${i}`);
    node.run("CF.INSERT", "k", "ITEMS", ...added);
    assert.equal(countFound(added), items);
    const found = countFound(times(probes, (i) => `out:${testSeed()}:${i}`));
    const perSubFilter = probes * 2 * bucketSize / FINGERPRINTS;
    const expected = perSubFilter * items / capacity;
    // Five standard deviations of the sample are allowed for.
    const noise = 5 * Math.sqrt(expected);
    assert(found <= perSubFilter * field(node, "filters"), `${found} found`);
    assert(
      Math.abs(found - expected) <= noise,
      `${found} found, not ${expected}`,
    );
  }
});

Deno.test("with 500 iterations, buckets of four fill to the published 95 %", async () => {
  const node = await LocalNode.start();
  send(node, "CF.RESERVE k 4096 BUCKETSIZE 4 MAXITERATIONS 500 EXPANSION 0");
  node.run(
    "CF.INSERT",
    "k",
    "ITEMS",
    ...times(4096, (i) => `${testSeed()}:${i}`),
  );
  assert(field(node, "items") >= 0.95 * 4096, `${field(node, "items")} items`);
});

Deno.test("a script builds the filter that commands build, and a failed one leaves no trace", async () => {
  const node = await LocalNode.start();
  const script = `
    for i = 1, 300 do redis.call('CF.ADD', KEYS[1], i) end
    for i = 1, 280 do redis.call('CF.DEL', KEYS[1], i) end
    for i = 1, 100 do redis.call('CF.ADD', KEYS[1], i) end`;
  for (const key of ["k", "plain"]) send(node, `CF.RESERVE ${key} 32`);
  node.run("EVAL", script, "1", "k");
  for (
    const [command, count] of [
      ["ADD", 300],
      ["DEL", 280],
      ["ADD", 100],
    ] as const
  ) {
    times(count, (i) => node.run(`CF.${command}`, "plain", `${i + 1}`));
  }
  const expected = node.run("DUMP", "plain");
  assert.equal(node.run("DUMP", "k"), expected);
  assert.match(
    String(node.send(["EVAL", `${script} error('stop')`, "1", "k"])),
    /stop/,
  );
  assert.equal(node.run("DUMP", "k"), expected);
});

Deno.test("the undo log holds the slots that changed, not the filter or a failed search", async () => {
  const node = await LocalNode.start();
  send(node, "CF.RESERVE k 10000000");
  send(node, "CF.RESERVE full 4 MAXITERATIONS 65535 EXPANSION 0");
  const script = `
    for i = 1, 100 do redis.call('CF.ADD', 'k', i) end
    redis.call('CF.INSERT', 'full', 'ITEMS', 1, 2, 3, 4, 5, 6, 7)
    error('stop')`;
  const { x } = node.server.core;
  const peakBytes = x.memoryPeak();
  assert.match(String(node.send(["EVAL", script, "0"])), /stop/);
  assert(x.memoryPeak() - peakBytes < 2 ** 20);
  assert.equal(field(node, "items"), 0);
});

for (const protocol of ["2", "3"]) {
  Deno.test(`the kernels do what the handlers do, in RESP${protocol}`, async () => {
    const random = new SeededRandom(testSeed());
    const settings = { "cf-initial-size": "64", "cf-max-expansions": "7" };
    const commands = [
      "SET text x",
      "CF.RESERVE fixed 128 EXPANSION 0",
      ...times(2000, () =>
        [
          random.pick(["CF.ADD", "CF.EXISTS"]),
          random.pick(["scaling", "scaling", "fixed", "text"]),
          random.integer(0, 3000),
        ].join(" ")),
      "CF.EXISTS missing a",
    ];
    const { handled, replies } = await compareWithHandlers(
      protocol,
      settings,
      commands,
    );
    assert(replies.includes("-Maximum expansions reached\r\n"));
    const leftToHandlers = commands.filter((line, i) =>
      line.includes("text") || replies[i][0] === "-"
    );
    // A few more create or grow a filter, and some calls are timed for the statistics.
    assert(handled < leftToHandlers.length + 100, `${handled} handlers ran`);
  });
}
