/** Conclusions by which nodes move into other shards. */

import { strict as assert } from "node:assert";
import type { ClusterDocument } from "../../../../src/cluster/topology/document.ts";
import { withoutNode } from "../../../../src/cluster/topology/members.ts";
import { SLOT_COUNT } from "../../../../src/base/slot_ranges.ts";
import {
  orphansOf,
  spareReplica,
  successorOf,
} from "../../../../src/cluster/topology/voluntary_moves.ts";
import type { ClusterView } from "../../../../src/cluster/topology/view.ts";
import {
  changed,
  clusterOf,
  nodeId,
  shardId,
  viewOfFirst,
} from "./_topology.ts";

const LAST = SLOT_COUNT - 1;
const two = clusterOf([0, 8191], [8192, LAST]);

/** Nodes that have nothing yet become replicas of a master. */
function withReplicas(
  document: ClusterDocument,
  master: number,
  ...replicas: number[]
): ClusterDocument {
  return replicas.reduce(
    (all, node) =>
      changed(
        all,
        node,
        { kind: "replicate", master: nodeId(master) },
        { isMaster: (id) => id !== nodeId(node) },
      ),
    document,
  );
}

/** The view while some nodes are known to have failed. */
function failed(document: ClusterDocument, ...nodes: number[]): ClusterView {
  return viewOfFirst(document, {
    livenessOf: (node) => ({
      health: nodes.map(nodeId).includes(node) ? "failed" : "online",
      sinceMs: 0,
    }),
  });
}

const orphans = (view: ClusterView) => orphansOf(view).map(({ id }) => id);

Deno.test("a node follows the slots of its shard when the last of them has gone", () => {
  const before = viewOfFirst(clusterOf([0, 1], [2, 5]));
  const move = (document: ClusterDocument, slot: number) =>
    changed(document, 1, { kind: "assign slot", slot, node: nodeId(2) });
  const one = viewOfFirst(move(before.document, 0));
  assert.equal(successorOf(one, before), undefined);
  const none = viewOfFirst(move(one.document, 1));
  assert.equal(successorOf(none, one)?.id, shardId(2));
  assert.equal(successorOf(none, none), undefined);
  const deleted = viewOfFirst(
    changed(one.document, 1, {
      kind: "delete slots",
      ranges: [{ first: 1, last: 1 }],
    }),
  );
  assert.equal(successorOf(deleted, one), undefined);
});

const SPARE = clusterOf(
  [0, 100],
  [101, LAST],
  ...[3, 4, 5].map(() => [1, 0] as const),
);

Deno.test("a master is orphaned when its replicas have failed, not if it never had any", () => {
  const document = withReplicas(SPARE, 1, 3, 4);
  assert.deepEqual(orphans(failed(document)), []);
  assert.deepEqual(orphans(failed(document, 3)), []);
  assert.deepEqual(orphans(failed(document, 3, 4)), [shardId(1)]);
  assert.deepEqual(orphans(failed(document, 1, 3, 4)), []);
  // Nobody expects them back.
  const forgotten = [3, 4].reduce(
    (all, node) => withoutNode(all, nodeId(node)),
    document,
  );
  assert.deepEqual(orphans(failed(forgotten)), []);
});

Deno.test("a master that gets its first slot among masters with replicas is given one", () => {
  const give = (document: ClusterDocument) =>
    changed(document, 1, { kind: "assign slot", slot: 7, node: nodeId(5) });
  assert.deepEqual(orphans(failed(give(SPARE))), []);
  const given = give(withReplicas(SPARE, 1, 3, 4));
  assert.deepEqual(orphans(failed(given)), [shardId(5)]);
  const helped = withReplicas(given, 5, 4);
  assert.deepEqual(orphans(failed(helped)), []);
  assert.deepEqual(orphans(failed(withoutNode(helped, nodeId(4)))), []);
});

Deno.test("of the masters with most replicas, the replica with the smallest id can be spared", () => {
  const document = withReplicas(SPARE, 2, 5, 4, 3);
  assert.equal(spareReplica(failed(document), 1), nodeId(3));
  assert.equal(spareReplica(failed(document, 3), 1), nodeId(4));
  assert.equal(spareReplica(failed(document, 3), 2), undefined);
  assert.equal(spareReplica(failed(document, 3, 4), 0), undefined);
  assert.equal(spareReplica(failed(two), 0), undefined);
});
