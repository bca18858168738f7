/** With only `cluster-forward yes`, cluster-aware clients counted every key once per master. */

import { strict as assert } from "node:assert";
import { spanning } from "../unit/cluster/transactions/node/_spanning.ts";

spanning(
  "the masters that CLUSTER SLOTS names have each key once",
  async ({ servers, keys, client }) => {
    for (const key of keys) await client.call("SET", key, "value");
    const found = [];
    let count = 0;
    for (const [, , [host, port]] of await client.call("CLUSTER", "SLOTS")) {
      const master = await servers.find((one) => one.host === host).connect(
        port,
      );
      count += await master.call("DBSIZE");
      found.push(...await master.call("KEYS", "*"));
    }
    assert.deepEqual(found, keys);
    assert.equal(count, keys.length);
    assert.equal(await client.call("DBSIZE"), keys.length);
  },
);
