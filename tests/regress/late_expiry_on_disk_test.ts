import assert from "node:assert/strict";
import { Storage } from "../../src/persistence/node/storage.ts";
import { evictAll } from "../property/_paged.ts";
import { run, serverTest } from "../unit/search/catalog/_server.ts";

serverTest(
  "a key that is fetched for its expiry does not wait for the next run of the cron",
  async (node, world) => {
    await run(node, "HSETEX h PX 5000 FIELDS 1 f v");
    await evictAll(world, node);
    const { keys } = node.server.get(Storage).engine;
    const { fetches } = keys;
    while (keys.fetches === fetches) await world.run(5);
    await world.run(20);
    assert.equal(node.server.keyspace.size(0), 0);
  },
  "storage-engine lsm\n",
);
