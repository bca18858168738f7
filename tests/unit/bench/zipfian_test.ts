import { strict as assert } from "node:assert";
import { zeta, Zipfian } from "../../../bench/load/zipfian.ts";

const THETA = 0.99;
const POINTS = 100_000;

function exactZeta(count: number): number {
  let sum = 0;
  for (let i = 1; i <= count; i++) sum += i ** -THETA;
  return sum;
}

/** The ranks of evenly spaced numbers, which show the distribution without sampling noise. */
function ranksOf(zipfian: Zipfian): number[] {
  return Array.from(
    { length: POINTS },
    (_, i) => zipfian.rank((i + 0.5) / POINTS),
  );
}

Deno.test("zeta is the sum of its terms, and YCSB's constant for ten billion", () => {
  for (const count of [1, 2, 999, 1000, 1001, 200_000]) {
    const difference = zeta(count, THETA) - exactZeta(count);
    assert(Math.abs(difference) < 1e-10, `${count}: off by ${difference}`);
  }
  assert.equal(zeta(1e10, THETA).toFixed(7), "26.4690282");
});

Deno.test("ranks follow Zipf's law, and the first two exactly", () => {
  const count = 50_000;
  const ranks = ranksOf(new Zipfian(count, THETA));
  for (const top of [1, 2, 10, 100, 1000, 10_000, count]) {
    const share = ranks.filter((rank) => rank < top).length / POINTS;
    const expected = exactZeta(top) / exactZeta(count);
    const tolerance = top <= 2 ? 1e-4 : 0.015;
    assert(
      Math.abs(share - expected) < tolerance,
      `top ${top}: ${share}, not ${expected}`,
    );
  }
});

Deno.test("a distribution that has grown is that of its new size", () => {
  const grown = new Zipfian(1, THETA);
  for (let count = 1; count < 300; count++) grown.grow();
  assert.deepEqual(ranksOf(grown), ranksOf(new Zipfian(300, THETA)));
});

Deno.test("the ends of the random range give the first and the last rank", () => {
  for (const count of [1, 2, 3, 1000]) {
    const zipfian = new Zipfian(count, THETA);
    assert.deepEqual(
      [zipfian.rank(0), zipfian.rank(1 - 2 ** -53)],
      [0, count - 1],
    );
  }
});
