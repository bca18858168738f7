import assert from "node:assert/strict";
import { LinkedMap } from "../../../src/base/linked_map.ts";

function seeded(state: number) {
  return (below: number) =>
    ((state = Math.imul(state, 1103515245) + 12345 | 0) >>> 8) % below;
}

Deno.test("a linked map agrees with Map while it grows and shrinks", () => {
  const random = seeded(1);
  const map = new LinkedMap<number>(7);
  const model = new Map<string, number>();
  for (const keyCount of [3, 12, 3000, 600, 40]) {
    for (const addedPercent of [80, 50, 5]) {
      for (let step = 0; step < 4000; step++) {
        const key = "k".repeat(random(2)) + (random(keyCount) || "");
        assert.equal(map.has(key), model.has(key));
        assert.equal(map.get(key), model.get(key));
        if (random(100) < addedPercent) {
          map.set(key, step);
          model.set(key, step);
        } else if (random(2) === 0) {
          assert.equal(map.delete(key), model.delete(key));
        } else {
          const [oldest] = model.keys();
          assert.equal(map.oldest, oldest);
          assert.equal(map.take(oldest ?? key), model.get(oldest));
          model.delete(oldest);
        }
        assert.equal(map.size, model.size);
      }
      assert.deepEqual(map.entries(), [...model]);
    }
  }
  map.set("a", 1);
  map.clear();
  map.set("b", 2);
  assert.deepEqual([map.keys(), map.values()], [["b"], [2]]);
});

Deno.test("a scan finds every key that stays, whatever else changes", () => {
  const random = seeded(2);
  const map = new LinkedMap<true>(7);
  for (let i = 0; i < 2000; i++) map.set(`${i}`, true);
  const missed = new Set(map.keys());
  for (const key of map.scan()) {
    assert(map.has(key));
    missed.delete(key);
    if (random(2) === 0) map.set(`new ${key}`, true);
    for (const gone of [key, `${random(2000)}`, `${random(2000)}`]) {
      if (random(3) > 0 && map.delete(gone)) missed.delete(gone);
    }
  }
  assert.deepEqual([...missed], []);
});
