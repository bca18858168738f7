/** COPY, RENAME and MOVE of every type. */

import assert from "node:assert/strict";
import { scaled, SeededRandom, testSeed } from "../../../_support/mod.ts";
import { randomWrites, sampleKey } from "./_commands.ts";
import { FIXTURES } from "./_fixtures.ts";
import { LocalNode, settingsOf } from "./_node.ts";

for (const fixture of FIXTURES) {
  Deno.test(`${fixture.folder}: a copy equals its source and is independent of it`, async () => {
    const random = new SeededRandom(testSeed());
    for (const settings of settingsOf(fixture)) {
      const node = await LocalNode.start(settings);
      for (let round = 0; round < scaled(1); round++) {
        node.populate(fixture);
        for (const [index, { name }] of fixture.samples.entries()) {
          const [source, first, second] = [sampleKey(index), "first", "second"];
          const expected = node.keyState(source);
          node.run("SET", second, "old");
          assert.equal(node.run("COPY", source, second), "0", name);
          assert.equal(node.run("COPY", source, second, "REPLACE"), "1", name);
          assert.equal(node.run("COPY", second, first), "1", name);
          assert.equal(
            node.run("OBJECT", "ENCODING", first),
            node.run("OBJECT", "ENCODING", source),
            name,
          );
          for (const [written, other] of [[first, source], [source, second]]) {
            for (const write of randomWrites(random, fixture, [written])) {
              node.step(write);
            }
            node.run("DEL", written);
            node.usedBytes();
            assert.deepEqual(
              node.keyState(other),
              expected,
              `${name}: ${other}`,
            );
          }
        }
      }
    }
  });

  Deno.test(`${fixture.folder}: RENAME and MOVE keep the value and its expiry`, async () => {
    const node = await LocalNode.start();
    node.populate(fixture);
    // A longer name needs another block for the entry.
    const long = "k".repeat(300);
    for (const [index, { name }] of fixture.samples.entries()) {
      const key = sampleKey(index);
      const expected = node.keyState(key);
      node.run("RENAME", key, long);
      assert.deepEqual(node.state([key, long]), {
        [key]: null,
        [long]: expected,
      }, name);
      assert.equal(node.run("RENAMENX", long, ""), "1", name);
      assert.equal(node.run("COPY", "", key, "DB", "3"), "1", name);
      assert.equal(node.run("MOVE", "", "3"), "1", name);
      assert.equal(node.keyState(""), null, name);
      node.run("SWAPDB", "0", "3");
      assert.deepEqual(node.state(), { "": expected, [key]: expected }, name);
      node.run("FLUSHDB");
      node.run("SWAPDB", "0", "3");
      assert.equal(node.server.core.x.databasesCheck(), 0, name);
    }
  });
}
