/**
 * How long a simulated shard does not serve after its leader has been killed, with
 * the default failover time and the delays of a local network.
 */

import { strict as assert } from "node:assert";
import { ShardMember } from "../../src/cluster/election/member.ts";
import { scaledUp, SeededRandom, testSeed } from "../_support/mod.ts";
import { type ShardOptions, ShardWorld } from "./_shard_world.ts";

const KILLS = scaledUp(100);

const OPTIONS: Omit<ShardOptions, "random" | "nodeCount" | "hasProofs"> = {
  Member: ShardMember,
  minInSync: 1,
  isDurable: false,
  failoverMs: 500,
  messageMsMax: 2,
  storeMsMax: 10,
};

/** Milliseconds from the end of a leader to the first write that is answered. */
function measureOutage(options: ShardOptions): number {
  const { random, nodeCount } = options;
  const world = new ShardWorld(options);
  const serve = (until: () => boolean) => {
    const endMs = world.nowMs + 10_000;
    while (!until()) {
      world.run(1);
      if (world.servingNode) world.ask(world.servingNode, random.chance(0.2));
      assert.ok(world.nowMs < endMs, "the shard does not serve");
    }
  };
  serve(() => world.store.record.inSync.length === nodeCount);
  const quietMs = world.nowMs + random.integer(200, 1000);
  serve(() => world.nowMs >= quietMs);
  const killedMs = world.nowMs;
  world.stop(world.servingNode!, undefined);
  serve(() => world.lastWriteMs > killedMs);
  return world.lastWriteMs - killedMs;
}

function measure(nodeCount: number, hasProofs: boolean): readonly number[] {
  const random = new SeededRandom(testSeed());
  return Array.from(
    { length: KILLS },
    () =>
      measureOutage({
        ...OPTIONS,
        random: random.fork(),
        nodeCount,
        hasProofs,
      }),
  ).toSorted((a, b) => a - b);
}

for (const nodeCount of [2, 3]) {
  Deno.test(`a shard of ${nodeCount} nodes serves again within a second, and mostly half of one`, () => {
    const outagesMs = measure(nodeCount, false);
    const summary = outagesMs.join(" ");
    assert.ok(outagesMs[KILLS / 2] < 500, summary);
    assert.ok(outagesMs[KILLS - 1] < 1000, summary);
  });

  Deno.test(`a shard of ${nodeCount} nodes that knows that its leader has ended serves again at once`, () => {
    const outagesMs = measure(nodeCount, true);
    assert.ok(outagesMs[KILLS - 1] < 150, outagesMs.join(" "));
  });
}
