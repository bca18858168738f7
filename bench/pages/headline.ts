/** The generated block of the README. */

import { count } from "../runner/format.ts";
import { medianOf, ratioOf, type Row } from "../runner/results.ts";
import { geometricMean } from "../runner/statistics.ts";
import { ratiosOf } from "../runner/tables.ts";
import { DEPTHS } from "./charts.ts";
import { pacedHeadlineOf } from "./paced_summary.ts";

const CHART = "docs/reference/performance/applications.svg";
const CHART_TEXT = "Operations per second in the application workloads";

/** The chart, and a summary of the tables. */
export function headlineOf(all: readonly Row[]): string {
  const rows = all.filter(({ suite }) => suite === "applications");
  if (rows.length === 0) return "";
  const [own, ...peers] = rows[0].sides.map(({ title }) => title);
  const lines = DEPTHS.flatMap(([depth, text]) => {
    const ratios = ratiosOf(rows.filter(({ pipeline }) => pipeline === depth));
    if (ratios.length === 0) return [];
    const [mean, low, high] = [
      geometricMean(ratios),
      Math.min(...ratios),
      Math.max(...ratios),
    ].map((ratio) => ratio.toFixed(2));
    return `- ${mean}× ${text} (geometric mean of ${ratios.length} workloads, ` +
      `from ${low}× to ${high}×)`;
  });
  const settings = all.find(({ suite, workload, pipeline }) =>
    suite === "settings" && workload === "all" && pipeline === 16
  );
  if (settings !== undefined) {
    lines.push(
      `- ${ratioOf(settings)?.value.toFixed(2)}× for pipelined \`GET\` and ` +
        "`SET`, with ACL rules, a blocked client and monitoring",
    );
  }
  const memory = all.filter(({ suite }) => suite === "memory").map((row) =>
    `With ${row.label}, the process takes ` +
    row.sides.map((side) =>
      `${count(medianOf(side, "residentMib"))} MiB in ${
        side.title.split(" ")[0]
      }`
    ).join(", ") + "."
  );
  return [
    `![${CHART_TEXT}](${CHART})`,
    `${own}'s throughput relative to the faster of ${
      peers.join(" and ")
    }, with the ` +
    "settings of a production server:",
    lines.join("\n"),
    ...pacedHeadlineOf(all),
    [...memory, `Measured on ${rows[0].machine}.`].join(" "),
  ].join("\n\n");
}
