/** The undo log rolls back the writes of every type. */

import assert from "node:assert/strict";
import { scaled, SeededRandom, testSeed } from "../../../_support/mod.ts";
import { describe, keysOf, randomWrites, sampleKey } from "./_commands.ts";
import { type Command, times } from "./_fixture.ts";
import { FIXTURES } from "./_fixtures.ts";
import { LocalNode, settingsOf } from "./_node.ts";
import { script } from "./_script.ts";

/** Runs writes in a script that fails, and checks that nothing remains of them. */
function assertRolledBack(node: LocalNode, writes: readonly Command[]): void {
  const keys = [...new Set(writes.flatMap(keysOf))];
  const observe = (): unknown => ({
    state: node.state(keys),
    dirty: node.server.core.x.dirtyCount(),
    effects: node.takeEffects(),
  });
  node.takeEffects();
  const before = observe();
  assert.match(String(node.send(script(writes, "fail"))), /on purpose/);
  assert.deepEqual(observe(), before, writes.map(describe).join("\n"));
}

for (const fixture of FIXTURES) {
  Deno.test(`${fixture.folder}: a script that fails leaves no trace`, async () => {
    const random = new SeededRandom(testSeed());
    for (const settings of settingsOf(fixture)) {
      const node = await LocalNode.start(settings);
      node.recordEffects();
      for (let round = 0; round < scaled(1); round++) {
        node.populate(fixture);
        for (let index = 0; index <= fixture.samples.length; index++) {
          const [key, other] = [sampleKey(index), sampleKey(index + 1)];
          const writes = randomWrites(random, fixture, [key, key, other]);
          while (writes.length > 0) {
            assertRolledBack(node, writes.splice(0, random.integer(1, 10)));
          }
          assertRolledBack(node, [
            ["COPY", key, other, "REPLACE"],
            ...randomWrites(random, fixture, [key, other]),
            ["RENAME", key, other],
            random.pick([["DEL", other], ["UNLINK", other], ["FLUSHALL"]]),
          ]);
        }
        // The values that were rolled back can still be written to.
        for (const write of randomWrites(random, fixture)) node.step(write);
        assertRolledBack(node, randomWrites(random, fixture));
      }
    }
  });

  Deno.test(`${fixture.folder}: the undo log rolls back to a mark, and then to its start`, async () => {
    const random = new SeededRandom(testSeed());
    // Writes to paged values release their savepoints, which no outer mark survives.
    const settings = { ...fixture.lowThresholds, "first-tier-size": "0" };
    const node = await LocalNode.start(settings);
    const { x } = node.server.core;
    const keys = ["", ...times(fixture.samples.length, sampleKey)];
    const encodings = (): unknown =>
      keys.map((key) => node.run("OBJECT", "ENCODING", key));
    const writeSome = (): unknown => {
      const before = [node.state(), encodings()];
      for (const write of randomWrites(random, fixture, keys).slice(0, 12)) {
        node.step(write);
      }
      return before;
    };
    node.populate(fixture);
    for (let round = 0; round < scaled(3); round++) {
      x.undoBegin();
      const start = writeSome();
      const mark = x.undoMark();
      const middle = writeSome();
      assert.deepEqual([x.undoRollback(mark), x.undoIsOpen()], [1, 1]);
      assert.deepEqual(
        [node.state(), encodings()],
        middle,
        `round ${round}, to the mark`,
      );
      assert.deepEqual([x.undoRollback(0), x.undoIsOpen()], [1, 0]);
      assert.deepEqual(
        [node.state(), encodings()],
        start,
        `round ${round}, to the start`,
      );
    }
  });
}
