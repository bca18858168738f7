/** `aikv-follow` looped for ever if it lost a target node during a cutover, with a key left to copy. */

import { strict as assert } from "node:assert";
import { Copier } from "../../src/tools/follow/cluster/shard/copier.ts";
import { Doubts } from "../../src/tools/follow/cluster/shard/doubts.ts";

Deno.test("a cutover postpones the key of an unreachable node once per round", async () => {
  const doubts = new Doubts();
  doubts.own(new Set([0]));
  doubts.restart(false);
  doubts.addKey(0, "key");
  let postponed = 0;
  const copier = new Copier({
    doubts,
    clock: { monotonicMs: () => 0 },
    reader: () => ({}),
    writes: {
      settle() {},
      nodeOf: () => undefined,
      postpone({ slot, id }) {
        assert.equal(++postponed, 1);
        doubts.addKey(slot, id, 100);
      },
    },
  });
  assert.equal(await copier.copySome(true), false);
  assert.equal(doubts.take(Infinity).id, "key");
});
