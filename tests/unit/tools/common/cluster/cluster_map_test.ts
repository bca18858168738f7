import { strict as assert } from "node:assert";
import { ClusterMap } from "../../../../../src/tools/common/cluster/cluster_map.ts";

const A = "a".repeat(40);
const B = "b".repeat(40);
const C = "c".repeat(40);

function mapOf(...texts: readonly string[]): ClusterMap {
  return new ClusterMap(
    texts.map((text, index) => ({ host: `10.0.0.${index + 1}`, text })),
  );
}

Deno.test("a map has the nodes, their addresses and their slots", () => {
  const map = mapOf([
    `${A} :7000@17000 myself,master - 0 0 1 connected 0-99 200 [5->-${B}]`,
    `${B} 10.0.0.7:7001@17001,b.example master - 0 5 2 connected 100-199`,
    `${C} ::1:7002@17002 slave ${A} 0 5 1 connected`,
    "",
  ].join("\n"));
  const [first, second] = map.masters;
  // A node that has not been told its address is where it was asked.
  assert.deepEqual([first.host, first.port], ["10.0.0.1", 7000]);
  assert.deepEqual([second.host, second.port], ["10.0.0.7", 7001]);
  assert.deepEqual(map.nodes.get(C)?.host, "::1");
  assert.equal(map.nodes.get(C)?.master, A);
  assert.equal(map.owners[200], first);
  assert.equal(map.owners[150], second);
  assert.equal(map.missingSlots, 16384 - 201);
  assert.equal(map.movingSlots, 1);
});

Deno.test("a replica that has taken over has the slots, whatever the old master says", () => {
  const map = mapOf(
    [
      `${A} 10.0.0.1:7000@17000 myself,master - 0 0 1 connected 0-16383`,
      `${B} 10.0.0.2:7000@17000 slave ${A} 0 5 1 connected`,
    ].join("\n"),
    [
      `${A} 10.0.0.1:7000@17000 master,fail - 0 5 1 connected`,
      `${B} 10.0.0.2:7000@17000 myself,master - 0 0 4 connected 0-16383`,
    ].join("\n"),
  );
  assert.deepEqual(map.masters.map(({ id }) => id), [B]);
});
