import { strict as assert } from "node:assert";
import {
  change,
  withClaims,
} from "../../../../src/cluster/topology/changes.ts";
import {
  type ClusterDocument,
  documentText,
  foundCluster,
  mergedText,
  parseDocument,
} from "../../../../src/cluster/topology/document.ts";
import {
  joined,
  withoutNode,
} from "../../../../src/cluster/topology/members.ts";
import { SLOT_COUNT } from "../../../../src/base/slot_ranges.ts";
import fc from "../../../_support/fast_check.ts";
import {
  changed,
  clusterOf,
  nodeId,
  nodeState,
  refusal,
  shardId,
} from "./_topology.ts";

const LAST = SLOT_COUNT - 1;
const three = clusterOf([0, 5460], [5461, 10922], [10923, LAST]);

Deno.test("a document is read as it was written, whatever clients have asked for", async () => {
  const slot = fc.integer({ min: 0, max: LAST });
  const node = fc.integer({ min: 1, max: 4 }).map(nodeId);
  const request = fc.oneof(
    fc.record({
      kind: fc.constantFrom("add slots" as const, "delete slots" as const),
      ranges: fc.array(
        fc.tuple(slot, slot).map(([a, b]) => ({
          first: Math.min(a, b),
          last: Math.max(a, b),
        })),
        { maxLength: 2 },
      ),
    }),
    fc.record({
      kind: fc.constant("open slot" as const),
      side: fc.constantFrom("migrating" as const, "importing" as const),
      slot,
      node,
    }),
    fc.record({ kind: fc.constant("assign slot" as const), slot, node }),
    fc.record({ kind: fc.constant("close slot" as const), slot }),
    fc.record({ kind: fc.constant("forget" as const), node }),
    fc.constant({ kind: "flush slots" as const }),
    fc.constant({ kind: "bump epoch" as const }),
  );
  const step = fc.tuple(fc.integer({ min: 1, max: 3 }), request);
  await fc.assert(fc.property(fc.array(step), (steps) => {
    let document = three;
    let read = three;
    for (const [index, each] of steps) {
      const result = change(document, each, nodeState(index));
      if (typeof result !== "string") document = result.document;
      const stored = parseDocument(documentText(document), read);
      assert(stored.kind === "document");
      assert.deepEqual(stored.document, document);
      read = stored.document;
    }
  }));
});

Deno.test("the owners of slots are read anew only if slots have moved", () => {
  const read = (document: ClusterDocument, before?: ClusterDocument) => {
    const stored = parseDocument(documentText(document), before);
    assert(stored.kind === "document");
    return stored.document;
  };
  const first = read(three);
  const opened = read(
    changed(first, 1, {
      kind: "open slot",
      side: "migrating",
      slot: 5,
      node: nodeId(2),
    }),
    first,
  );
  assert.equal(opened.owners, first.owners);
  const moved = changed(opened, 1, {
    kind: "assign slot",
    slot: 5,
    node: nodeId(2),
  });
  assert.deepEqual(read(moved, opened).owners, moved.owners);
});

Deno.test("a document in which something does not fit is damaged, and says what", () => {
  const shard = (nodes: string[], slots: unknown) => ({
    nodes,
    epoch: 0,
    slots,
    migrating: {},
    importing: {},
  });
  const text = (shards: unknown, format = 1) =>
    JSON.stringify({ format, epoch: 0, shards });
  const [one, two] = [nodeId(1), nodeId(2)];
  const damaged: readonly (readonly [string, RegExp])[] = [
    ["{", /JSON/],
    [text({}, 2), /format 2/],
    [text([]), /shards must be an object/],
    [text({ [shardId(1)]: shard([], "") }), /has no node/],
    [text({ [shardId(1)]: shard(["x"], "") }), /invalid ID 'x'/],
    [text({ [shardId(1)]: shard([one], "5-3") }), /invalid slot range '5-3'/],
    [text({ [shardId(1)]: shard([one], ["5"]) }), /invalid slot range '5'/],
    [text({ [shardId(1)]: shard([one], "1;2") }), /invalid slot range '1;2'/],
    [
      text({ [shardId(1)]: shard([one], "16384") }),
      /invalid slot range '16384'/,
    ],
    [
      text({
        [shardId(1)]: shard([one], "0-9"),
        [shardId(2)]: shard([two], "9"),
      }),
      /slot 9 has two owners/,
    ],
    [
      text({ [shardId(1)]: shard([one], ""), [shardId(2)]: shard([one], "") }),
      /duplicate node/,
    ],
    [
      text({ [shardId(1)]: { ...shard([one], ""), importing: { 1: two } } }),
      /unknown node/,
    ],
  ];
  for (const [content, problem] of damaged) {
    const stored = parseDocument(content);
    assert(stored.kind === "damaged", content);
    assert.match(stored.problem, problem);
  }
  const merged = parseDocument(mergedText(nodeId(3)));
  assert.deepEqual(merged, { kind: "merged", into: nodeId(3) });
});

Deno.test("slots are given and taken with Redis's words", () => {
  const ranges = (...each: [number, number][]) =>
    each.map(([first, last]) => ({ first, last }));
  const add = "add slots";
  const remove = "delete slots";
  const refused = (
    kind: typeof add | typeof remove,
    each: [number, number][],
  ) =>
    refusal(some, 1, { kind, ranges: ranges(...each), problem: "ERR behind" });
  const some = clusterOf([0, 9], [20, 29]);
  assert.equal(refused(add, [[10, 20]]), "ERR Slot 20 is already busy");
  assert.equal(
    refused(add, [[10, 12], [12, 13]]),
    "ERR Slot 12 specified multiple times",
  );
  assert.equal(refused(add, [[10, 12]]), "ERR behind");
  assert.equal(refused(remove, [[9, 10]]), "ERR Slot 10 is already unassigned");
  const others = { kind: remove, ranges: ranges([20, 20]) } as const;
  assert.equal(changed(some, 1, others), some);
  const [, claim] = withClaims([others, { kind: add, ranges: others.ranges }]);
  assert.equal(changed(some, 1, claim).owners[20], shardId(1));
  const more = changed(some, 1, { kind: add, ranges: ranges([10, 12]) });
  const fewer = changed(more, 1, { kind: remove, ranges: ranges([0, 0]) });
  const mine = fewer.owners.flatMap((owner, slot) =>
    owner === shardId(1) ? [slot] : []
  );
  assert.deepEqual(mine, [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12]);
  const none = changed(fewer, 1, { kind: "flush slots" });
  assert.deepEqual(new Set(none.owners), new Set([undefined, shardId(2)]));
});

Deno.test("a slot moves key by key: opened on both sides, then given to its new master", () => {
  const open = (side: "migrating" | "importing", node: number) =>
    ({ kind: "open slot", side, slot: 7, node: nodeId(node) }) as const;
  const assign = { kind: "assign slot", slot: 7, node: nodeId(2) } as const;
  assert.equal(
    refusal(three, 2, open("migrating", 1)),
    "ERR I'm not the owner of hash slot 7",
  );
  assert.equal(
    refusal(three, 1, open("importing", 2)),
    "ERR I'm already the owner of hash slot 7",
  );
  assert.equal(
    refusal(three, 1, open("migrating", 9)),
    `ERR I don't know about node ${nodeId(9)}`,
  );
  assert.match(
    refusal(three, 1, open("migrating", 2), { otherDatabaseOf: () => 3 }),
    /^ERR Slot 7 has keys in database 3/,
  );
  const importing = changed(three, 2, open("importing", 1));
  const both = changed(importing, 1, open("migrating", 2));
  assert.equal(
    refusal(both, 1, assign, { keysIn: () => 3 }),
    "ERR Can't assign hashslot 7 to a different node while I still hold keys for this hash slot.",
  );
  assert.match(refusal(both, 3, assign), /served by another node/);
  const moved = changed(both, 2, assign);
  assert.equal(moved.owners[7], shardId(2));
  assert.equal(moved.shards.get(shardId(1))!.migrating.size, 0);
  assert.equal(moved.shards.get(shardId(2))!.importing.size, 0);
  // The new master has the highest config epoch, and telling the others changes nothing.
  assert.equal(moved.shards.get(shardId(2))!.epoch, moved.epoch);
  assert.deepEqual(changed(moved, 1, assign), moved);
  assert.deepEqual(changed(moved, 3, assign), moved);
  const replica = { isMaster: () => false };
  assert.equal(
    refusal(both, 1, assign, replica),
    "ERR Please use SETSLOT only with masters.",
  );
});

Deno.test("a node that is forgotten takes its slots along, unless its shard goes on", () => {
  const forget = { kind: "forget", node: nodeId(2) } as const;
  const open = {
    kind: "open slot",
    side: "migrating",
    slot: 7,
    node: nodeId(2),
  } as const;
  const opened = changed(three, 1, open);
  const rest = changed(opened, 1, forget);
  assert.deepEqual([...rest.shards.keys()], [shardId(1), shardId(3)]);
  assert.equal(rest.owners[6000], undefined);
  assert.equal(rest.shards.get(shardId(1))!.migrating.size, 0);
  assert.equal(refusal(rest, 1, forget), `ERR Unknown node ${nodeId(2)}`);
  const afterOther = changed(rest, 1, forget, { hasLeft: () => true });
  assert.deepEqual(afterOther, rest);
  assert.match(refusal(three, 2, forget), /can't forget myself/);

  const empty = clusterOf([0, 5460], [5461, LAST]);
  const four = joined(empty, foundCluster(shardId(4), nodeId(4)));
  assert(typeof four !== "string");
  const replicate = { kind: "replicate", master: nodeId(2) } as const;
  const replicated = changed(four, 4, replicate);
  assert.equal(replicated.shards.size, 2);
  assert.match(
    refusal(replicated, 4, forget, { isMaster: (id) => id === nodeId(2) }),
    /Can't forget my master/,
  );
  const failedOver = withoutNode(replicated, nodeId(2));
  assert.deepEqual(failedOver.shards.get(shardId(2))!.nodes, [nodeId(4)]);
  assert.deepEqual(failedOver.owners, replicated.owners);
});

Deno.test("clusters join unless both serve a slot", () => {
  const first = clusterOf([0, 9]);
  const other = changed(foundCluster(shardId(2), nodeId(2)), 2, {
    kind: "add slots",
    ranges: [{ first: 9, last: 10 }],
  });
  const result = joined(first, other);
  assert.match(String(result), /^ERR Slot 9 is assigned in both clusters/);
});

Deno.test("config epochs are given as Redis gives them", () => {
  const alone = foundCluster(shardId(1), nodeId(1));
  const setEpoch = { kind: "set epoch", epoch: 5 } as const;
  const set = changed(alone, 1, setEpoch);
  assert.equal(
    refusal(set, 1, setEpoch),
    "ERR Node config epoch is already non-zero",
  );
  assert.match(refusal(three, 1, setEpoch), /does not know any other node/);
  const reply = (index: number, document = three) => {
    const result = change(document, { kind: "bump epoch" }, nodeState(index));
    assert(typeof result !== "string");
    return result;
  };
  assert.equal(reply(1, set).reply, "STILL 5");
  const bumped = reply(1);
  assert.equal(bumped.reply, "BUMPED 1");
  assert.equal(reply(1, bumped.document).reply, "STILL 1");
  assert.equal(reply(2, bumped.document).reply, "BUMPED 2");
});
