import { strict as assert } from "node:assert";
import type { MoveEvent } from "../../../../src/cluster/slot_migration/events.ts";
import { SlotMoves } from "../../../../src/cluster/slot_migration/slot_moves.ts";

const SETTINGS = { shard: "a", epoch: 2, pauseMsMax: 100, retryMs: 100 };

function table(
  revision: number,
  owners: readonly string[],
  isRead: boolean,
): MoveEvent {
  return { kind: "table", table: { revision, owners }, isRead };
}

Deno.test("a change that a new leader hears of before it has read the table is not forgotten", () => {
  const moves = new SlotMoves(SETTINGS, 0);
  assert.deepEqual(moves.handle({ kind: "tick" }, 0), [{ kind: "read" }]);
  assert.deepEqual(moves.handle(table(9, ["a", "a"], false), 1), []);
  const [begin] = moves.handle(table(8, ["a", "b"], true), 2);
  const latest = { revision: 9, owners: ["a", "a"] };
  assert.deepEqual(begin, { kind: "begin", table: latest });
});

Deno.test("what a new leader has heard of the table does not do until it has read it", () => {
  const moves = new SlotMoves(SETTINGS, 0);
  moves.handle(table(7, ["a", "a"], false), 1);
  const [begin] = moves.handle(table(8, ["a", "b"], true), 2);
  const latest = { revision: 8, owners: ["a", "b"] };
  assert.deepEqual(begin, { kind: "begin", table: latest });
});

Deno.test("slots stay in use while their new shard has no leader, and a move can be cancelled", () => {
  const moves = new SlotMoves(SETTINGS, 0);
  moves.handle(table(1, ["a", "a"], true), 1);
  moves.handle({ kind: "move", move: "one", slots: [1], to: "b" }, 2);
  assert.deepEqual(moves.handle({ kind: "tick" }, 5000), []);
  assert.deepEqual(
    moves.handle({ kind: "cancel", move: "one" }, 5001),
    [{ kind: "ended", move: "one", outcome: "cancelled" }],
  );
});
