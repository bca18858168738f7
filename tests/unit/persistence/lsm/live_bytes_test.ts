/** The estimate of live data in a store with several levels. */

import { strict as assert } from "node:assert";
import { MemoryFiles } from "../../../_support/memory_files.ts";
import { SeededRandom } from "../../../_support/random.ts";
import { DIRECTORY, openStore, SMALL, write } from "./_store.ts";

const OPTIONS = { ...SMALL, compress: false, tableBytes: 4096 };

Deno.test("live bytes follow writes and deletions through all levels, and outputs are not measured again", async () => {
  const random = new SeededRandom(65);
  let measured = 0;
  const store = await openStore(
    new MemoryFiles(),
    OPTIONS,
    DIRECTORY,
    (tables) => ({
      build: (job) => tables.build(job),
      compact: (job) => tables.compact(job),
      verify: (job) => tables.verify(job),
      measure: (job) => {
        measured++;
        return tables.measure(job);
      },
      close: () => tables.close(),
    }),
  );
  const LIMIT = 75_000;
  store.limitSpace(LIMIT);
  const sizes = new Map<string, number>();
  const BATCHES = 150;
  let deepBatches = 0;
  for (let batch = 0; batch < BATCHES; batch++) {
    await write(
      store,
      Array.from({ length: 20 }, () => {
        const key = `key:${random.integer(100, 699)}`;
        const value = random.chance(0.3)
          ? null
          : "v".repeat(random.integer(1, 200));
        sizes.set(key, value === null ? 0 : key.length + value.length);
        return [key, value] as const;
      }),
    );
    await store.idle();
    const { epoch, fileBytes, compression } = store.liveBytes!;
    const actual = [...sizes.values()].reduce((sum, bytes) => sum + bytes);
    const ratio = fileBytes / compression / actual;
    assert.equal(epoch, store.epoch);
    assert.ok(Math.abs(ratio - 1) < 0.05, `batch ${batch}: ${ratio}`);
    assert.ok(store.fileBytes <= LIMIT, `${store.fileBytes} bytes`);
    const used = store.statistics.levels.filter(({ tables }) => tables > 0);
    if (used.length >= 3) deepBatches++;
  }
  assert.ok(deepBatches > BATCHES / 3, `${deepBatches} with three levels`);
  assert.equal(measured, BATCHES);
  await store.close();
});
