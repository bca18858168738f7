/** A series lost its compaction rule when it moved alone, and a key its protection from eviction. */

import { strict as assert } from "node:assert";
import { slotOfKey } from "../_support/slots.ts";
import { spanning } from "../unit/cluster/transactions/node/_spanning.ts";

spanning(
  "a series does not move without its compaction",
  async ({ cluster, servers, keys: [raw, far], client }) => {
    const sum = `{${raw}}sum`;
    for (const key of [raw, sum]) await client.call("TS.CREATE", key);
    await client.call("TS.CREATERULE", raw, sum, "AGGREGATION", "sum", 10);
    const near = Array.from({ length: 20 }, (_, at) => `near${at}`)
      .find((key) => cluster.owners[slotOfKey(key)] === 0);
    const target = [servers[1].host, 6379];
    for (const key of [raw, sum]) {
      for (
        const command of [
          ["RENAME", key, near],
          ["RENAME", key, far],
          ["RENAMENX", key, far],
          ["MOVE", key, 1],
          ["MIGRATE", ...target, key, 0, 1000],
        ]
      ) await assert.rejects(client.call(...command), /compaction rule/);
    }
    assert.equal(await client.call("COPY", raw, far), 1);
    assert.equal(await client.call("RENAME", far, near), "OK");
    assert.ok(await cluster.move(slotOfKey(raw), 2));
    await client.call("TS.MADD", raw, 1, 5, raw, 11, 1);
    assert.deepEqual(await client.call("TS.GET", sum), [0, "5"]);
  },
);

spanning(
  "a key stays protected when its slot moves key by key",
  async ({ cluster, keys: [key], client }) => {
    await client.call("SET", key, "value");
    await client.call("BLESS", "SET", key, "NO-EVICT");
    assert.ok(await cluster.move(slotOfKey(key), 1));
    assert.deepEqual(await client.call("BLESS", "GET", key), ["NO-EVICT"]);
  },
);
