/**
 * Members of a shard while whatever can go wrong does. Each answer is compared with
 * those of one server, and the shard has to come back.
 *
 * `AIKV_PROPERTY_RUNS` sets how many times 500 schedules there are, `AIKV_TEST_SEED`
 * repeats a run.
 */

import { strict as assert } from "node:assert";
import { ShardMember } from "../../src/cluster/election/member.ts";
import { scaled, SeededRandom, testSeed } from "../_support/mod.ts";
import { MOVES_MISTAKES } from "./_moves_mistakes.ts";
import { MISTAKES } from "./_shard_mistakes.ts";
import { runSchedule } from "./_shard_schedule.ts";

const SCHEDULES = 500 *
  scaled(1, "AIKV_PROPERTY_RUNS");

Deno.test("whatever happens to a shard, clients see one server, and it comes back", () => {
  const random = new SeededRandom(testSeed());
  let answerCount = 0;
  let electionCount = 0;
  for (let index = 0; index < SCHEDULES; index++) {
    const outcome = runSchedule(ShardMember, random.nextUint32());
    answerCount += outcome.answerCount;
    electionCount += outcome.electionCount;
  }
  // Else nothing has been tested.
  assert.ok(answerCount > 50 * SCHEDULES, `${answerCount} answers`);
  assert.ok(electionCount > 2 * SCHEDULES, `${electionCount} elections`);
});

Deno.test("each mistake that cluster_mistakes.ts makes has its place in the source", () => {
  const missing = [...MISTAKES, ...MOVES_MISTAKES].flatMap(({ text, edits }) =>
    edits.filter(([path, before]) =>
      !Deno.readTextFileSync(new URL(`../../${path}`, import.meta.url))
        .includes(before)
    ).map(([path, before]) => `${text}: no "${before}" in ${path}`)
  );
  assert.deepEqual(missing, []);
});
