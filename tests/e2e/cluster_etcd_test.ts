/** A shard of real processes whose etcd is stopped, or over its quota. */

import { strict as assert } from "node:assert";
import { TestCluster } from "../_support/cluster.ts";
import { ConnectionClosedError, findFreePort } from "../_support/mod.ts";
import { etcdTest, TestEtcd } from "../unit/cluster/metadata_store/_etcd.ts";
import { until } from "../unit/cluster/metadata_store/store_suite.ts";

const WAIT_MS = 60_000;

const addressOf = (endpoint: string) => endpoint.replace("http:", "etcd:");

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
      const store = addressOf(etcd.endpoints[0]);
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

etcdTest(
  "a running shard moves to another member of its etcd, but not to another etcd",
  async (etcd) => {
    const [first, second] = etcd.endpoints.map(addressOf);
    await using cluster = await TestCluster.create(1, {
      options: [
        "--cluster-store",
        first,
        "--cluster-secret",
        "known to this test only",
      ],
    });
    await cluster.addReplicas();
    const master = await cluster.masterOf(0);
    const replica = cluster.nodes.find((node) => node !== master)!;
    using client = await master.connect({ timeoutMs: WAIT_MS });
    using other = await replica.connect({ timeoutMs: WAIT_MS });
    const setStore = (address: string, on = client) =>
      on.call("CONFIG", "SET", "cluster-store", address);
    const store = etcd.open({ endpoints: etcd.endpoints.slice(1) }, "aikv");
    const leases = async () => (await store.read("alive/")).entries;
    const before = await leases();
    assert.equal(before.size, 2);

    await assert.rejects(setStore(`${second}/shop`), /only by a restart/);
    await assert.rejects(setStore("file:"), /only by a restart/);
    await assert.rejects(
      setStore(`${second.replace(":", "s:")}?cacert=/nowhere/ca.pem`),
      /cannot read \/nowhere\/ca.pem/,
    );
    for (const each of [client, other]) await setStore(second, each);
    assert.deepEqual(await leases(), before);
    await etcd.killMember(0);
    await until(
      () => store.read("").then(() => true, () => false),
      "a leader of etcd",
      WAIT_MS,
    );
    // The replica learns of this through its watch.
    await client.call("CLUSTER", "DELSLOTS", 0);
    await until(
      async () =>
        /slots_assigned:16383/.test(
          String(await other.call("CLUSTER", "INFO")),
        ),
      "the change at the replica",
      WAIT_MS,
    );

    const foreign = await TestEtcd.start();
    try {
      await setStore(addressOf(foreign.endpoints[0]));
      await until(
        () => /unreachable: .* belongs to another etcd/.test(master.logs),
        "the warning",
        WAIT_MS,
      );
      assert.equal((await foreign.open({}, "aikv").read("")).entries.size, 0);
    } finally {
      await foreign.stop();
    }
    await setStore(second);
    await until(
      () => /store is available again/.test(master.logs),
      "the store's return",
      WAIT_MS,
    );
  },
  { memberCount: 3 },
);
