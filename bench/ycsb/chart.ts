/** The chart of a comparison. */

import { drawChart } from "../runner/chart.ts";
import { rate, rounded } from "../runner/format.ts";
import { type Comparison, failuresOf } from "./results.ts";

const PANELS = [
  ["Operations per second", "higher is better", "perSecond", rate],
  ["p99 latency, ms", "lower is better", "p99Ms", rounded],
  ["CPU µs per operation", "lower is better", "cpuUs", rounded],
] as const;

/** Throughput, p99 and CPU time in three panels, with a group of bars per workload. */
export function chartOf(
  { titles, rows }: Comparison,
  names: readonly string[],
): string {
  return drawChart({
    sides: titles,
    rows: names,
    labelsWidth: 90,
    panels: PANELS.map(([title, subtitle, figure, format]) => ({
      title,
      subtitle,
      groups: names.map((name) =>
        rows[name].map((side) => ({
          value: side[figure],
          label: format(side[figure]) +
            (failuresOf(side) > 0 ? " (failures)" : ""),
        }))
      ),
    })),
  });
}
