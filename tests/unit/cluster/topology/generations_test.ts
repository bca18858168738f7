import { strict as assert } from "node:assert";
import {
  documentText,
  generationsOf,
  parseDocument,
} from "../../../../src/cluster/topology/document.ts";
import {
  excerpt,
  migrationTarget,
  newerSlots,
  successor,
  withNewerSlots,
} from "../../../../src/cluster/topology/generations.ts";
import { joined } from "../../../../src/cluster/topology/members.ts";
import { giveSlots } from "../../../../src/cluster/topology/moves.ts";
import { changed, clusterOf, nodeId, shardId } from "./_topology.ts";

const start = () => successor(clusterOf([0, 99], [100, 199], [200, 299]));
const give = (document, slots, to) =>
  successor(document, giveSlots(document, slots, shardId(to)));
const ask = (document, node, request) =>
  successor(document, changed(document, node, request));
const open = (document, slot) =>
  ask(
    ask(document, 2, {
      kind: "open slot",
      side: "importing",
      slot,
      node: nodeId(1),
    }),
    1,
    { kind: "open slot", side: "migrating", slot, node: nodeId(2) },
  );

function reread(document) {
  const stored = parseDocument(documentText(document));
  assert.equal(stored.kind, "document");
  return stored.document;
}

Deno.test("only slots that change their owner or their migration get a new generation", () => {
  const before = start();
  assert.deepEqual(newerSlots(before, give(before, [5, 6], 2)), [5, 6]);
  assert.deepEqual(newerSlots(before, open(before, 7)), [7]);
  assert.deepEqual(
    newerSlots(before, ask(before, 1, { kind: "bump epoch" })),
    [],
  );
});

Deno.test("documents that have diverged merge to the same owners in either order", () => {
  const one = give(give(start(), [5, 6], 2), [6], 3);
  const other = give(start(), [250], 1);
  for (
    const merged of [withNewerSlots(one, other), withNewerSlots(other, one)]
  ) {
    const { owners } = reread(merged);
    assert.deepEqual(
      [4, 5, 6, 250].map((slot) => owners[slot]),
      [1, 2, 3, 1].map(shardId),
    );
    assert.equal(withNewerSlots(merged, one), merged);
    assert.equal(withNewerSlots(merged, other), merged);
  }
});

Deno.test("a migration that was called off outranks its lost completion", () => {
  const opened = open(start(), 7);
  const completed = ask(opened, 2, {
    kind: "assign slot",
    slot: 7,
    node: nodeId(2),
  });
  const closed = ask(opened, 1, { kind: "close slot", slot: 7 });
  assert.equal(withNewerSlots(completed, closed).owners[7], shardId(1));
  assert.equal(withNewerSlots(opened, completed).owners[7], shardId(2));
  assert(Math.max(...closed.generations) <= closed.changes);
});

Deno.test("an excerpt brings back its slots, their migrations and a shard that the document lacks", () => {
  const journal = reread(excerpt(open(give(start(), [5], 3), 7), [5, 7]));
  const older = successor(clusterOf([0, 99], [100, 199]));
  const merged = reread(withNewerSlots(older, journal));
  assert.equal(merged.owners[5], shardId(3));
  assert.equal(merged.owners[200], undefined);
  assert.deepEqual(merged.shards.get(shardId(3)).nodes, [nodeId(3)]);
  assert.equal(migrationTarget(merged, 7), nodeId(2));
  assert.equal(merged.shards.get(shardId(2)).importing.get(7), nodeId(1));
});

Deno.test("a document of a release without generations outranks every earlier one", () => {
  const moved = give(start(), [5], 2);
  const text = JSON.stringify({
    ...JSON.parse(documentText(give(moved, [5], 1))),
    generations: undefined,
  });
  const { document } = parseDocument(text);
  assert.equal(document.generations, undefined);
  assert.deepEqual(newerSlots(successor(document), moved), []);
  assert.equal(generationsOf(document)[5], document.changes);
});

Deno.test("an owner outranks the history of its slot in a cluster that it joins", () => {
  const gaveUp = ask(give(start(), [5], 2), 2, {
    kind: "delete slots",
    ranges: [{ first: 5, last: 5 }],
  });
  const other = reread(
    excerpt(give(clusterOf([0, 0], [1, 1], [2, 2], [5, 5]), [5], 4), [5]),
  );
  assert(newerSlots(gaveUp, joined(gaveUp, other)).includes(5));
});

Deno.test("generations that are no counts of slots make a document corrupt", () => {
  const content = JSON.parse(documentText(start()));
  for (
    const generations of [
      [],
      { x: "1" },
      { 1: "a" },
      { "-1": "1" },
      { 4294967296: "1" },
    ]
  ) {
    const text = JSON.stringify({ ...content, generations });
    assert.equal(
      parseDocument(text).kind,
      "damaged",
      JSON.stringify(generations),
    );
  }
});
