/** Values of every type keep all of their state in the second tier. */

import assert from "node:assert/strict";
import { scaled, SeededRandom, testSeed } from "../../../_support/mod.ts";
import { checkTiers, demote } from "../../../property/_tiers.ts";
import {
  describe,
  keysOf,
  randomWrites,
  readsOf,
  sampleKey,
} from "./_commands.ts";
import type { Reply } from "./_fixture.ts";
import { FIXTURES } from "./_fixtures.ts";
import { LocalNode, settingsOf } from "./_node.ts";

/** Reads whose replies depend on chance or on the layout of a value in memory. */
const VARYING = /RAND|SCAN|DEBUG|TS\.INFO/;

/** The words of a reply, whatever their order. A vector set gets a new number whenever it is loaded. */
function wordsOf(reply: Reply): string[] {
  return JSON.stringify(reply, (_, part) => part?.message ?? part)
    .replace(/"vset-uid","\d+"/, "").split(/[[\],]+/).sort();
}

for (const fixture of FIXTURES) {
  Deno.test(`${fixture.folder}: reads give the same replies after a round trip`, async () => {
    const node = await LocalNode.start();
    node.populate(fixture);
    for (const index of fixture.samples.keys()) {
      const reads = readsOf(fixture, sampleKey(index))
        .filter(([name]) => !VARYING.test(name));
      const expected = reads.map((read) => wordsOf(node.step(read)));
      for (const [at, read] of reads.entries()) {
        demote(node);
        assert(node.server.core.x.tierKeys(0) > 0);
        assert.deepEqual(
          wordsOf(node.step(read)),
          expected[at],
          describe(read),
        );
      }
    }
  });

  Deno.test(`${fixture.folder}: the result of each write survives a round trip`, async () => {
    const random = new SeededRandom(testSeed());
    for (const settings of settingsOf(fixture)) {
      const node = await LocalNode.start(settings);
      for (let round = 0; round < scaled(1); round++) {
        node.populate(fixture);
        for (const write of randomWrites(random, fixture)) {
          node.step(write);
          const expected = node.state(keysOf(write));
          const digest = node.run("DEBUG", "DIGEST");
          demote(node);
          checkTiers(node);
          assert.equal(node.run("DEBUG", "DIGEST"), digest, describe(write));
          assert.deepEqual(
            node.state(keysOf(write)),
            expected,
            describe(write),
          );
        }
      }
      assert(node.server.core.x.tierPromotions() > 0);
    }
  });
}
