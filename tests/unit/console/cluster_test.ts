import { strict as assert } from "node:assert";
import { replicationOf } from "../../../console/cluster/replication.ts";
import {
  clusterTroubles,
  readCluster,
} from "../../../console/cluster/shards.ts";
import { parseInfo } from "../../../console/overview/info.ts";
import type { Reply, Session } from "../../../console/session.ts";

const fields = (...lines: string[]) => parseInfo(lines.join("\r\n"));

Deno.test("a master tells how far behind its replicas are", () => {
  const { master, replicas, backlogBytes } = replicationOf(fields(
    ...["role:master", "connected_slaves:2", "master_repl_offset:100"],
    "slave0:ip=10.0.0.7,port=6379,state=online,offset=90,lag=1",
    "slave1:ip=::1,port=6380,state=wait_bgsave,offset=0,lag=0",
    ...["repl_backlog_active:1", "repl_backlog_size:4096"],
  ));
  assert.equal(master, undefined);
  assert.equal(backlogBytes, 4096);
  assert.deepEqual(
    replicas.map((each) => [each.address, each.state, each.behindBytes]),
    [["10.0.0.7:6379", "online", 10], ["[::1]:6380", "wait_bgsave", 100]],
  );
});

Deno.test("a replica tells of its link, and how much of all data has come", () => {
  const lines = [
    ...["role:slave", "master_host:10.0.0.1", "master_port:6379"],
    ...["master_link_status:down", "master_link_down_since_seconds:9"],
  ];
  const { master } = replicationOf(fields(...lines));
  assert.equal(master?.isLinked, false);
  assert.equal(master?.downSeconds, 9);
  assert.equal(master?.sync, undefined);
  const syncing = replicationOf(fields(
    ...lines,
    ...["master_sync_in_progress:1", "master_sync_total_bytes:200"],
    "master_sync_read_bytes:50",
  ));
  assert.deepEqual(syncing.master?.sync, { share: 0.25 });
});

/** A shard with nodes that are named for their health. */
function shard(slots: number[], ...healths: string[]): Reply {
  const nodes = healths.map((health, index) =>
    new Map<Reply, Reply>([
      ["id", `${health}-${slots[0]}`],
      ["port", 7000 + index],
      ["ip", `10.0.0.${slots[0]}`],
      ["role", index === 0 ? "master" : "replica"],
      ["health", health === "silent" ? "loading" : health],
    ])
  );
  return new Map<Reply, Reply>([["slots", slots], ["nodes", nodes]]);
}

function clusterSession(shards: Reply[], served: number): Session {
  const replies: Record<string, Reply> = {
    INFO: `cluster_state:ok\r\ncluster_slots_ok:${served}\r\n`,
    NODES: "online-1 10.0.0.1:7000@17000 myself,master - 0 0 0 connected\n" +
      "silent-8 10.0.0.8:7001@17001 slave,fail? x 0 0 0 disconnected\n",
    SHARDS: shards,
  };
  return {
    call: (_: string, name: string) =>
      name in replies
        ? Promise.resolve(replies[name])
        : Promise.reject(new Error("NOPERM")),
  } as unknown as Session;
}

Deno.test("the troubles of a cluster are told: nodes that are down, shards without a replica", async () => {
  const healthy = await readCluster(
    clusterSession([shard([1, 16384], "online", "online")], 16384),
  );
  assert.deepEqual(clusterTroubles(healthy), []);
  assert.match(
    clusterTroubles(healthy, "unwritable").join(),
    /^The cluster store is unwritable: /,
  );
  assert.equal(healthy.me, "online-1");
  const cluster = await readCluster(clusterSession([
    shard([8, 8191], "online", "silent"),
    shard([1, 4, 6, 7], "fail", "online"),
  ], 16000));
  assert.deepEqual(cluster.shards.map(({ slotCount }) => slotCount), [6, 8184]);
  assert.deepEqual(clusterTroubles(cluster), [
    "384 of 16384 slots are not served by any node, so their keys are unavailable.",
    "10.0.0.1:7000 is down.",
    "10.0.0.8:7001 is not responding.",
    "10.0.0.8:7000 has no replica: if it fails, its slots become unavailable.",
  ]);
  assert.deepEqual(cluster.moves, [], "who may not ask sees the rest");
});
