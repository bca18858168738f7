import assert from "node:assert/strict";
import { MoveTasks } from "../../../../../src/cluster/slot_migration/node/move_tasks.ts";

/** The task of a migration whose connection ends after these steps, and that then succeeds. */
function disconnectedAfter(...kinds) {
  let nowMs = 0;
  const tasks = new MoveTasks(() => nowMs += 10);
  const move = "m";
  const ranges = [{ first: 1, last: 2 }];
  tasks.add({
    id: move,
    direction: "elsewhere",
    ranges,
    source: "a",
    target: "b",
  });
  for (const kind of kinds) tasks.follow({ kind, move });
  tasks.follow({ kind: "retried", move, reason: "connection lost" });
  tasks.follow({ kind: "ended", move, outcome: "moved" });
  const { state, problem, retries } = tasks.get(move);
  return { state, problem, retries };
}

Deno.test("a connection that ends during the copy counts as a retry", () => {
  assert.deepEqual(disconnectedAfter("copying"), {
    state: "moved",
    problem: "connection lost",
    retries: 1,
  });
});

Deno.test("a target that learns of the handoff before the source causes no retry", () => {
  assert.deepEqual(disconnectedAfter("copying", "paused", "giving"), {
    state: "moved",
    problem: "",
    retries: 0,
  });
});
