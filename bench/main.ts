/**
 * `deno task bench`: measures suites of workloads on AiKv and its peers, and publishes
 * the results. `--help` has the options, and `docs/internals/benchmarks.md` the design.
 *
 * @module
 */

import { UNSUPPORTED } from "./load/libc.ts";
import { missingWorkloads, staleBlocks } from "./pages/page.ts";
import { markdownTable } from "./runner/format.ts";
import { findPrograms } from "./runner/lineup.ts";
import { measure } from "./runner/measure.ts";
import { type Options, parseOptions, USAGE } from "./runner/options.ts";
import { chooseSuites, optionsOf, plansOf } from "./runner/plan.ts";
import { checkRegressions } from "./runner/regression_check.ts";
import { merge, readRows, type Row, saveRows } from "./runner/results.ts";
import { groupTableOf, ratiosOf, tablesOf } from "./runner/tables.ts";
import { verdictsOf, verdictTable } from "./runner/targets.ts";
import { buildServer, ROOT } from "./servers/checkouts.ts";
import { DEFAULT_SERVER, requireProgram } from "./servers/programs.ts";
import { DEFAULT_SUITES, SUITES } from "./suites/mod.ts";
import { ServerProcess } from "./servers/process.ts";

function fail(message: string): void {
  console.error(`bench: ${message}`);
  Deno.exitCode = 1;
}

/** The chart library takes a second to load, so only publishing imports it. */
async function publishRows(rows: readonly Row[]): Promise<void> {
  const { publish } = await import("./runner/publish.ts");
  console.error(`Wrote ${(await publish(ROOT, SUITES, rows)).join(", ")}`);
}

function listSuites(): string {
  return markdownTable([
    ["suite", "rounds", "measures"],
    ...SUITES.map(({ name, rounds, seconds, summary }) => [
      name,
      seconds === undefined ? `${rounds}` : `${rounds} of ${seconds} s`,
      summary,
    ]),
    ["ycsb", "", "YCSB, failover, migration and replica lag; runs alone"],
  ]);
}

function print(name: string, rows: readonly Row[]): void {
  if (rows.length === 0) return;
  if (rows[0].group === undefined) {
    return console.log(`\n## ${name}\n\n${tablesOf(merge([], rows))}`);
  }
  const ratio = (row: Row): number => ratiosOf([row])[0] ?? Number.MAX_VALUE;
  const ranked = rows.toSorted((a, b) => ratio(a) - ratio(b));
  console.log(`\n## ${name}\n\n${tablesOf(ranked)}\n\n${groupTableOf(rows)}`);
}

async function runSuites(names: string[], options: Options): Promise<void> {
  const suites = chooseSuites(SUITES, DEFAULT_SUITES, names, options);
  if (options.list) {
    for (const { suite, cases } of await plansOf(suites, options, [])) {
      console.log(`${suite.name}:\n  ${cases.map((c) => c.name).join("\n  ")}`);
    }
    return;
  }
  if (UNSUPPORTED !== undefined) throw new Error(UNSUPPORTED);
  if (options.prepared) console.error("Requests are always prepared.");
  // A result names a commit, so it must not come from an older build.
  if ((options.server ?? options.port) === undefined) buildServer(ROOT);
  const plans = await plansOf(suites, options, findPrograms(options));
  const deviations = [...new Set(plans.flatMap((plan) => plan.deviations))];
  if (options.write && deviations.length > 0) {
    throw new Error(`cannot publish a run with ${deviations.join(", ")}`);
  }
  const isFull = suites === DEFAULT_SUITES && deviations.length === 0 &&
    !(options.workloads ?? options.pipelines ?? options.save);
  const shouldPublish = options.write ?? (isFull && !options["no-write"]);
  // This finds a file that cannot be written before anything is measured.
  if (options.save !== undefined) await saveRows(options.save, []);
  const rows: Row[] = [];
  for (const plan of plans) {
    const first = rows.length;
    await measure(plan, async (row) => {
      rows.push(row);
      if (options.save !== undefined) await saveRows(options.save, [row]);
    }, fail);
    print(plan.suite.name, rows.slice(first));
    if (shouldPublish && rows.length > first) {
      await publishRows(rows.slice(first));
    }
  }
  const verdicts = verdictsOf(rows);
  if (verdicts.length > 0 && !options.regressions) {
    console.log(`\n## Targets\n\n${verdictTable(verdicts)}`);
  }
  if (options.regressions) await checkRegressions(suites, plans, rows, fail);
}

/** Measures and publishes the page's workloads that have no results from this version. */
async function runStale(names: string[], options: Options): Promise<void> {
  const { publishedRows } = await import("./runner/publish.ts");
  const { PERFORMANCE_PAGE } = await import("./pages/performance.ts");
  const suites = chooseSuites(SUITES, SUITES, names, {});
  const { title } = requireProgram("server", options.server ?? DEFAULT_SERVER);
  const rows = await publishedRows(ROOT);
  for (const block of staleBlocks(PERFORMANCE_PAGE, rows, title)) {
    const { suite: name, workloads, needs = [] } = block;
    const suite = suites.find((each) => each.name === name);
    if (suite === undefined) continue;
    const missing = needs.find((option) => !(option in options));
    if (options.list) {
      console.log(`${name}: ${workloads?.join() ?? "all"}`);
      const absent = missingWorkloads(block, rows);
      if (absent.length > 0) console.log(`  without results: ${absent}`);
    } else if (missing !== undefined) fail(`${name} needs --${missing}`);
    else {
      const own = optionsOf(suite).filter((option) => option in options).map((
        option,
      ) => [option, options[option]]);
      await runSuites([name], {
        ...Object.fromEntries(own),
        workloads,
        write: true,
      });
    }
  }
}

async function main(args: readonly string[]): Promise<void> {
  if (args[0] === "ycsb") {
    const { runYcsb } = await import("./ycsb/command.ts");
    return await runYcsb(args.slice(1), fail);
  }
  const { suites, options } = parseOptions(args);
  if (options.help) return console.log(USAGE);
  if (options.stale) return await runStale(suites, options);
  if (options.list && suites.length === 0) return console.log(listSuites());
  if (!options.report && !options.merge) {
    return await runSuites(suites, options);
  }
  if (suites.length > 0 || Object.keys(options).length > 1) {
    throw new RangeError("--report and --merge take no suite or other option");
  }
  const rows: Row[] = [];
  for (const path of options.merge ?? []) {
    const saved = await readRows(path);
    if (saved === undefined) throw new Error(`${path} does not exist`);
    if (saved.length === 0) throw new Error(`${path} has no results`);
    rows.push(...saved);
  }
  await publishRows(rows);
}

for (const [signal, code] of [["SIGINT", 130], ["SIGTERM", 143]] as const) {
  Deno.addSignalListener(signal, () => ServerProcess.exit(code));
}
await main(Deno.args).catch((error: Error) => fail(error.message));
Deno.exit();
