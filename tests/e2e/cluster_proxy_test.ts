import { strict as assert } from "node:assert";
import { findFreePort, startServer } from "../_support/mod.ts";
import { etcdTest } from "../unit/cluster/metadata_store/_etcd.ts";

etcdTest(
  "etcd is reached directly, whatever proxy the environment names",
  async (etcd) => {
    const proxied: string[] = [];
    await using proxy = Deno.serve(
      { hostname: "127.0.0.1", port: 0, onListen() {} },
      ({ url }) => {
        proxied.push(url);
        return new Response("no", { status: 502 });
      },
    );
    const url = `http://127.0.0.1:${proxy.addr.port}`;
    for (const host of ["127.0.0.1", "localhost"]) {
      const store = `etcd://${host}:${new URL(etcd.endpoints[0]).port}`;
      await using node = await startServer({
        options: [
          ...["--cluster-enabled", "yes", "--cluster-store", store],
          ...["--cluster-secret", "known to this test only"],
          ...["--cluster-port", String(findFreePort())],
        ],
        environment: {
          HTTP_PROXY: url,
          ALL_PROXY: url,
          NO_PROXY: "",
          NODE_USE_ENV_PROXY: "1",
        },
      });
      using client = await node.connect();
      assert.deepEqual(proxied, []);
      assert.equal(await client.call("CLUSTER", "ADDSLOTS", 0), "OK");
    }
  },
);
