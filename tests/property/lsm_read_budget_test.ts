/** Reads of cold keys stay within the memory for data, wherever they are made. */

import { strict as assert } from "node:assert";
import { Storage } from "../../src/persistence/node/storage.ts";
import { simulate } from "../_support/simulation/mod.ts";
import { pipeline } from "./_damaged_store.ts";
import { evictAll } from "./_paged.ts";

const KEYS = 4000;
const VALUE = "v".repeat(8000);
/** 4 MiB for data, and the buffers of clients. The keys have 32 MB. */
const HEAP_BYTES_MAX = 12 * 2 ** 20;
const NAMES = Array.from({ length: KEYS }, (_, i) => `k:${i}`);

const READS = {
  async "during a pause"(server) {
    await server.call("CLIENT", "PAUSE", 1e8, "WRITE");
    for (const name of NAMES) {
      assert.equal(await server.call("HSTRLEN", name, "v"), VALUE.length);
    }
  },
  async "in a script"(server) {
    const script = `local sum = 0
      for i = 0, ${
        KEYS - 1
      } do sum = sum + redis.call('HSTRLEN', 'k:' .. i, 'v') end
      return sum`;
    assert.equal(await server.call("EVAL", script, 0), KEYS * VALUE.length);
  },
  async "in a query"(server) {
    const query =
      "FT.AGGREGATE i * LOAD 1 @g GROUPBY 1 @g REDUCE COUNT 0 AS n TIMEOUT 0";
    assert.deepEqual(await server.call(...query.split(" ")), [
      1,
      ["g", "x", "n", String(KEYS)],
    ]);
  },
};

for (const [where, read] of Object.entries(READS)) {
  Deno.test(`cold keys that are read ${where} leave memory again`, () =>
    simulate(async (world) => {
      const server = await world.start(
        "a",
        "storage-engine lsm\nmaxmemory 8mb\nenable-debug-command yes",
      );
      await server.call("FT.CREATE", "i", "SCHEMA", "g", "TAG");
      await pipeline(
        server,
        NAMES.map((name) => ["HSET", name, "g", "x", "v", VALUE]),
      );
      await evictAll(world, server);
      const { keys } = server.server.get(Storage).engine;
      const { fetch } = keys;
      let peakBytes = 0;
      keys.fetch = (...args) => {
        peakBytes = Math.max(peakBytes, server.server.core.x.memoryUsed());
        return fetch.apply(keys, args);
      };
      await read(server);
      assert(peakBytes > 0 && peakBytes <= HEAP_BYTES_MAX, `${peakBytes}`);
    }));
}
