import assert from "node:assert/strict";
import { sampled, scaled, scaledStride, scaledUp, testScale } from "./scale.ts";

function withVariables(variables, run) {
  const before = Deno.env.toObject();
  for (const name in variables) Deno.env.set(name, variables[name]);
  try {
    run();
  } finally {
    for (const name in variables) {
      if (name in before) Deno.env.set(name, before[name]);
      else Deno.env.delete(name);
    }
  }
}

Deno.test("the scale multiplies counts and divides strides, and neither falls below one", () => {
  for (
    const [scale, count, stride] of [
      ["", 6, 6],
      ["3", 18, 2],
      ["0.01", 1, 600],
      ["50", 300, 1],
    ]
  ) {
    withVariables({ AIKV_TEST_SCALE: scale }, () => {
      assert.equal(scaled(6), count);
      assert.equal(scaledStride(6, "AIKV_EXAMPLE"), stride);
    });
  }
});

Deno.test("a scale below 1 selects samples, and keeps necessary counts", () => {
  for (
    const [scale, ...expected] of [
      ["0.25", 6, "part"],
      ["", 6, "whole"],
      ["3", 18, "whole"],
    ]
  ) {
    withVariables({ AIKV_TEST_SCALE: scale }, () => {
      assert.deepEqual([scaledUp(6), sampled("whole", "part")], expected);
    });
  }
});

Deno.test("a test's own variable overrides the scale", () => {
  withVariables({ AIKV_TEST_SCALE: "3", AIKV_EXAMPLE: "7" }, () => {
    assert.equal(scaled(6, "AIKV_EXAMPLE"), 7);
    assert.equal(scaledStride(6, "AIKV_EXAMPLE"), 7);
  });
});

Deno.test("a scale that would run no cases is an error", () => {
  for (const given of ["0", "-1", "large", "Infinity"]) {
    assert.throws(() => testScale(given), /must be a positive number/);
  }
});
