/** Defragmentation moves the blocks of every type, and changes no value. */

import assert from "node:assert/strict";
import { scaled, SeededRandom, testSeed } from "../../../_support/mod.ts";
import { restart } from "../../../_support/simulation/small_heap.ts";
import { checkpoint } from "../../../property/_damaged_store.ts";
import { describe, randomWrites } from "./_commands.ts";
import { checkAll, defragPass, defragSome } from "./_defrag.ts";
import { FIXTURES } from "./_fixtures.ts";
import { LocalNode, settingsOf } from "./_node.ts";
import {
  ENGINES,
  nodeOf,
  populate,
  simulateEachType,
  write,
} from "./_simulated.ts";

/** Types without the operation, and samples with blocks that it leaves in place. */
const UNMOVED = /^vector_set |^stream with /;
/** The bytes of the copies that are made of a sample, before most are deleted. */
const COPIES_BYTES = 4 << 20;

for (const fixture of FIXTURES) {
  Deno.test(`${fixture.folder}: moving every block changes nothing`, async () => {
    for (const settings of settingsOf(fixture)) {
      const node = await LocalNode.start(settings);
      const { x } = node.server.core;
      node.recordEffects();
      node.populate(fixture);
      node.takeEffects();
      const observe = (): unknown => [node.state(), x.dirtyCount()];
      const before = observe();
      assert(defragPass(node, "all") > Number(node.run("DBSIZE")));
      assert.deepEqual(observe(), before);
      assert.equal(node.takeEffects(), "");
      node.assertNoLeak("a pass", () => {
        node.populate(fixture);
        defragPass(node, "all");
      });
    }
  });

  Deno.test(`${fixture.folder}: writes between the steps of a pass have their usual results`, async () => {
    const random = new SeededRandom(testSeed());
    for (const settings of settingsOf(fixture)) {
      const node = await LocalNode.start(settings);
      const twin = await LocalNode.start(settings);
      for (let round = 0; round < scaled(2); round++) {
        node.populate(fixture);
        twin.populate(fixture);
        for (const each of randomWrites(random, fixture)) {
          defragSome(node, random);
          assert.deepEqual(node.step(each), twin.step(each), describe(each));
        }
        checkAll(node, `round ${round}`);
        assert.deepEqual(node.state(), twin.state());
      }
    }
  });

  Deno.test(`${fixture.folder}: one pass frees the pages that deleted values have left sparse`, async () => {
    for (const sample of fixture.samples) {
      if (UNMOVED.test(`${fixture.folder} ${sample.name}`)) continue;
      const node = await LocalNode.start();
      const { x } = node.server.core;
      node.create(sample, "sample");
      const expected = node.keyState("sample");
      const bytes = Number(node.run("MEMORY", "USAGE", "sample"));
      const copies = Math.min(Math.ceil(COPIES_BYTES / bytes), 10_000);
      for (let i = 0; i < copies; i++) node.run("COPY", "sample", `${i}`);
      for (let i = 0; i < copies; i++) if (i % 4 !== 0) node.run("DEL", `${i}`);
      node.usedBytes();
      defragPass(node, "planned");
      const what = `${sample.name}: ${copies} copies`;
      assert.deepEqual(sparseClasses(node), [], what);
      assert.deepEqual(node.keyState("0"), expected, what);
      const activeBytes = x.memoryActive();
      defragPass(node, "planned");
      assert(x.memoryActive() <= activeBytes, what);
    }
  });
}

/** Slabs of a class that the server's own blocks may keep in use. */
const PINNED_SLABS = 2;

/** The sizes of the classes that have more slabs than their blocks need. */
function sparseClasses({ server: { core } }: LocalNode): number[] {
  const { x } = core;
  const classes = x.memoryClasses();
  const census = x.alloc(classes * 16 + 12) >>> 0;
  x.memoryCensus(census);
  const sizes: number[] = [];
  for (let row = census; row < census + classes * 16; row += 16) {
    const [size, slabs, pages, blocks] = [0, 4, 8, 12].map((at) =>
      core.load32(row + at)
    );
    const capacity = Math.floor(pages / slabs * 65536 / size);
    if (slabs > Math.ceil(blocks / capacity) + PINNED_SLABS) sizes.push(size);
  }
  x.free(census);
  return sizes;
}

for (const [form, paging] of [["whole", "64mb"], ["paged", "0"]]) {
  simulateEachType(
    `a ${form} value that is moved stays as clean or dirty as it was`,
    async (world, fixture) => {
      const server = await world.start(
        "server",
        `${ENGINES.lsm}lsm-paging-threshold ${paging}`,
      );
      const node = nodeOf(server);
      const { x } = node.server.core;
      await populate(server, fixture);
      await checkpoint(world, server);
      assert(defragPass(node, "all") > 0);
      await server.call("LSM", "EVICT");
      assert.equal(x.databaseKeys(0), 0, "only clean keys can be evicted");

      await write(world, server, fixture);
      const expected = node.state();
      assert(defragPass(node, "all") > 0);
      await checkpoint(world, server);
      await server.call("LSM", "EVICT");
      assert.deepEqual(node.state(), expected, "from the store");
      await restart(server);
      assert.deepEqual(nodeOf(server).state(), expected, "after a restart");
    },
  );
}
