/** A filter was loaded beside a copy of its record, so a server could hold one that it could not load. */

import { strict as assert } from "node:assert";
import { limitHeap, MIB, restart } from "../_support/simulation/small_heap.ts";
import { run, serverTest } from "../unit/search/catalog/_server.ts";

const SETTINGS = "rdbcompression no\nappendonly no\n";
const CREATIONS = {
  "Bloom filter": ["BF.RESERVE k 0.01 20000000 NONSCALING", "BF.ADD k item"],
  "cuckoo filter": [`CF.RESERVE k ${16 * MIB}`, "CF.ADD k item"],
  "Count-Min sketch": [`CMS.INITBYDIM k ${MIB} 5`, "CMS.INCRBY k item 3"],
  "Top-K sketch": [`TOPK.RESERVE k 5 ${MIB / 2} 5 0.9`, "TOPK.ADD k item"],
};

for (const [name, commands] of Object.entries(CREATIONS)) {
  serverTest(
    `a ${name} loads in a heap without room for two`,
    async (server) => {
      for (const command of [...commands, "EXPIRE k 1000", "SET z 1", "SAVE"]) {
        await run(server, command);
      }
      const digest = await server.digest();
      limitHeap(server, 36);
      await restart(server);
      assert.equal(await server.digest(), digest);
    },
    SETTINGS,
  );
}

serverTest("a file that ends within a filter is refused", async (server) => {
  for (const command of [...CREATIONS["cuckoo filter"], "SAVE"]) {
    await run(server, command);
  }
  server.kill();
  server.files.damage("dump.rdb", (bytes) => bytes.slice(0, 9 * MIB));
  await assert.rejects(server.start());
  assert.match(server.log.join("\n"), /Unexpected EOF/);
}, SETTINGS);
