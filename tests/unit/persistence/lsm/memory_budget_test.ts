/** The shares of `maxmemory`. */

import { strict as assert } from "node:assert";
import {
  batchBytes,
  cacheLimits,
  divide,
  secondaryCacheBytes,
} from "../../../../src/persistence/node/memory_budget.ts";

const MIB = 1024 * 1024;
const NOTHING = { searchIndexes: 0, queries: 0 };

Deno.test("the automatic block cache grows with the store's filters and indexes, up to a third", () => {
  const mibOf = (indexMib) =>
    cacheLimits({
      maxmemory: 600 * MIB,
      lsmBlockCacheSize: 0,
      tableIndexBytes: indexMib * MIB,
    }).cacheBytes / MIB;
  assert.deepEqual([10, 120, 1000].map(mibOf), [100, 150, 200]);
});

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
    const total = divide(settings, 0, Infinity, NOTHING).data +
      cacheLimits(settings).cacheBytes + 3 * batchBytes(settings.maxmemory);
    assert.ok(total <= settings.maxmemory, `${mib} MiB`);
  }
});

Deno.test("the secondary cache takes what the heaps cannot, and nothing up to 4 GiB", () => {
  const sizeMib = (mib: number, storeMib = 0, cacheMib = 0): number =>
    secondaryCacheBytes(
      { maxmemory: mib * MIB, lsmBlockCacheSize: cacheMib * MIB },
      storeMib * MIB,
    ) / MIB;
  assert.deepEqual(
    [1, 3072, 4096, 4608, 8192, 32_768, 262_144].map((mib) => sizeMib(mib)),
    [0, 0, 0, 0, 3360, 26_400, 254_752],
  );
  assert.equal(sizeMib(4096, 0, 1), 0);
  assert.equal(sizeMib(8192, 600), 3272);
  assert.equal(sizeMib(8192, 0, 3072), 800);
});

Deno.test("every holder takes its bytes from the data, which keep a least share", () => {
  const settings = { maxmemory: 2048 * MIB, lsmBlockCacheSize: 0 };
  const dataWith = (held) =>
    divide(settings, 0, Infinity, { ...NOTHING, ...held }).data;
  for (const holder of Object.keys(NOTHING)) {
    assert.equal(dataWith({}) - dataWith({ [holder]: 100 * MIB }), 100 * MIB);
    assert.equal(dataWith({ [holder]: 8192 * MIB }), 192 * MIB);
  }
});

Deno.test("the shares fit in maxmemory when queries hold all that they may", () => {
  for (const mib of [512, 2048, 8192, 32_768]) {
    const settings = { maxmemory: mib * MIB, lsmBlockCacheSize: 0 };
    const share = (held) => divide(settings, 0, 3584 * MIB, held);
    const held = { ...NOTHING, searchIndexes: 40 * MIB };
    const { queriesMax: _, searchIndexesMax: __, ...shares } = share({
      ...held,
      queries: share(held).queriesMax,
    });
    const total = Object.values(shares).reduce((sum, bytes) => sum + bytes);
    assert.ok(total <= settings.maxmemory, `${mib} MiB: ${total / MIB}`);
  }
});
