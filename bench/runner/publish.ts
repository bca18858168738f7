/**
 * Renders the published results into the documentation. A suite's block in
 * `performance.md` stays as it is until the suite has results. Suites without a block of
 * their own share the block `others`.
 */

import { join } from "node:path";
import { drawChart, drawCurves } from "./chart.ts";
import { count, rate } from "./format.ts";
import { curveRowsOf, pacedHeadlineOf, rateChartOf } from "./paced_summary.ts";
import { shortfalls } from "./plan.ts";
import { medianOf, ratioOf, readRows, type Row, saveRows } from "./results.ts";
import { geometricMean } from "./statistics.ts";
import type { Suite } from "./suite.ts";
import { groupTableOf, ratiosOf, tablesOf } from "./tables.ts";
import { verdictsOf, verdictTable } from "./targets.ts";

const PAGE = "docs/reference/performance.md";
const RESULTS = "docs/reference/performance/results.json";
const CHART = "docs/reference/performance/applications.svg";
const CHART_TEXT = "Operations per second in the application workloads";
const END_MARKER = "<!-- bench:end -->";
const DEPTHS = [
  [16, "with pipelines of 16"],
  [1, "without pipelining"],
] as const;

function beginMarker(name: string): string {
  return `<!-- bench:begin ${name} -->`;
}

/**
 * The document with another text in the named block.
 * @throws {Error} if it lacks the block
 */
function withBlock(
  document: string,
  name: string,
  text: string,
): string {
  const marker = beginMarker(name);
  const begin = document.indexOf(marker);
  const end = document.indexOf(END_MARKER, begin);
  if (begin < 0 || end < 0) throw new Error(`there is no block for ${name}`);
  return `${document.slice(0, begin)}${marker}\n\n${text}\n\n` +
    document.slice(end);
}

/** @throws {Error} unless every row comes from a run that can be published */
function checkPublishable(
  suites: readonly Suite[],
  rows: readonly Pick<Row, "suite" | "rounds" | "seconds" | "deviations">[],
): void {
  for (const row of rows) {
    const suite = suites.find(({ name }) => name === row.suite);
    if (suite === undefined) throw new Error(`there is no suite ${row.suite}`);
    const reasons = new Set([...shortfalls(suite, row), ...row.deviations]);
    if (reasons.size === 0) continue;
    throw new Error(
      `${suite.name} cannot be published from a run with ${
        [...reasons].join(", ")
      }`,
    );
  }
}

function chartOf(rows: readonly Row[]): string {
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
function recallChartOf(all: readonly Row[]): string {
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

/** The block of the README: the chart, and a summary of the tables. */
function headlineOf(all: readonly Row[]): string {
  const rows = all.filter(({ suite }) => suite === "applications");
  const [, ...peers] = rows[0].sides.map(({ title }) => title);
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
    `AiKv's throughput relative to the faster of ${
      peers.join(" and ")
    }, with the ` +
    "settings of a production server:",
    lines.join("\n"),
    ...pacedHeadlineOf(all),
    [...memory, `Measured on ${rows[0].machine}.`].join(" "),
  ].join("\n\n");
}

function targetsOf(rows: readonly Row[]): string {
  const verdicts = verdictsOf(rows);
  const missed = verdicts.filter(({ isMet }) => !isMet);
  const summary = `${verdicts.length - missed.length} of the ` +
    `${verdicts.length} checks that these results allow pass.`;
  return missed.length === 0
    ? summary
    : `${summary} The others are:\n\n${verdictTable(missed)}`;
}

/** The new contents of the documents and the chart, by path. */
function render(
  rows: readonly Row[],
  documents: { page: string; readme: string },
): Record<string, string> {
  let page = withBlock(documents.page, "targets", targetsOf(rows));
  const files: Record<string, string> = {};
  const others: string[] = [];
  for (const [suite, some] of Map.groupBy(rows, ({ suite }) => suite)) {
    let text = some[0].group ? groupTableOf(some) : tablesOf(some);
    if (suite === "applications") {
      text = `![${CHART_TEXT}](performance/applications.svg)\n\n${text}`;
      files[CHART] = chartOf(some);
      files["README.md"] = withBlock(
        documents.readme,
        "headline",
        headlineOf(rows),
      );
    }
    if (suite === "search-vectors") {
      text =
        `![Queries per second against recall](performance/recall.svg)\n\n${text}`;
      files[CHART.replace("applications", "recall")] = recallChartOf(some);
    }
    const curveRows = curveRowsOf(some);
    if (curveRows.length > 0) {
      text =
        `![CPU time and p99 against the rate](performance/rates.svg)\n\n${text}`;
      files[CHART.replace("applications", "rates")] = rateChartOf(curveRows);
    }
    if (page.includes(beginMarker(suite))) page = withBlock(page, suite, text);
    else others.push(`### The suite \`${suite}\`\n\n${text}`);
  }
  return { ...files, [PAGE]: withBlock(page, "others", others.join("\n\n")) };
}

/** Merges rows into the published results of the checkout at `root`, and renders those. */
export async function publish(
  root: string,
  suites: readonly Suite[],
  newRows: readonly Row[],
): Promise<string[]> {
  checkPublishable(suites, newRows);
  if (newRows.length > 0) await saveRows(join(root, RESULTS), newRows);
  // Rendering what was saved makes `--report` reproduce the documents exactly.
  const rows = await readRows(join(root, RESULTS));
  if (rows === undefined) throw new Error(`${RESULTS} does not exist yet`);
  checkPublishable(suites, rows);
  const files = render(rows, {
    page: await Deno.readTextFile(join(root, PAGE)),
    readme: await Deno.readTextFile(join(root, "README.md")),
  });
  for (const [name, text] of Object.entries(files)) {
    await Deno.writeTextFile(join(root, name), text);
  }
  const names = [RESULTS, ...Object.keys(files)];
  await formatFiles(names.map((name) => join(root, name)));
  return names;
}

/** Runs `deno fmt` on generated files. */
export async function formatFiles(paths: readonly string[]): Promise<void> {
  const { success, stderr } = await new Deno.Command(Deno.execPath(), {
    args: ["fmt", "--quiet", "--no-config", ...paths],
  }).output();
  if (!success) throw new Error(new TextDecoder().decode(stderr));
}
