/** Values of every type in the pieces and chunks by which the tools send large ones. */

import assert from "node:assert/strict";
import { scaled, SeededRandom, testSeed } from "../../../_support/mod.ts";
import { randomWrites, sampleKey } from "./_commands.ts";
import { restoreCorrupt } from "./_corruption.ts";
import { FIXTURES } from "./_fixtures.ts";
import { LocalNode } from "./_node.ts";
import { transfer } from "./_transfer.ts";

/** A node that cuts a payload into segments after every few bytes. */
async function startSegmenting(settings = {}) {
  const node = await LocalNode.start(settings);
  const { x } = node.server.core;
  const { memoryBufferMax } = x;
  const { call } = node.server.executor;
  Object.defineProperty(x, "memoryBufferMax", {
    value: () =>
      call.entry?.fullName === "restore-chunks" ? 40 : memoryBufferMax(),
  });
  return node;
}

for (const fixture of FIXTURES) {
  Deno.test(`${fixture.folder}: its pieces give the same value, also on a replica`, async () => {
    const random = new SeededRandom(testSeed());
    const source = await LocalNode.start(fixture.lowThresholds);
    const [target, replica] = [
      await startSegmenting(),
      await LocalNode.start(),
    ];
    target.run("REPLCONF", "capa", "relay");
    target.recordEffects();
    source.populate(fixture);
    for (let round = 0; round < scaled(3); round++) {
      await transfer(source, target, random);
      replica.replay(target.takeEffects());
      const state = source.state();
      assert.deepEqual(target.state(), state);
      assert.deepEqual(replica.state(), state);
      for (const write of randomWrites(random, fixture)) source.step(write);
    }
  });

  Deno.test(`${fixture.folder}: a failed script rolls RESTORE-CHUNKS back`, async () => {
    const node = await startSegmenting();
    node.populate(fixture);
    const script =
      "redis.call('RESTORE-CHUNKS', KEYS[1], 0, 'chunks', 'REPLACE') error('undone')";
    for (const key of fixture.samples.map((_, index) => sampleKey(index))) {
      node.run("RPUSH", "chunks", node.run("DUMP", key));
      const before = node.state();
      for (const target of [key, "chunks", "new"]) {
        assert.match(
          String(node.step(["EVAL", script, "1", target])),
          /undone/,
        );
        assert.deepEqual(node.state(), before);
      }
      node.run("DEL", "chunks");
    }
  });

  Deno.test(`${fixture.folder}: corrupt chunks are refused or give a valid value, and leak nothing`, async () => {
    const node = await startSegmenting({ rdbcompression: "no" });
    node.populate(fixture);
    const payloads = fixture.samples.map((_, index) =>
      node.run("DUMP", sampleKey(index))
    );
    const restore = (key, payload) => {
      node.run("RPUSH", "chunks", payload.slice(0, -3), "", payload.slice(-3));
      const reply = node.step(["RESTORE-CHUNKS", key, "0", "chunks"]);
      assert.equal(
        node.run("DEL", "chunks"),
        reply instanceof Error ? "1" : "0",
      );
      return reply;
    };
    node.assertNoLeak("RESTORE-CHUNKS", () => {
      const random = new SeededRandom(testSeed());
      for (const payload of payloads) {
        for (let i = 0; i < scaled(10); i++) {
          restoreCorrupt(node, random, payload, restore);
        }
      }
    });
  });
}
