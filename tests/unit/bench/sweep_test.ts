import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { PERFORMANCE_PAGE } from "../../../bench/pages/performance.ts";
import { verdictsOf } from "../../../bench/runner/targets.ts";
import {
  documentOf,
  JAVASCRIPT,
  PYTHON,
} from "../../../bench/suites/sweep/documents.ts";
import { stepsTo } from "../../../bench/suites/sweep/steps.ts";

Deno.test("a step divides the growth of a cost by that of the size, or of the number", () => {
  const points = [
    [25, 8, 1],
    [100, 8, 2],
    [400, 2, 6],
    [100, 2, 1],
    [400, 8, 48],
  ]
    .map(([bytes, hot, read]) => ({ bytes, hot, costs: { read } }));
  assert.deepEqual(stepsTo(points[4], points), [
    { cost: "read", from: points[1], to: points[4], value: 6 },
    { cost: "read", from: points[2], to: points[4], value: 2 },
  ]);
  assert.deepEqual(stepsTo(points[0], points), []);
});

Deno.test("Python's JSON has spaces, escapes and exponents of two digits", () => {
  assert.equal(
    PYTHON({ é: ["😀\n", 5.1e-5, 1e-10, 0.0001, 0, null], b: {} }),
    String
      .raw`{"\u00e9": ["\ud83d\ude00\n", 5.1e-05, 1e-10, 0.0001, 0, null], "b": {}}`,
  );
});

Deno.test("a document has about the size asked for, as its writer would write it", () => {
  for (const write of [JAVASCRIPT, PYTHON]) {
    for (const bytes of [100, 2000, 300_000]) {
      const { text, records } = documentOf(bytes, write);
      const json = Buffer.from(text, "latin1").toString();
      assert.equal(write(JSON.parse(json)), json);
      assert.equal(JSON.parse(json).records.length, records);
      assert.ok(Math.abs(text.length / bytes - 1) < 0.35, `${text.length}`);
    }
  }
});

Deno.test("the page and the targets have the highest steps of the sweep", () => {
  const rows = Object.entries({
    "set-memory-full": [3, 1],
    "hash-memory-full": [2, 0.5],
    "set-lsm-full": [1.5, 1],
    "hash-lsm-full": [1, 3.5],
  }).map(([label, [cpu, memory]]) => ({
    ...{ suite: "sweep", label, machine: "", deviations: [] },
    sides: [{
      title: "AiKv",
      figures: { cpuStep: [cpu], memoryStep: [memory] },
    }],
  }));
  assert.deepEqual(
    PERFORMANCE_PAGE.blocks.sweep.text(rows).match(/\w+-\w+-full/g),
    ["set-memory-full", "set-lsm-full", "hash-lsm-full"],
  );
  assert.deepEqual(
    verdictsOf(rows).map(({ value, isMet }) => [value, isMet]),
    [[3.5, true], [3.5, false]],
  );
});
