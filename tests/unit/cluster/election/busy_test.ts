/** Heartbeats of busy nodes defer suspicion for a bounded time, and extend no lease. */

import { strict as assert } from "node:assert";
import { FAILOVER_MS, Probe } from "./_probe.ts";

const LIMIT_MS = 3000;
const OTHER = { node: "b", copy: "copy-b" };

/** Time passes in which a node says that it is busy, and nothing else. */
function hearBusy(probe: Probe, node: string, durationMs: number): void {
  for (let ms = 0; ms < durationMs; ms += 50) {
    probe.tell({ kind: "busy", node, limitMs: LIMIT_MS });
    probe.wait(50);
  }
}

function replica(): Probe {
  const probe = new Probe();
  probe.learn({ inSync: [probe.own, OTHER] });
  probe.follow("b", 1);
  return probe;
}

Deno.test("a leader that is busy for ever is replaced after the limit, and is promised nothing", () => {
  const probe = replica();
  probe.take("send");
  hearBusy(probe, "b", LIMIT_MS);
  assert.deepEqual([probe.take("send"), probe.take("swap")], [[], []]);
  hearBusy(probe, "b", FAILOVER_MS);
  assert.equal(probe.take("swap").length, 1);
});

Deno.test("another busy replica does not keep a silent leader in its place", () => {
  const probe = replica();
  hearBusy(probe, "c", FAILOVER_MS + 50);
  assert.equal(probe.take("swap").length, 1);
});

Deno.test("a replica that is busy for ever extends no lease, and is removed after the limit", () => {
  const probe = new Probe();
  const leader = { node: "a", run: "run-a" };
  probe.learn({ epoch: 2, leader, inSync: [probe.own, OTHER] });
  probe.follower({ offset: 0, epoch: 0 }, OTHER.copy);
  probe.acknowledge(OTHER.copy, 0);
  assert.equal(probe.take("serve").at(-1)?.executes, "all");
  hearBusy(probe, "b", LIMIT_MS);
  assert.deepEqual([probe.take("serve"), probe.take("swap")], [[], []]);
  hearBusy(probe, "b", FAILOVER_MS / 2);
  assert.deepEqual(probe.take("swap")[0].next.inSync, [probe.own]);
});
