import { strict as assert } from "node:assert";
import { nextStep } from "../../../../src/tools/cluster_admin/plan.ts";
import { KEEPING } from "../../../../src/tools/cluster_admin/resharding.ts";
import type {
  Migration,
  Report,
} from "../../../../src/tools/cluster_admin/survey.ts";
import { Info } from "../../../../src/tools/common/server.ts";
import { parseNodeLines } from "../../../../src/tools/common/node_lines.ts";

/** The next step in balancing two masters, of which the first owns slots 0 to `last`. */
function stepOf(
  last: number,
  store: string,
  migrations: Migration[] = [],
  link = "connected",
  fields = "",
) {
  const lines = parseNodeLines(
    `a 10.0.0.1:1@2 master - 0 0 1 connected 0-${last}
b 10.0.0.2:1@2 master - 0 0 1 ${link} ${last + 1}-16383`,
  );
  const info = new Info(
    `role:master connected_slaves:0 cluster_shard_nodes_in_sync:1 cluster_store_state:${store} ${fields}`
      .replaceAll(" ", "\r\n"),
  );
  const wanted = lines.map((self): Report[] => [{
    address: { host: self.ip, port: self.port },
    ...{ name: self.id, ip: self.ip, directOffset: 0, self, lines, info },
    ...{
      preferences: new Map(),
      isClusterOk: true,
      isTrimming: false,
      migrations,
    },
  }]);
  const shards = wanted.map(([{ address }]) => ({
    nodes: [address],
    first: "any" as const,
  }));
  const goal = { ...KEEPING, shards, isBalanced: true };
  return nextStep({ wanted, others: [] }, goal);
}

Deno.test("a cluster whose nodes cannot reach each other is not ready, and the address is named", () => {
  const step = stepOf(8191, "available", [], "disconnected");
  assert.equal(step.kind, "wait");
  assert.match(
    step.text,
    /^a cannot reach the cluster bus of b at 10.0.0.2:2;/,
  );
});

Deno.test("without the store, no change is begun and a migration is not progress", () => {
  const running = [{ slots: "0-9", isCopying: true, lastError: "" }];
  assert.equal(stepOf(99, "available").kind, "act");
  assert.equal(stepOf(99, "available", running).kind, "copy");
  for (const state of ["unreachable", "unwritable"]) {
    const text = `the cluster store is ${state} for a`;
    assert.deepEqual(stepOf(99, state), { kind: "wait", text });
    assert.deepEqual(stepOf(99, state, running), { kind: "wait", text });
    assert.equal(stepOf(8191, state).kind, "done");
  }
});

Deno.test("a move says if its target will evict keys", () => {
  const textOf = (policy, limit) =>
    stepOf(
      99,
      "available",
      [],
      "connected",
      `used_memory:9000 used_memory_dataset:8000 maxmemory:${limit} maxmemory_policy:${policy}`,
    ).text;
  assert.match(textOf("allkeys-lru", 9100), /to a\. Warning: .* evict keys$/);
  assert.match(textOf("allkeys-lru", 9500), /to a$/);
  assert.match(textOf("allkeys-lru", 0), /to a$/);
  assert.match(textOf("noeviction", 9100), /to a$/);
});
