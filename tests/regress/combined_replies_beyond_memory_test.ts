/** Replies that were combined from several shards took a multiple of their size, whatever `maxmemory` said. */

import { strict as assert } from "node:assert";
import { simulate } from "../_support/simulation/mod.ts";
import { ForwardingCluster } from "../unit/cluster/forwarding/node/_cluster.ts";

const MIB = 2 ** 20;
const NO_ROOM = /OOM The replies of the shards/;

Deno.test("combined replies are refused if they do not fit, and give their room back", () =>
  simulate(async (world) => {
    const cluster = await ForwardingCluster.start(world, 3, "maxmemory 8mb");
    const { servers: [entry, owner] } = cluster;
    const keys = [0, 1, 2].map((index) => cluster.key(index));
    for (const key of keys) await entry.call("SETRANGE", key, MIB - 1, "x");
    const mget = (port: number, ...counts: number[]) =>
      entry.connect(port).then((client) =>
        client.call(
          "MGET",
          ...counts.flatMap((count, at) => Array(count).fill(keys[at])),
        )
      );
    // One shard has too much, and then only all of them together.
    await assert.rejects(mget(6379, 1, 100), NO_ROOM);
    assert(owner.server.core.x.memoryPeak() < 64 * MIB);
    await assert.rejects(mget(6379, 10, 10, 10), NO_ROOM);
    await assert.rejects(mget(11379, 1, 30), NO_ROOM);
    const values = await mget(6379, 3, 3, 3);
    assert.deepEqual(values.map(({ length }) => length), Array(9).fill(MIB));
    assert.equal(entry.server.cluster.transactions.copyBudget.replyBytes, 0);

    // The transaction is rolled back.
    const client = await entry.connect();
    await client.call("MULTI");
    await client.call("DEL", keys[0]);
    await client.call("MGET", ...Array(100).fill(keys[1]));
    await assert.rejects(client.call("EXEC"), NO_ROOM);
    assert.equal(await client.call("EXISTS", ...keys), 3);
  }));
