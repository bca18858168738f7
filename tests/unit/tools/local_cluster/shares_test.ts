import assert from "node:assert/strict";
import { parseNodeLines } from "../../../../src/tools/common/node_lines.ts";
import { sharesFor } from "../../../../src/tools/local_cluster/shares.ts";

/** `CLUSTER NODES` of masters with these slots. */
function nodesWith(slots: Readonly<Record<string, string>>) {
  const lines = Object.entries(slots).map(([id, text]) =>
    `${id} 127.0.0.1:1@2 master - 0 0 1 connected ${text}`
  );
  return parseNodeLines(`${lines.join("\n")}\n`);
}

Deno.test("the lines of CLUSTER NODES tell roles and slots", () => {
  const text = [
    "a 127.0.0.1:1@2,host myself,master - 0 0 1 connected 0-10 12 [13->-b]",
    "b 127.0.0.1:2@3 slave,fail a 0 0 1 disconnected",
    "",
  ].join("\n");
  assert.deepEqual(parseNodeLines(text), [
    {
      id: "a",
      isAsked: true,
      isConnected: true,
      master: undefined,
      slots: [{ first: 0, last: 10 }, { first: 12, last: 12 }],
      ...{ ip: "127.0.0.1", port: 1, busPort: 2, hostname: "host" },
      ...{ isFailed: false, openSlots: [13] },
      ...{ slotsText: "0-10 12 [13->-b]", isMaster: true, epoch: 1 },
    },
    {
      ...{ id: "b", isAsked: false, master: "a", slots: [] },
      isConnected: false,
      ...{ ip: "127.0.0.1", port: 2, busPort: 3, hostname: "" },
      ...{ isFailed: true, openSlots: [] },
      ...{ slotsText: "", isMaster: false, epoch: 1 },
    },
  ]);
});

Deno.test("newcomers get an equal share, in few pieces", () => {
  const nodes = nodesWith({ a: "0-8191", b: "8192-16383", c: "", d: "" });
  assert.deepEqual(sharesFor(new Set(["c", "d"]), nodes), [
    { from: "a", to: "c", slots: [{ first: 4096, last: 8191 }] },
    { from: "b", to: "d", slots: [{ first: 12288, last: 16383 }] },
  ]);
  const three = nodesWith({ a: "0-8191", b: "8192-16383", c: "" });
  const counts = sharesFor(new Set(["c"]), three).map(({ from, slots }) => [
    from,
    slots.reduce((sum, { first, last }) => sum + last - first + 1, 0),
  ]);
  assert.deepEqual(counts, [["a", 2731], ["b", 2730]]);
});

Deno.test("a share may be of scattered slots", () => {
  const odd = Array.from({ length: 8192 }, (_, index) => 2 * index + 1);
  const even = odd.map((slot) => slot - 1);
  const nodes = nodesWith({ a: odd.join(" "), b: even.join(" "), c: "" });
  const [first] = sharesFor(new Set(["c"]), nodes);
  assert.deepEqual(first.slots.at(-1), { first: 16383, last: 16383 });
  assert.equal(first.slots.length, 8192 - 5461);
});

Deno.test("what has moved already is not moved again, and masters that were meant to have few keep them", () => {
  const done = nodesWith({ a: "0-5461", b: "5462-10922", c: "10923-16383" });
  assert.deepEqual(sharesFor(new Set(["c"]), done), []);
  const nodes = nodesWith({ a: "0", b: "1-16383", c: "" });
  assert.deepEqual(
    sharesFor(new Set(["c"]), nodes).map(({ from }) => from),
    ["b"],
  );
});
