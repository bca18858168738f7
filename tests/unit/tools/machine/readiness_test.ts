import assert from "node:assert/strict";
import { Info } from "../../../../src/tools/common/server.ts";
import { parseNodeLines } from "../../../../src/tools/common/node_lines.ts";
import {
  readyLines,
  refusesAnnouncedAddress,
} from "../../../../src/tools/machine/announcements.ts";
import type { Directive } from "../../../../src/tools/machine/configuration.ts";
import { replicationProblem } from "../../../../src/tools/machine/readiness.ts";
import { MemoryFiles } from "../../../_support/memory_files.ts";
import { startIn } from "./_support.ts";

function folderWith(...directives: Directive[]) {
  return startIn(new MemoryFiles(), { nodes: 2, replicas: 1, directives });
}

/** The problem of the master (0) or the replica (1) of a shard, whose INFO has these fields. */
function problemOf(index: number, fields: string, flags = "slave") {
  const lines = parseNodeLines(
    `a :1@2 master - 0 0 1 connected 0-16383\nb :3@4 ${flags} a 0 0 1 connected\n`,
  );
  const info = new Info(`${fields} `.replaceAll(" ", "\r\n"));
  return replicationProblem({ info, lines, self: lines[index] });
}

const ANNOUNCED = ["cluster-announce-ip", "10.0.0.1"] as const;

Deno.test("replication works only with connected replicas that are in sync", () => {
  const master = (inSync: number, connected: number) =>
    `cluster_shard_nodes_in_sync:${inSync} connected_slaves:${connected}`;
  assert.equal(problemOf(0, master(2, 1)), undefined);
  assert.match(problemOf(0, master(2, 0)), /has 0 of its shard's 1/);
  assert.match(problemOf(0, master(1, 1)), /has 0 of its shard's 1/);
  assert.equal(problemOf(0, master(1, 0), "slave,fail"), undefined);
  const link = "cluster_shard_nodes_in_sync:2 master_link_status";
  assert.equal(problemOf(1, `${link}:up`), undefined);
  assert.match(problemOf(1, `${link}:down`), /not connected/);
});

Deno.test("protected mode is blamed only where it refuses the announced address", () => {
  const refuses = (...directives: Directive[]) =>
    refusesAnnouncedAddress(folderWith(...directives).nodes[0].settings);
  assert.equal(refuses(ANNOUNCED), true);
  assert.equal(refuses(ANNOUNCED, ["requirepass", "secret"]), false);
  assert.equal(refuses(ANNOUNCED, ["protected-mode", "no"]), false);
  assert.equal(refuses(["cluster-announce-ip", "127.0.0.1"]), false);
});

Deno.test("a start names the direct ports, and warns of clients that are not served", () => {
  const after = (...directives: Directive[]) =>
    readyLines(folderWith(...directives)).slice(1).join("\n");
  assert.match(
    after(),
    /^To use all cores, .* port 21379, .*\nCluster-aware .* ports 11379 to 11380\.$/,
  );
  assert.match(after(["port", "65000"]), /ports 60000 to 60001\.$/);
  assert.equal(after(["cluster-forward", "no"]), "");
  assert.match(after(["cluster-direct-port-offset", "0"]), /once per master/);
  assert.match(after(ANNOUNCED), /^Warning: protected mode/m);
});
