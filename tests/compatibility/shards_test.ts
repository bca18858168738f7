/** A cluster that any release has stored serves all of it after a full stop. */

import { strict as assert } from "node:assert";
import { existsSync } from "node:fs";
import { cp } from "node:fs/promises";
import { fileURLToPath } from "node:url";
import { temporaryDirectory } from "../_support/temporary.ts";
import { until } from "./_data.ts";
import { readShards, startShards, untilWhole } from "./_shards.ts";

const GOLDEN = fileURLToPath(new URL("golden", import.meta.url));

for (const { name } of Deno.readDirSync(GOLDEN)) {
  if (!existsSync(`${GOLDEN}/${name}/cluster`)) continue;
  Deno.test(`the shards of ${name} keep their slots, keys and catalog, and migrate slots`, async () => {
    const { features, state } = JSON.parse(
      Deno.readTextFileSync(`${GOLDEN}/${name}/shards.json`),
    );
    const directory = await temporaryDirectory();
    await cp(`${GOLDEN}/${name}/shards`, directory, { recursive: true });
    await using cluster = await startShards(directory);
    const { nodes } = cluster;
    await untilWhole(nodes);
    for (const node of nodes) {
      assert.deepEqual(await readShards(node, features), state);
    }

    using client = await nodes[1].connect();
    await client.call("CLUSTER", "MIGRATION", "IMPORT", 1, 4095);
    await until(nodes[1], ["CLUSTER", "NODES"], / 1-16383/);
    const { replies } = await readShards(nodes[1], features);
    assert.deepEqual(replies, state.replies);
    for (const { logs } of nodes) {
      assert.doesNotMatch(logs, /CRITICAL|corrupt|protocol|UPGRADE/);
    }
  });
}
