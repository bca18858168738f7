/** Parallel downloads. */

import { strict as assert } from "node:assert";
import {
  READ_AHEAD_BYTES_MAX,
  readAhead,
  READS_MAX,
} from "../../../../src/tools/backup/archive/read_ahead.ts";
import { sleep } from "../../../_support/mod.ts";

const ITEMS = Array.from({ length: 80 }, (_, index) => index);

Deno.test("results come in order, and the reads ahead are bounded in number and size", async () => {
  for (
    const [bytes, expected] of [
      [1, READS_MAX],
      [READ_AHEAD_BYTES_MAX / 4, 4],
      [READ_AHEAD_BYTES_MAX * 2, 1],
    ]
  ) {
    const results = [];
    let most = 0;
    const read = async (item) => {
      most = Math.max(most, item + 1 - results.length);
      if (item % 7 === 0) await sleep(1);
      return item;
    };
    for await (const item of readAhead(ITEMS, read, () => bytes)) {
      results.push(item);
    }
    assert.deepEqual([results, most], [ITEMS, expected]);
  }
});

Deno.test("the first failure is thrown after the results before it", async () => {
  const read = (item) =>
    item < 9 ? sleep(1) : Promise.reject(new Error(`item ${item}`));
  const reads = readAhead(ITEMS, read, () => 1);
  for (let count = 0; count < 9; count++) await reads.next();
  await assert.rejects(reads.next(), /item 9/);
});
