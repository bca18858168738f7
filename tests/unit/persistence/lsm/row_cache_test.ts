/** The cache of the values that deferred lookups have found. */

import { strict as assert } from "node:assert";
import { RowCache } from "../../../../src/persistence/lsm/row_cache.ts";

const keyOf = (i: number) => new TextEncoder().encode(`key:${i}`);
const valueOf = (i: number) => new Uint8Array(i * 7919 % 3000).fill(i);

Deno.test("a row is taken once, and only in the version that it was found in", () => {
  const [rows, first, second] = [new RowCache(), {}, {}];
  for (const i of [1, 2]) rows.put(first, keyOf(i), valueOf(i));
  assert.equal(rows.take(second, keyOf(1)), undefined);
  assert.deepEqual(rows.take(first, keyOf(1)), valueOf(1));
  assert.equal(rows.take(first, keyOf(1)), undefined);
  rows.put(second, keyOf(3), valueOf(3));
  assert.equal(rows.take(second, keyOf(2)), undefined);
});

Deno.test("rows that are overwritten, collide or are too large are absent, and the others intact", () => {
  const [rows, version] = [new RowCache(), {}];
  for (let i = 0; i < 5000; i++) rows.put(version, keyOf(i), valueOf(i));
  rows.put(version, keyOf(5000), new Uint8Array(70_000));
  let kept = 0;
  for (let i = 0; i <= 5000; i++) {
    const value = rows.take(version, keyOf(i));
    if (value === undefined) continue;
    assert.deepEqual(value, valueOf(i));
    kept++;
  }
  assert.ok(kept > 300 && kept < 360, `${kept} rows of 1.5 KB`);
});
