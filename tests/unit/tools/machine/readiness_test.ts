import assert from "node:assert/strict";
import { readyLines } from "../../../../src/tools/machine/announcements.ts";
import type { Directive } from "../../../../src/tools/machine/configuration.ts";
import { ClusterFolder } from "../../../../src/tools/machine/folder.ts";
import {
  awaitReplication,
  replicationProblem,
} from "../../../../src/tools/machine/replication.ts";
import { ConnectError } from "../../../../src/base/connect_error.ts";
import { MemoryFiles } from "../../../_support/memory_files.ts";
import { FakeClock } from "./_support.ts";

function nodesWith(...directives: Directive[]) {
  const folder = new ClusterFolder(new MemoryFiles(), "/c");
  folder.configure(
    { nodes: 2, replicas: 1, isInBackground: false, directives },
    1,
  );
  return folder.nodes;
}

/** The state for a node of a shard of two whose INFO has these fields. */
function stateOf(fields: string, ...directives: Directive[]) {
  const info = `cluster_shard_nodes:2 ${fields} `.replaceAll(" ", "\r\n");
  return replicationProblem(nodesWith(...directives)[0], info)?.state;
}

const ANNOUNCED = ["cluster-announce-ip", "10.0.0.1"] as const;
const DOWN = "cluster_shard_nodes_in_sync:2 role:slave master_link_status:down";

Deno.test("replication works only with connected replicas that are in sync", () => {
  const master = (inSync: number, connected: number) =>
    `cluster_shard_nodes_in_sync:${inSync} role:master connected_slaves:${connected}`;
  assert.equal(stateOf(master(2, 1)), undefined);
  assert.equal(stateOf(master(2, 0)), "down");
  assert.equal(stateOf(master(1, 1)), "down");
  assert.equal(stateOf(`${master(1, 1)} slave0:state=send_bulk`), "syncing");
  assert.equal(stateOf(DOWN.replace("down", "up")), undefined);
  assert.equal(stateOf(DOWN), "down");
  assert.equal(stateOf(`${DOWN} master_sync_in_progress:1`), "syncing");
});

Deno.test("protected mode is blamed only where it refuses the announced address", () => {
  assert.equal(stateOf(DOWN, ANNOUNCED), "refused");
  assert.equal(stateOf(DOWN, ANNOUNCED, ["requirepass", "secret"]), "down");
  assert.equal(stateOf(DOWN, ANNOUNCED, ["protected-mode", "no"]), "down");
  assert.equal(stateOf(DOWN, ["cluster-announce-ip", "127.0.0.1"]), "down");
});

Deno.test("the wait for replication ends with a reason", async () => {
  const clock = new FakeClock();
  const parts = {
    files: new MemoryFiles(),
    clock,
    sleep: () => clock.sleep(5000),
    log: () => {},
    connect: () => Promise.reject(new ConnectError("refused")),
  };
  assert.equal(
    await awaitReplication(parts, nodesWith(), () => false),
    "node1 is not responding",
  );
});

Deno.test("a start names the direct ports, and warns of clients that are not served", () => {
  const after = (...directives: Directive[]) =>
    readyLines(nodesWith(...directives)).slice(1).join("\n");
  assert.match(
    after(),
    /^To use all cores, .* port 21379, .*\nCluster-aware .* ports 11379 to 11380\.$/,
  );
  assert.match(after(["port", "65000"]), /ports 60000 to 60001\.$/);
  assert.equal(after(["cluster-forward", "no"]), "");
  assert.match(after(["cluster-direct-port-offset", "0"]), /once per master/);
  assert.match(after(ANNOUNCED), /^Warning: protected mode/m);
});
