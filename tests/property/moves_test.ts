/**
 * Slots that move between shards while leaders are replaced and messages are lost.
 * Each answer is compared with those of one server, and every move comes to an end.
 *
 * `AIKV_PROPERTY_RUNS` sets how many times 50 schedules there are, `AIKV_TEST_SEED`
 * repeats a run.
 */

import { strict as assert } from "node:assert";
import { SlotMoves } from "../../src/cluster/slot_migration/slot_moves.ts";
import { scaled, SeededRandom, testSeed } from "../_support/mod.ts";
import { runMoves } from "./_moves_schedule.ts";
import { MovesWorld, SLOT_COUNT } from "./_moves_world.ts";

const SCHEDULES = 50 *
  scaled(4, "AIKV_PROPERTY_RUNS");

Deno.test("wherever slots move, clients see one server, and the moves end", () => {
  const random = new SeededRandom(testSeed());
  let answerCount = 0;
  let movedCount = 0;
  for (let index = 0; index < SCHEDULES; index++) {
    const outcome = runMoves(SlotMoves, random.nextUint32());
    answerCount += outcome.answerCount;
    movedCount += outcome.movedCount;
  }
  // Else nothing has been tested.
  assert.ok(answerCount > 500 * SCHEDULES, `${answerCount} answers`);
  assert.ok(movedCount > 3 * SCHEDULES, `${movedCount} moves`);
});

Deno.test("while slots move, nobody waits longer than a pause may last", () => {
  const random = new SeededRandom(testSeed());
  const world = new MovesWorld(SlotMoves, random);
  const servedMs = new Array<number>(SLOT_COUNT).fill(0);
  let longestMs = 0;
  while (world.nowMs < 10_000) {
    if (random.chance(0.01)) world.move();
    world.run(1);
    for (const slot of servedMs.keys()) {
      world.ask(slot, random.chance(0.02));
      if (!world.servingOf(slot)?.isOpen(slot, true)) continue;
      if (world.nowMs > 100) {
        longestMs = Math.max(longestMs, world.nowMs - servedMs[slot]);
      }
      servedMs[slot] = world.nowMs;
    }
  }
  assert.ok(world.movedCount > 30, `${world.movedCount} moves`);
  assert.ok(longestMs < world.pauseMsMax, `${longestMs} ms`);
});
