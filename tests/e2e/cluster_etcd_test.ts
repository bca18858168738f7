/** A shard of real processes whose etcd is stopped, or over its quota. */

import { strict as assert } from "node:assert";
import { TestCluster } from "../_support/cluster.ts";
import { ConnectionClosedError, findFreePort } from "../_support/mod.ts";
import {
  etcdTest,
  type TestEtcd,
} from "../unit/cluster/metadata_store/_etcd.ts";
import { until } from "../unit/cluster/metadata_store/store_suite.ts";

const WAIT_MS = 60_000;

const FAULTS = {
  unreachable: {
    begin: (etcd: TestEtcd) => etcd.signal(0, "SIGSTOP"),
    end: (etcd: TestEtcd) => etcd.signal(0, "SIGCONT"),
    reason: /store is unreachable: .* no response from /,
    reachable: 0,
    refusal: /ERR The cluster store is unreachable/,
  },
  unwritable: {
    begin: (etcd: TestEtcd) => etcd.exceedQuota(),
    end: (etcd: TestEtcd) => etcd.freeSpace(),
    reason: /store is unwritable: etcd is over its quota/,
    reachable: 1,
    refusal: /store is not accepting writes/,
  },
};

for (const [state, fault] of Object.entries(FAULTS)) {
  etcdTest(
    `a shard that loses its replica while etcd is ${state} says so, and returns`,
    async (etcd) => {
      const store = etcd.endpoints[0].replace("http:", "etcd:");
      await using cluster = await TestCluster.create(1, {
        options: [
          "--cluster-store",
          store,
          "--cluster-secret",
          "known to this test only",
        ],
      });
      await cluster.addReplicas();
      const master = await cluster.masterOf(0);
      const replica = cluster.nodes.find((node) => node !== master)!;
      using client = await master.connect({ timeoutMs: WAIT_MS });
      using writer = await master.connect({ timeoutMs: WAIT_MS });
      const port = findFreePort();
      await client.call("CONFIG", "SET", "metrics-port", port);
      const get = async (path: string) => {
        const response = await fetch(`http://127.0.0.1:${port}/${path}`);
        return `${response.status} ${await response.text()}`;
      };
      await client.call("SET", "a", "acknowledged");

      await fault.begin(etcd);
      replica.signal("SIGSTOP");
      try {
        // Executed, with an unknown outcome; or, on a slow machine, refused.
        await assert.rejects(
          writer.call("SET", "b", "1"),
          (error) =>
            error instanceof ConnectionClosedError ||
            /CLUSTERDOWN/.test(String(error)),
        );
        await assert.rejects(client.call("GET", "a"), /CLUSTERDOWN/);
        const info = String(await client.call("CLUSTER", "INFO"));
        assert.match(info, /cluster_state:fail/);
        assert.equal(await get("readyz"), "503 this node's shard is down\n");
        await until(
          () => fault.reason.test(master.logs),
          "the reason",
          WAIT_MS,
        );
        const metrics = (await get("metrics")).split("\n");
        for (
          const line of [
            "redis_cluster_state 0",
            "aikv_cluster_shard_down 1",
            "aikv_cluster_store_writable 0",
            `aikv_cluster_store_reachable ${fault.reachable}`,
          ]
        ) assert.ok(metrics.includes(line), line);

        await assert.rejects(
          client.call("CLUSTER", "DELSLOTS", 0),
          fault.refusal,
        );

        await fault.end(etcd);
        const isReady = async () => await get("readyz") === "200 ok\n";
        await until(isReady, "the shard's return", WAIT_MS);
        assert.equal(await client.call("GET", "a"), "acknowledged");
        assert.equal(await client.call("SET", "a", "again"), "OK");
      } finally {
        replica.signal("SIGCONT");
      }
    },
    { more: { "quota-backend-bytes": 4_000_000 } },
  );
}
