/** Values of every type in pages that the second tier takes before every command. */

import assert from "node:assert/strict";
import { SeededRandom, testSeed } from "../../../_support/mod.ts";
import { isPaged } from "../../../property/_paged.ts";
import { randomWrites, sampleKey } from "./_commands.ts";
import { FIXTURES } from "./_fixtures.ts";
import { LocalNode } from "./_node.ts";
import { script } from "./_script.ts";
import { load, save } from "./_snapshots.ts";

const STAY_WHOLE = [
  "json",
  "vector_set",
  "bloom",
  "suggestions",
  "cuckoo",
  "count_min",
  "top_k",
  "t_digest",
];

/** A node with the samples of a type, of which the large ones are paged. */
async function start(fixture: (typeof FIXTURES)[number]): Promise<LocalNode> {
  const node = await LocalNode.start({
    ...fixture.lowThresholds,
    "first-tier-size": "1",
  });
  node.populate(fixture);
  // Only strings that are edited are paged.
  if (fixture.folder === "string") {
    node.run("SET", sampleKey(0), "x".repeat(3000));
    node.run("APPEND", sampleKey(0), "y");
  }
  node.run("PING");
  assert(node.server.core.x.pagesSwapped() > 0, "no page has left the heap");
  assert(fixture.samples.some((_, i) => isPaged(node, sampleKey(i))));
  return node;
}

for (const fixture of FIXTURES) {
  const { folder } = fixture;
  if (STAY_WHOLE.includes(folder)) continue;

  for (const format of ["rdb", "commands"] as const) {
    Deno.test(`${folder}: a snapshot as ${format} holds the pages as they were when it began`, async () => {
      const random = new SeededRandom(testSeed());
      const other = await LocalNode.start();
      for (const last of [["PING"], ["FLUSHALL"]]) {
        const node = await start(fixture);
        const expected = node.state();
        const writes = random.shuffle([
          ...randomWrites(random, fixture),
          script(randomWrites(random, fixture), "fail"),
          script(randomWrites(random, fixture), "succeed"),
        ]);
        // All changes come before the first piece of a paged value.
        writes.push(last);
        const text = save(node, format, () => {
          for (const each of writes.splice(0)) node.step(each);
          node.server.keyspace.freeAllRetired(0);
        });
        load(other, format, text);
        assert.deepEqual(other.state(), expected);
        node.run("FLUSHALL");
        node.usedBytes();
        const { x } = node.server.core;
        assert.deepEqual([x.pagedValues(), x.pagesCount()], [0, 0]);
        assert.equal(x.tieredBytes(), 0);
      }
    });
  }

  Deno.test(`${folder}: a script that fails leaves the pages of both tiers as they were`, async () => {
    const random = new SeededRandom(testSeed());
    const node = await start(fixture);
    for (let round = 0; round < 2; round++) {
      const expected = node.state();
      node.step(script(randomWrites(random, fixture), "fail"));
      assert.deepEqual(node.state(), expected);
      for (const each of randomWrites(random, fixture)) node.step(each);
    }
  });
}
