import { strict as assert } from "node:assert";
import * as fc from "fast-check";
import { scaleOf } from "../../../console/charts/scale.ts";

const labelsOf = (...values: number[]): string =>
  scaleOf(values, 4).labels.join(" ");

Deno.test("ticks have all their digits, for large and for small values", () => {
  assert.equal(
    labelsOf(8.1e9, 8.3e9),
    "8,100,000,000 8,150,000,000 8,200,000,000 8,250,000,000 8,300,000,000",
  );
  assert.equal(labelsOf(0.00001, 0.00004), "0.00001 0.00002 0.00003 0.00004");
  assert.equal(labelsOf(-1e-30, 2e-30), "-1e-30 0 1e-30 2e-30");
  assert.equal(labelsOf(1e12, 1e12 + 2).split(" ")[1], "1,000,000,000,000.5");
});

Deno.test("a constant lies between ticks, and what is not finite is ignored", () => {
  assert.equal(labelsOf(5, 5, NaN, Infinity), "4.5 5 5.5");
  assert.equal(labelsOf(0), "-1 0 1");
  assert.equal(labelsOf(NaN), "-1 0 1");
});

Deno.test("any values lie within a few ticks with distinct labels", async () => {
  const value = fc.double({ min: -1e300, max: 1e300, noNaN: true });
  const neighbors = value.map((each) => [each, each * (1 + 2 ** -52)]);
  await fc.assert(
    fc.property(
      fc.oneof(fc.array(value, { minLength: 1 }), neighbors),
      (values) => {
        const { labels, positionOf } = scaleOf(values, 6);
        assert(labels.length >= 2 && labels.length <= 9, labels.join(" "));
        assert.equal(new Set(labels).size, labels.length);
        for (const position of values.map(positionOf)) {
          // At the 16th digit, division is off by a part of a step.
          assert(
            position > -0.3 && position < labels.length - 0.7,
            `${position}`,
          );
        }
      },
    ),
    { seed: 1, numRuns: 500 },
  );
});
