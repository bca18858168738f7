import { strict as assert } from "node:assert";
import {
  formatBytes,
  formatDuration,
  formatNumber,
  formatPercent,
  parseDuration,
} from "../../../../console/keys/format.ts";
import { formatRate } from "../../../../console/overview/units.ts";

Deno.test("bytes and times have as many digits as people read", () => {
  assert.deepEqual(
    [0, 999, 1000, 1434, 23 * 2 ** 20, 3 * 2 ** 40].map(formatBytes),
    ["0 B", "999 B", "1.0 KB", "1.4 KB", "23 MB", "3.0 TB"],
  );
  assert.deepEqual(
    [0.31, 59, 125, 3600, 90061, 86400 * 1200].map(formatDuration),
    ["0.3 s", "59 s", "2 min 5 s", "1 h", "1 d 1 h", "1,200 d"],
  );
});

Deno.test("small figures do not read as zero, and large ones keep their digits", () => {
  assert.deepEqual(
    [12345678901.5, 0.000042, 1.5e-9, -1e21, -0, NaN].map((each) =>
      formatNumber(each)
    ),
    ["12,345,678,901.5", "0.000042", "1.5e-9", "-1e+21", "0", "NaN"],
  );
  assert.deepEqual(
    [0, 0.0004, 0.125, 0.9996, 1].map(formatPercent),
    ["0.0 %", "< 0.1 %", "12.5 %", "> 99.9 %", "100.0 %"],
  );
  assert.equal(formatDuration(0.04), "40 ms");
  assert.equal(formatDuration(86400 * 1200.9), "1,200 d");
  assert.equal(formatRate(0.04), "0.04");
});

Deno.test("times are read as people write them, and nothing else is", () => {
  assert.deepEqual(
    [
      "90",
      "90 s",
      "1h 30m",
      "7 days",
      "2min",
      "1.5h",
      "",
      "soon",
      "5 x3",
      "2 months",
    ]
      .map(parseDuration),
    [
      90,
      90,
      5400,
      604800,
      120,
      5400,
      undefined,
      undefined,
      undefined,
      undefined,
    ],
  );
});
