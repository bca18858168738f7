import assert from "node:assert/strict";
import { HeavyKeys } from "../../../../src/monitoring/stats/heavy_keys.ts";
import { SeededRandom } from "../../../_support/mod.ts";

Deno.test("sums are exact while there are few keys", () => {
  const keys = new HeavyKeys(2);
  for (let i = 0; i < 1000; i++) keys.add(`k${i % 10}`, i % 10);
  assert.deepEqual(keys.top(3), [["k9", 900], ["k8", 800], ["k7", 700]]);
});

Deno.test("keys with more than their share are found among any number of others", () => {
  const keys = new HeavyKeys(3);
  for (let i = 0; i < 300_000; i++) {
    keys.add(`other${i}`, 1);
    if (i % 50 === 0) keys.add("often", 1);
    if (i % 100 === 0) keys.add("rare but large", 20);
  }
  assert.deepEqual(keys.top(2), [["rare but large", 60_000], ["often", 6000]]);
  assert(keys.top(1e9).length <= 1024);
});

Deno.test("no sum is more than what was added", () => {
  const random = new SeededRandom(7);
  const keys = new HeavyKeys(1);
  const exact = new Map<string, number>();
  for (let i = 0; i < 100_000; i++) {
    const key = String(
      Math.floor((random.nextUint32() / 2 ** 32) ** 4 * 20_000),
    );
    keys.add(key, 1);
    exact.set(key, (exact.get(key) ?? 0) + 1);
  }
  const top = keys.top(50);
  for (const [key, amount] of top) assert(amount <= exact.get(key)!);
  assert.equal(top[0][0], "0");
});
