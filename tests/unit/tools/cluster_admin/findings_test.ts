import { strict as assert } from "node:assert";
import { ClusterView } from "../../../../src/tools/cluster_admin/discovery.ts";
import { diagnose } from "../../../../src/tools/cluster_admin/findings.ts";
import type { Report } from "../../../../src/tools/cluster_admin/survey.ts";
import { Info } from "../../../../src/tools/common/server.ts";
import { parseNodeLines } from "../../../../src/tools/common/node_lines.ts";

const NODES = `a 10.0.0.1:1@2 master - 0 0 1 connected 0-8191
b 10.0.0.2:1@2 slave a 0 0 1 connected
c 10.0.0.2:3@4 master - 0 0 1 connected 8192-16383
d 10.0.0.1:3@4 slave c 0 0 1 connected`;

/**
 * The findings for these nodes. `fields` changes the INFO of some, by ID, and the node
 * `cutOff` has no cluster bus connections.
 */
function findingsOf(
  text: string,
  fields: Record<string, string> = {},
  cutOff?: string,
): string {
  const lines = parseNodeLines(text);
  const answers = lines.map((self) => {
    const address = { host: self.ip, port: self.port };
    if (self.isFailed) return { address, problem: "", isTemporary: true };
    const info = [
      `role:${self.master ? "slave" : "master"} master_link_status:up`,
      "aikv_version:1.0.0 connected_slaves:1 cluster_shard_nodes_in_sync:2",
      fields[self.id] ?? "",
    ].join(" ").replaceAll(" ", "\r\n");
    return {
      ...{ address, name: self.id, ip: self.ip, self, migrations: [] },
      lines: lines.map((line) => ({
        ...line,
        isConnected: line === self || cutOff !== self.id && cutOff !== line.id,
      })),
      ...{ info: new Info(info), isClusterOk: true, isTrimming: false },
      preferences: new Map(),
      directOffset: self.port > 11_000 ? 5000 : 0,
    } satisfies Report;
  });
  const byId = new Map(lines.map(({ id }, index) => [id, answers[index]]));
  return diagnose(new ClusterView(lines, byId))
    .map(({ level, text }) => `${level}: ${text}`).join("\n");
}

Deno.test("status names each thing that is wrong, and nothing else", () => {
  const failed = (...ids: string[]) =>
    NODES.replace(
      new RegExp(`^([${ids.join("")}] \\S+ \\w+)`, "gm"),
      "$1,fail",
    );
  const cases = [
    [findingsOf(NODES), ""],
    [
      findingsOf(failed("a"), {
        b: "master_link_status:down aikv_rollback_copies:2 cluster_shard_problem:Waits. cluster_catalog_problem:Ignored cluster_node_inconsistent:1",
      }),
      [
        "Problem: 10.0.0.1:1 (node a) is down",
        "Problem: b: Waits",
        "Problem: b: Ignored",
        "Problem: The replica b differs from its master, and will not be elected",
        "Problem: The shard of slots 0-8191 has no master that answers",
        "Note: b keeps 2 rollback copies of data that a full sync replaced",
      ].join("\n"),
    ],
    [
      findingsOf(NODES, {
        a: "cluster_compare_outvoted_slots:7",
        b: "cluster_node_inconsistent:1 cluster_compare_differing_slots:7,9-10",
      }),
      "Problem: All replicas agree against their master a in slots 7\nProblem: The replica b differs from its master in slots 7,9-10, and will not be elected",
    ],
    [findingsOf(failed("b")), "Problem: 10.0.0.2:1 (node b) is down"],
    [
      findingsOf(failed("b").replaceAll(":1@2", ":11379@16379")),
      "Problem: 10.0.0.2:6379 (node b) is down",
    ],
    [
      findingsOf(failed("b").replace("2:1@2", "2:11379@16379")),
      "Problem: 10.0.0.2:11379 (node b) is down",
    ],
    [
      findingsOf(failed("a"), { b: "master_link_status:down" }),
      "Problem: 10.0.0.1:1 (node a) is down\nProblem: The shard of slots 0-8191 has no master that answers",
    ],
    [
      findingsOf(NODES, { c: "cluster_store_state:unreachable" }),
      "Problem: The cluster store is unreachable for c",
    ],
    [
      findingsOf(NODES, { d: "master_link_status:down" }),
      "Problem: The replica d is out of sync",
    ],
    [
      findingsOf(NODES, { a: "cluster_shard_nodes_in_sync:1" }),
      "Problem: The shard of slots 0-8191 has 1 of 2 nodes in sync",
    ],
    [
      findingsOf(NODES, {}, "c"),
      "Warning: c has no cluster bus connection to a, b, d",
    ],
    [
      findingsOf(NODES.replace("0-8191", "2-8191")),
      "Problem: Slots 0-1 have no owner",
    ],
    [
      findingsOf(NODES.replace("10.0.0.2:1", "10.0.0.1:5")),
      "Warning: Nodes of the shard of slots 0-8191 share the machine 10.0.0.1",
    ],
    [
      findingsOf(
        NODES.replace("c 10.0.0.2", "c 10.0.0.1").replace(
          "d 10.0.0.1",
          "d 10.0.0.2",
        ),
      ),
      "Warning: The master a is on a machine with more masters than that of its replica b",
    ],
    [
      findingsOf(NODES, { d: "aikv_version:2.0.0" }),
      "Warning: The nodes run different releases: 1.0.0 on a, b, c; 2.0.0 on d",
    ],
    [
      findingsOf(NODES.replace("8191", "999").replace("8192", "1000")),
      "Warning: The shards own between 1000 and 15384 slots",
    ],
  ];
  for (const [actual, expected] of cases) assert.equal(actual, expected);
});
