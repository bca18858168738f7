/** The chart and the README's lines for the suites at fixed rates. */

import { drawCurves } from "../runner/chart.ts";
import { count } from "../runner/format.ts";
import { medianOf, multipleOf, type Row } from "../runner/results.ts";
import { geometricMean } from "../runner/statistics.ts";

const PLOTS = [
  ["Server CPU time per request, µs", "cpuUs", 1],
  ["p99 latency, µs", "p99Ms", 1000],
] as const;

/** The rows of `GET` and `SET`, which differ only in their rate. */
function curveRowsOf(rows: readonly Row[]): Row[] {
  return rows.filter(({ suite, workload }) =>
    suite === "rates" && workload.startsWith("get-set-")
  );
}

/** CPU time and p99 against the rate. */
export function rateChartOf(all: readonly Row[]): string | undefined {
  const rows = curveRowsOf(all);
  if (rows.length === 0) return undefined;
  return drawCurves(
    rows[0].sides.map(({ title }) => title),
    ["requests per second, half GET and half SET", "lower is better"],
    PLOTS.map(([title, figure, microseconds]) => ({
      title,
      hasOwnScale: true,
      curves: rows[0].sides.map((_, at) =>
        rows.map(({ fixedRate, sides }) =>
          [fixedRate!, medianOf(sides[at], figure) * microseconds] as const
        )
      ),
    })),
    "log",
  );
}

function times(multiple: number): string {
  return `${multiple.toFixed(2)}×`;
}

/** The paragraphs for the README; none without results. */
export function pacedHeadlineOf(all: readonly Row[]): string[] {
  const rows = all.filter((row) => multipleOf(row) !== undefined);
  const valueOf = (row: Row): number => multipleOf(row)!.value;
  const rates = curveRowsOf(rows).map((row) =>
    `${times(valueOf(row))} at ${count(row.fixedRate!)}`
  );
  const libraries = rows.filter(({ suite }) => suite === "libraries").map(
    valueOf,
  );
  const lines: string[] = [];
  if (rates.length > 0) {
    const list = new Intl.ListFormat("en-GB").format(rates);
    lines.push(`- ${list} requests per second, half \`GET\` and half \`SET\``);
  }
  if (libraries.length > 0) {
    lines.push(
      `- ${times(geometricMean(libraries))} under real client libraries ` +
        `(geometric mean of ${libraries.length} workloads, from ` +
        `${times(Math.min(...libraries))} to ${times(Math.max(...libraries))})`,
    );
  }
  return lines.length === 0 ? [] : [
    "AiKv's CPU time at fixed rates, relative to the better of the two " +
    "(lower is better):",
    lines.join("\n"),
  ];
}
