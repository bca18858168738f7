import { strict as assert } from "node:assert";
import {
  foundingState,
  parseRecord,
  recordText,
  type ShardState,
} from "../../../../src/cluster/election/record.ts";

const FIRST = { node: "node-a", copy: "copy-a" };

Deno.test("a shard's record is read as it was written", () => {
  const founding = foundingState(FIRST, 500);
  const later: ShardState = {
    epoch: 7,
    leader: { node: "node-a", run: "run-a" },
    inSync: [FIRST, { node: "node-b", copy: "copy-b" }],
    failoverMs: 400,
  };
  for (const state of [founding, later]) {
    assert.deepEqual(parseRecord(recordText(state)), state);
  }
});

Deno.test("a text that is no shard's record is refused", () => {
  const text = recordText(foundingState(FIRST, 500));
  for (
    const damaged of [
      "",
      "null",
      "[]",
      text.slice(0, -1),
      text.replace('"format":1', '"format":2'),
      text.replace('"epoch":0', '"epoch":-1'),
      text.replace('"epoch":0', '"leader":{"node":"x"},"epoch":0'),
      text.replace(/\[.*\]/, "[]"),
      text.replace("node-a", "node").replace('"copy":', '"number":'),
    ]
  ) assert.equal(parseRecord(damaged), undefined, damaged);
});
