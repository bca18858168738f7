/** What the commands of every type propagate. */

import assert from "node:assert/strict";
import { scaled, SeededRandom, testSeed } from "../../../_support/mod.ts";
import {
  describe,
  keysOf,
  randomWrites,
  readsOf,
  sampleKey,
} from "./_commands.ts";
import { FIXTURES } from "./_fixtures.ts";
import { LocalNode, settingsOf } from "./_node.ts";

for (const fixture of FIXTURES) {
  Deno.test(`${fixture.folder}: the effects of a write, replayed later, give the same data`, async () => {
    const random = new SeededRandom(testSeed());
    for (const settings of settingsOf(fixture)) {
      const node = await LocalNode.start(settings);
      const replica = await LocalNode.start(settings);
      replica.elapse(7000);
      node.recordEffects();
      for (let round = 0; round < scaled(1); round++) {
        node.populate(fixture);
        replica.replay(node.takeEffects());
        for (const write of randomWrites(random, fixture)) {
          node.step(write);
          replica.replay(node.takeEffects());
          const keys = keysOf(write);
          assert.deepEqual(
            replica.state(keys),
            node.state(keys),
            describe(write),
          );
        }
      }
    }
  });

  Deno.test(`${fixture.folder}: reads change nothing and propagate nothing`, async () => {
    const node = await LocalNode.start();
    node.populate(fixture);
    node.recordEffects();
    const expected = node.state();
    for (const index of fixture.samples.keys()) {
      for (const read of readsOf(fixture, sampleKey(index))) node.step(read);
    }
    assert.equal(node.takeEffects(), "");
    assert.deepEqual(node.state(), expected);
  });
}
