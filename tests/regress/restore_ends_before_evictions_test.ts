/** A restore did not wait for the background work of a target with a plain `maxmemory-policy`, and so missed its evictions. */

import { strict as assert } from "node:assert";
import { untilSettled } from "../../src/tools/backup/restore/settling.ts";
import { Info } from "../../src/tools/common/server.ts";

Deno.test("a restore waits until a target that evicts has built its indexes", async () => {
  let pollsLeft = 3;
  const server = {
    info: () =>
      Promise.resolve(
        new Info([
          "maxmemory:1000000",
          "maxmemory_policy:allkeys-lru",
          `search_indexes_building:${--pollsLeft > 0 ? 1 : 0}`,
        ].join("\r\n")),
      ),
  };
  const parts = { isInterrupted: () => false, screen: { status() {} } };
  await untilSettled(parts, server);
  assert(pollsLeft <= 0);
});
