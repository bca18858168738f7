/** The charts of the published pages. */

import { drawChart, drawCurves } from "../runner/chart.ts";
import { rate, rounded } from "../runner/format.ts";
import { medianOf, type Row } from "../runner/results.ts";

/** The pipeline depths of the application workloads. */
export const DEPTHS = [
  [16, "with pipelines of 16"],
  [1, "without pipelining"],
] as const;

const PANELS = [
  ["Operations per second", "higher is better", "perSecond", rate],
  ["p99 latency, ms", "lower is better", "p99Ms", rounded],
  ["CPU µs per operation", "lower is better", "cpuUs", rounded],
] as const;

/** Throughput, p99 and CPU time in three panels, with a group of bars per workload. */
export function figuresChartOf(all: readonly Row[]): string {
  const rows = all.filter(({ sides }) => "perSecond" in sides[0].figures);
  return drawChart({
    sides: rows[0].sides.map(({ title }) => title),
    rows: rows.map(({ label }) => label),
    labelsWidth: 90,
    panels: PANELS.map(([title, subtitle, figure, format]) => ({
      title,
      subtitle,
      groups: rows.map(({ sides }) =>
        sides.map((side) => medianOf(side, figure)).map((value) => ({
          value,
          label: format(value),
        }))
      ),
    })),
  });
}

/** Throughput, with a panel for each pipeline depth. */
export function applicationsChartOf(rows: readonly Row[]): string {
  const labels = [...new Set(rows.map(({ label }) => label))];
  return drawChart({
    sides: rows[0].sides.map(({ title }) => title),
    rows: labels,
    labelsWidth: 190,
    panels: DEPTHS.map(([depth, text]) => ({
      title: `Operations per second ${text}`,
      subtitle: "higher is better; bars are scaled within each workload",
      groups: labels.map((label) =>
        rows.find((row) => row.label === label && row.pipeline === depth)?.sides
          .map((side) => medianOf(side, "perSecond"))
          .map((value) => ({ value, label: rate(value) })) ?? []
      ),
    })),
  });
}

/** A plot for each set of vectors and filter, whose rows differ in the width of the search. */
export function recallChartOf(all: readonly Row[]): string {
  const rows = all.filter(({ sides }) => "recall" in sides[0].figures);
  const plots = Map.groupBy(
    rows,
    ({ label }) => label.replace(/[:,] ef \d+$/, ""),
  );
  return drawCurves(
    rows[0].sides.map(({ title }) => title),
    ["recall", "queries per second of CPU time"],
    Array.from(plots, ([title, some]) => ({
      title,
      curves: some[0].sides.map((_, at) =>
        some.map(({ sides }) =>
          [
            medianOf(sides[at], "recall"),
            1e6 / medianOf(sides[at], "cpuUs"),
          ] as const
        )
      ),
    })),
  );
}
