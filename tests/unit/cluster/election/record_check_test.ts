/** A member beside a store that may have lost changes: the rules R25 to R28. */

import { strict as assert } from "node:assert";
import type { KnownRecord } from "../../../../src/cluster/election/messages.ts";
import type { ShardState } from "../../../../src/cluster/election/record.ts";
import { FAILOVER_MS, Probe } from "./_probe.ts";

const A = { node: "a", copy: "copy-a" };
const B = { node: "b", copy: "copy-b" };

/** Node a starts again with its copy, and the store has the record that it remembers. */
function restarted(changes: Partial<ShardState>, hasAsked = false): Probe {
  const record = {
    epoch: 1,
    leader: { node: "a", run: "earlier" },
    inSync: [A],
    failoverMs: FAILOVER_MS,
    ...changes,
  };
  const saved = { copy: A.copy, acceptedEpoch: 1, epochs: [] };
  const found = { saved, offset: 0, isWhole: true };
  const probe = new Probe({}, found, { record, hasAsked });
  probe.learn(record);
  return probe;
}

/** Nodes answer all that they are asked within T. */
function answer(probe: Probe, nodes: string[], record: KnownRecord): void {
  probe.wait(FAILOVER_MS);
  for (const { to, message } of probe.take("send")) {
    if (message.kind !== "where" || !nodes.includes(to)) continue;
    const { question } = message;
    const position = { offset: 0, epoch: 0 };
    const here = { question, copy: `copy-${to}`, position, priority: 100 };
    probe.receive(to, { kind: "here", ...here, record });
  }
  probe.wait(FAILOVER_MS);
}

const KNOWN = { epoch: 1, hasAsked: false };

Deno.test("a node that starts alone in the set waits for nobody", () => {
  const probe = restarted({});
  probe.wait(FAILOVER_MS);
  assert.equal(probe.take("swap").length, 1);
});

Deno.test("a node that had asked to add a copy waits for all nodes when it starts", () => {
  const probe = restarted({}, true);
  answer(probe, ["b"], KNOWN);
  assert.deepEqual(probe.take("swap"), []);
  answer(probe, ["c"], KNOWN);
  assert.equal(probe.take("swap").length, 1);
});

Deno.test("an answer confirms a record only if it knows no newer one", () => {
  const probe = restarted({ inSync: [A, B] });
  answer(probe, ["b", "c"], { ...KNOWN, version: 1 });
  assert.deepEqual(probe.take("swap"), []);
});

Deno.test("a record that was put back is confirmed only by nodes that have read its mark", () => {
  const probe = restarted({ restored: "second" });
  answer(probe, ["b", "c"], { ...KNOWN, restored: "first" });
  assert.deepEqual(probe.take("swap"), []);
  answer(probe, ["b", "c"], { ...KNOWN, restored: "second" });
  assert.equal(probe.take("swap")[0].next.restored, undefined);
});

Deno.test("a candidate that restarts promises nothing to the leader that it stood against", () => {
  const leader = { node: "b", run: "run-b" };
  const probe = restarted({ leader, inSync: [A, B] }, true);
  probe.wait(FAILOVER_MS);
  const kinds = probe.take("send").map(({ message }) => message.kind);
  assert(!kinds.includes("follow"));
  answer(probe, ["b", "c"], KNOWN);
  probe.takeMessage("follow", "b");
});

Deno.test("a request outlasts a loss of the store, and is repeated on the record that is put back", () => {
  const probe = restarted({});
  probe.wait(FAILOVER_MS);
  probe.learn(probe.take("swap")[0].next);
  probe.follower({ offset: 0, epoch: 0 }, B.copy);
  probe.acknowledge(B.copy, 0);
  const [asked] = probe.take("swap");
  assert.deepEqual(asked.next.inSync, [probe.own, B]);
  probe.wait(10);
  probe.tell({ kind: "unreachable", node: "b" });
  probe.tell({ kind: "no-record" });
  const [{ next }] = probe.take("restore");
  probe.learn({ ...next, revision: 1 });
  // The lost store may have listed b, so nothing is committed without it.
  probe.write(10);
  probe.wait(FAILOVER_MS / 5);
  assert.equal(probe.take("serve").at(-1)!.committedOffset, 0);
  const [repeated] = probe.take("swap");
  assert.deepEqual([repeated.revision, repeated.next], [1, asked.next]);
});

Deno.test("among records of a release that counts no changes, the leader's node knows the last", () => {
  const probe = restarted({});
  probe.learn({ inSync: [A, B], restored: "by b" });
  assert.deepEqual(probe.take("restore")[0].next.inSync, [A]);
});
