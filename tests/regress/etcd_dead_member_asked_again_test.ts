/** Whenever the member in use was slow, the client asked the next in its list, even a dead one. */

import assert from "node:assert/strict";
import { ConnectError } from "../../src/base/connect_error.ts";
import { EtcdClient } from "../../src/cluster/metadata_store/etcd/client.ts";

Deno.test("a member that has never answered comes after those that failed once", async () => {
  const asked = [];
  let failing = "";
  const http = {
    post({ url }) {
      const { host } = new URL(url);
      asked.push(host);
      return host === "dead" || host === failing
        ? Promise.reject(new ConnectError("Connection timed out"))
        : Promise.resolve({
          status: 200,
          body: ReadableStream.from([new TextEncoder().encode("{}")]),
        });
    },
    close() {},
  };
  const endpoints = ["http://one", "http://dead", "http://two"];
  const client = new EtcdClient(http, { endpoints });
  for (let round = 0; round < 20; round++) {
    failing = round % 2 === 0 ? "one" : "two";
    await client.ask("/v3/kv/range", {});
  }
  client.close();
  assert(asked.filter((host) => host === "dead").length <= 2, `${asked}`);
});
