/** The forwarded commands of a closed connection went on, and overwrote later writes. */

import { strict as assert } from "node:assert";
import { encodeCommands } from "../_support/mod.ts";
import { spanning } from "../unit/cluster/transactions/node/_spanning.ts";

spanning(
  "a shard drops the rest of a pipeline whose connection was closed",
  async ({ world, servers, keys: [, lost, key], client }) => {
    await client.call("SET", key, "x".repeat(700_000));
    await client.call("SET", lost, 0);
    servers[1].stop();
    // The large replies wait for the first one, which stalls their shard before DEL.
    const reads = Array(200).fill(["GET", key]);
    client.postBytes(encodeCommands([["INCR", lost], ...reads, ["DEL", key]]));
    await world.run(200);
    assert.equal(await servers[2].call("EXISTS", key), 1);
    servers[1].kill();
    await assert.rejects(client.reply(), /closed/);
    await world.run(1000);
    assert.equal(await servers[2].call("EXISTS", key), 1);
  },
  "cluster-require-full-coverage no",
);

spanning(
  "a shard runs the pipeline of a client that closes without reading its replies",
  async ({ world, servers, keys: [, key], client }) => {
    client.postBytes(encodeCommands(Array(100).fill(["INCR", key])));
    await world.run(0);
    client.close();
    await world.run(1000);
    assert.equal(await servers[0].call("GET", key), "100");
  },
);
