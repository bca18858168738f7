import assert from "node:assert/strict";
import {
  comparedTimeColumn,
  comparisonTable,
  rateColumn,
} from "../../../bench/_request_tables.ts";

Deno.test("each ratio is to the peer that is best in its column, never to a baseline", () => {
  const sides = ["New", "Baseline", "Redis", "Valkey"]
    .map((title, at) => ({ title, isAikv: at < 2 }));
  const figures = [[3000, 10], [4000, 5], [2000, 40], [1000, 20]]
    .map(([perSecond, p99]) => ({ perSecond, p99 }));
  const columns = [rateColumn("requests"), comparedTimeColumn("p99", "p99")];
  const table = comparisonTable(sides, columns, [{ name: "GET", figures }]);
  assert.deepEqual(table.split("\n").slice(2), [
    "| GET | New | 3.0k | 1.50 | 10.00 | 0.50 |",
    "|  | Baseline | 4.0k | 2.00 | 5.00 | 0.25 |",
    "|  | Redis | 2.0k |  | 40.00 |  |",
    "|  | Valkey | 1.0k |  | 20.00 |  |",
  ]);
});
