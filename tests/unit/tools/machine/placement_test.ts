import assert from "node:assert/strict";
import * as fc from "fast-check";
import { place } from "../../../../src/tools/machine/placement.ts";
import {
  firstPlan,
  machineOf,
  numberOf,
  replicasWarnings,
  withMachines,
} from "../../../../src/tools/machine/plan.ts";

const MACHINES = [..."abcdefghi"];

function placeOn(before, machines, shards, copies = 3, more = {}) {
  const target = { machines, shards, copies, nodesMin: 0, trims: true };
  return place(before.slice(0, shards), { ...target, reserved: [], ...more });
}

/** How far the fullest machine is from the emptiest. */
function spreadOf(nodes, machines) {
  const counts = machines.map((machine) =>
    nodes.filter((node) => machineOf(node) === machine).length
  );
  return Math.max(...counts) - Math.min(...counts);
}

Deno.test("on one machine the masters get the first ports, and further nodes are replicas", () => {
  assert.deepEqual(
    placeOn([], ["local"], 2, 2, { nodesMin: 5 }).map((nodes) =>
      nodes.map(numberOf)
    ),
    [[1, 3, 5], [2, 4]],
  );
});

Deno.test("with one shard every machine has a copy, and the master stays", () => {
  const before = [["b/1", "a/1", "c/1"]];
  assert.deepEqual(placeOn(before, [..."abcde"], 1), [[
    "b/1",
    "a/1",
    "c/1",
    "d/1",
    "e/1",
  ]]);
});

Deno.test("three machines lead one of three shards each", () => {
  const masters = placeOn([], [..."abc"], 3).map(([master]) =>
    machineOf(master)
  );
  assert.deepEqual(masters.sort(), [..."abc"]);
});

Deno.test("a machine that leaves causes no failover but those of its own masters", () => {
  const before = [["a/1", "b/1", "c/1"], ["b/2", "c/2", "d/1"]];
  assert.deepEqual(placeOn(before, [..."bcd"], 2).map(([master]) => master), [
    "c/1",
    "b/2",
  ]);
});

Deno.test("etcd gets three or five members, and keeps those that stay", () => {
  let plan = firstPlan([..."dcba"], 2, {});
  assert.deepEqual(plan.voters, [..."abc"]);
  plan = withMachines(plan, [..."ef"], ["a"]);
  assert.deepEqual([plan.voters, plan.leaving], [[..."bcdef"], ["a"]]);
  assert.deepEqual(withMachines(plan, [], [..."bc"]).voters, [..."def"]);
});

Deno.test("any sequence of changes leaves the machines even, and takes no copy that is needed", () => {
  const change = fc.record({
    machines: fc.subarray(MACHINES, { minLength: 1 }),
    shards: fc.integer({ min: 1, max: 9 }),
    copies: fc.integer({ min: 1, max: 4 }),
  });
  const holds = (changes) => {
    let before = [];
    for (const { machines, shards, copies } of changes) {
      const after = placeOn(before, machines, shards, copies);
      const nodes = after.flat();
      const needed = Math.min(copies, machines.length);
      assert.equal(new Set(nodes).size, nodes.length);
      assert.equal(nodes.length, Math.max(shards * needed, machines.length));
      assert(spreadOf(nodes, machines) <= 1);
      assert(machines.every((machine) => nodes.includes(`${machine}/1`)));
      for (const [index, shard] of after.entries()) {
        assert.equal(new Set(shard.map(machineOf)).size, shard.length);
        assert(shard.length >= needed);
        const old = before[index] ?? [];
        const taken = old.filter((one) =>
          nodes.includes(one) && !shard.includes(one)
        );
        assert(taken.every((node) => numberOf(node) === 1));
        assert(taken.length === 0 || old.length - taken.length >= needed);
      }
      if (needed === machines.length) {
        assert(spreadOf(after.map(([master]) => master), machines) <= 1);
      }
      assert.deepEqual(
        placeOn(after, machines, shards, copies).map(sorted),
        after.map(sorted),
      );
      before = after;
    }
  };
  const sorted = ([master, ...replicas]) => [master, ...replicas.sort()];
  fc.assert(fc.property(fc.array(change, { maxLength: 6 }), holds), {
    seed: 97,
    numRuns: 300,
  });
});

Deno.test("more replicas than the machines can hold get a warning", () => {
  const warningsOf = (machines, replicas) =>
    replicasWarnings(firstPlan(machines, replicas, {})).join();
  assert.match(warningsOf([..."abc"], 3), /need 4 machines.* has 3 copies/);
  assert.equal(warningsOf([..."abc"], 2), "");
  assert.equal(warningsOf(["local"], 2), "");
});
