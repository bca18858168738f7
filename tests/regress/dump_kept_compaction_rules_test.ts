/** `DUMP` kept the links of a series, so that `TS.CREATERULE` failed after `RESTORE`. */

import { strict as assert } from "node:assert";
import { pairs, run, serverTest } from "../unit/search/catalog/_server.ts";

const CREATE_RULE = "TS.CREATERULE raw sum AGGREGATION sum 10";

async function linksOf(server) {
  const { rules } = pairs(await run(server, "TS.INFO raw"));
  const { sourceKey } = pairs(await run(server, "TS.INFO sum"));
  return [rules.length, sourceKey];
}

async function restore(client, key: string) {
  client.post("DUMP", key);
  const { bytes } = await client.typedReply();
  await run(client, `RESTORE ${key} 0`, bytes, "REPLACE");
}

for (
  const storage of [
    "appendonly yes",
    "storage-engine lsm\nlsm-paging-threshold 0",
  ]
) {
  serverTest(
    `only a relay's DUMP has the links, with ${storage.split("\n")[0]}`,
    async (server) => {
      await run(server, "TS.CREATE raw CHUNK_SIZE 48 UNCOMPRESSED");
      await run(server, "TS.CREATE sum");
      for (let time = 1; time < 30; time++) {
        await run(server, `TS.ADD raw ${time} 1`);
      }
      const client = await server.connect();
      const relay = await server.connect();
      await run(relay, "REPLCONF capa relay");
      for (const key of ["raw", "sum"]) {
        await run(server, CREATE_RULE);
        await restore(relay, key);
        assert.deepEqual(await linksOf(server), [1, "raw"]);
        await restore(client, key);
        assert.deepEqual(await linksOf(server), [0, null]);
      }
      // A snapshot that follows a DUMP has them again.
      await run(server, CREATE_RULE);
      await run(server, "DUMP raw");
      await run(server, "DEBUG RELOAD");
      server.kill();
      await server.start();
      assert.deepEqual(await linksOf(server), [1, "raw"]);
    },
    `${storage}\nappendfsync always\nenable-debug-command yes`,
  );
}
