/**
 * `deno task conformance [unit …]`: Redis's own test suite against AiKv.
 *
 * Every unit runs by itself, so that one which aborts hides no other. Without
 * arguments, the units of baseline.json run. The exit code is 0 when no test
 * failed, no unit aborted, and no count is below the baseline.
 */

import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { forwardedUnit, FORWARDING } from "./_forwarding.ts";
import type { UnitResult } from "./_output.ts";
import {
  type Baseline,
  findProblems,
  raisedBaseline,
  resultTable,
  totalLine,
  unitsOf,
  unusedWaiting,
} from "./_report.ts";
import { obtainSource, SourceError } from "./_source.ts";
import { unitsNamed } from "./_instances.ts";
import { prepareSuite } from "./_suite.ts";
import { claimRange } from "./_ports.ts";
import { type Waiting, waitingInSoak } from "./_waiting.ts";

const HERE = fileURLToPath(new URL("./", import.meta.url));
const ROOT = fileURLToPath(new URL("../../", import.meta.url));
const WORK = join(ROOT, ".work/conformance");

const USAGE = `deno task conformance [options] [unit …]
  sentinel stands for all units that need Sentinel, such as sentinel/05-manual,
  cluster for those of clusters, such as cluster/02-failover;
  forwarding for those that run through a forwarding port of three shards,
  such as forwarding/unit/multi
  --server PATH       the server under test (bin/aikv-server)
  --source DIR        unpacked sources of redis, or valkey (fetched when not given)
  --update            raise baseline.json to the counts reached
  --soak              run the soak tier's tests of each unit as well
  --include-waiting   run the tests of waiting.json as well
  --only TEST         run this test only; may be given more than once
  --part K/N          without units: of the soak tier's every N-th, from the K-th on
  --baseport N        first port for the suite's servers (a free range)
  --portcount N       how many ports it may use from --baseport on (200)
  --unit-timeout S    limit for a unit, in seconds (600)
  --summary PATH      where to write the results as JSON
                      (.work/conformance/summary.json)
  --keep              leave the servers' files in .work/conformance/tree-PID
  --verbose           print the suite's own output`;

async function readJson<T>(path: string): Promise<T> {
  return JSON.parse(await Deno.readTextFile(path)) as T;
}

function parseOptions() {
  return parseArgs({
    args: Deno.args,
    allowPositionals: true,
    options: {
      server: { type: "string", default: join(ROOT, "bin/aikv-server") },
      source: { type: "string" },
      update: { type: "boolean", default: false },
      "include-waiting": { type: "boolean", default: false },
      only: { type: "string", multiple: true, default: [] },
      soak: { type: "boolean", default: false },
      part: { type: "string" },
      baseport: { type: "string" },
      portcount: { type: "string", default: "200" },
      "unit-timeout": { type: "string", default: "600" },
      summary: { type: "string", default: join(WORK, "summary.json") },
      keep: { type: "boolean", default: false },
      verbose: { type: "boolean", default: false },
      help: { type: "boolean", default: false },
    },
  });
}

async function main(): Promise<number> {
  const { values, positionals } = parseOptions();
  if (values.help) {
    console.log(USAGE);
    return 0;
  }
  if (values.update && (values.soak || values["include-waiting"])) {
    console.error(
      "conformance: --update counts only the tests that always run",
    );
    return 2;
  }
  const baselinePath = join(HERE, "baseline.json");
  const baseline = await readJson<Baseline>(baselinePath);
  const source = values.source ?? await obtainSource(WORK);
  const listed: Waiting = values["include-waiting"]
    ? {}
    : await readJson(join(HERE, "waiting.json"));
  const waiting = values.soak ? waitingInSoak(listed) : listed;
  const units: string[] = [];
  for (const name of positionals) {
    units.push(
      ...name === FORWARDING
        ? Object.keys(baseline).filter(forwardedUnit)
        : await unitsNamed(name, source),
    );
  }
  if (units.length === 0) units.push(...unitsOf(baseline, values.part));
  const scratch = join(WORK, `tree-${Deno.pid}`);
  const suite = await prepareSuite({
    source,
    scratch,
    server: values.server,
    waiting,
    only: values.only,
    ...values.baseport === undefined ? claimRange() : {
      basePort: Number(values.baseport),
      portCount: Number(values.portcount),
    },
    unitTimeoutMs: Number(values["unit-timeout"]) * 1000,
    keepsFiles: values.keep,
    onLine: values.verbose ? (line) => console.log(line) : undefined,
  });
  const results: UnitResult[] = [];
  try {
    for (const unit of units) {
      console.log(`${unit} …`);
      results.push(await suite.runUnit(unit));
    }
  } finally {
    if (!values.keep) await Deno.remove(scratch, { recursive: true });
  }
  const isWhole = values.only.length === 0;
  const problems = findProblems(results, isWhole ? baseline : {});
  if (isWhole) problems.push(...unusedWaiting(results, waiting));
  if (values.update) {
    const raised = raisedBaseline(results, baseline);
    await Deno.writeTextFile(
      baselinePath,
      JSON.stringify(raised, null, 2) + "\n",
    );
  }
  await Deno.mkdir(join(values.summary, ".."), { recursive: true });
  await Deno.writeTextFile(
    values.summary,
    JSON.stringify({ server: values.server, results, problems }, null, 2) +
      "\n",
  );
  console.log(resultTable(results, baseline));
  for (const problem of problems) console.log(`\n${problem}`);
  console.log(totalLine(results));
  return problems.length === 0 ? 0 : 1;
}

try {
  Deno.exit(await main());
} catch (error) {
  if (!(error instanceof SourceError)) throw error;
  console.error(`conformance: ${error.message}`);
  Deno.exit(2);
}
