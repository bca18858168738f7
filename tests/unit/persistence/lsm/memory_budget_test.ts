/** The shares of `maxmemory`. */

import { strict as assert } from "node:assert";
import {
  batchBytes,
  cacheLimits,
  dataBytes,
} from "../../../../src/persistence/node/memory_budget.ts";

const MIB = 1024 * 1024;

Deno.test("the block cache follows maxmemory unless its size is set", () => {
  const sizesMib = [1, 384, 768, 2048, 8192, 100_000].map((mib) =>
    cacheLimits({ maxmemory: mib * MIB, lsmBlockCacheSize: 0 }).cacheBytes / MIB
  );
  assert.deepEqual(sizesMib, [8, 64, 128, 128, 512, 3072]);
  assert.deepEqual(
    cacheLimits({ maxmemory: 512 * MIB, lsmBlockCacheSize: MIB }),
    { cacheBytes: MIB, dataCacheBytes: MIB },
  );
});

Deno.test("keys leave room for a block cache that fills later", () => {
  for (const mib of [1024, 3072, 8192]) {
    const settings = { maxmemory: mib * MIB, lsmBlockCacheSize: 0 };
    const total = dataBytes(settings, 0, Infinity) +
      cacheLimits(settings).cacheBytes + 3 * batchBytes(settings.maxmemory);
    assert.ok(total <= settings.maxmemory, `${mib} MiB`);
  }
});
