/** WATCH notices the changes of every type. */

import assert from "node:assert/strict";
import { isDeepStrictEqual } from "node:util";
import { scaled } from "../../../_support/mod.ts";
import {
  describe,
  entryOf,
  keysOf,
  randomWrites,
  readsOf,
  sampleKey,
} from "./_commands.ts";
import { Node } from "./_node.ts";
import { script } from "./_script.ts";
import {
  ENGINES,
  nodeOf,
  pipeline,
  populate,
  simulateEachType,
} from "./_simulated.ts";

/** Whether a client's transaction is aborted. */
function isAborted(watcher: Node): boolean {
  watcher.run("MULTI");
  return watcher.run("EXEC") === null;
}

simulateEachType(
  "a write that changes a watched key aborts the transaction, and a read does not",
  async (world, fixture) => {
    const server = await world.start("server", ENGINES.memory);
    const node = nodeOf(server);
    const watcher = new Node(node.server);
    await populate(server, fixture);
    for (const index of fixture.samples.keys()) {
      watcher.run("WATCH", sampleKey(index));
      await pipeline(server, readsOf(fixture, sampleKey(index)));
      assert(!isAborted(watcher), fixture.samples[index].name);
    }
    let changes = 0;
    for (let round = 0; round < scaled(2); round++) {
      await populate(server, fixture);
      for (const write of randomWrites(world.random, fixture)) {
        const key = world.random.pick(keysOf(write));
        const before = node.keyState(key);
        watcher.run("WATCH", key);
        await pipeline(server, [
          round % 2 === 1 ? script([write], "succeed") : write,
        ]);
        const wasAborted = isAborted(watcher);
        if (isDeepStrictEqual(node.keyState(key), before)) continue;
        changes++;
        assert(
          wasAborted || fixture.unwatched?.includes(entryOf(write).fullName),
          `${key}: ${describe(write)}`,
        );
      }
    }
    assert(changes > 0);
  },
);
