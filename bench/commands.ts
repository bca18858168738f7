/**
 * Measures every data command in its common forms beside Redis and Valkey, and ranks the
 * forms by the faster peer's CPU time per command divided by AiKv's:
 *
 *   deno run --allow-all bench/commands.ts [NAME...] [--match TEXT] [--rounds N]
 *     [--round-ms N] [--warm-up-ms N] [--json] [--server PATH] [--reference PATH]
 *     [--valkey PATH]
 *
 * A NAME is a command (`zadd`) or a group of the command table (`sorted-set`). `--match`
 * keeps the forms whose name contains the text. The reference may be another build of AiKv.
 * AiKv is sent each form until V8 has compiled its code, for `--warm-up-ms` at most.
 * Progress goes to standard error. A form that gets an error reply fails the run.
 */

import { parseArgs } from "node:util";
import { latestBinary } from "../tests/_support/latest.ts";
import { commandNames, type Form, formName } from "./_command_form.ts";
import { FORMS, groupOf } from "./_command_forms.ts";
import { FormLoad, hasCommands, prepare } from "./_command_load.ts";
import {
  rank,
  type Ranking,
  type Timing,
  timingCells,
  withRatio,
} from "./_command_ranking.ts";
import { findProgram, type Program } from "./_comparison.ts";
import { BenchServer, DEFAULT_SERVER, machineFacts } from "./_process.ts";
import { inTurn } from "./_rounds.ts";
import { markdownRow, markdownTable, median } from "./_statistics.ts";

const text = { type: "string" } as const;
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    match: { ...text, default: "" },
    rounds: { ...text, default: "5" },
    "round-ms": { ...text, default: "15" },
    "warm-up-ms": { ...text, default: "1000" },
    json: { type: "boolean", default: false },
    server: { ...text, default: DEFAULT_SERVER },
    reference: { ...text, default: latestBinary("redis") },
    valkey: { ...text, default: latestBinary("valkey") },
  },
});

const ROUNDS = positive("rounds");
const ROUND_MS = positive("round-ms");
const WARM_UP_MS = positive("warm-up-ms");
/** A server without a JIT compiler only has to fill its caches. */
const NATIVE_WARM_UP_MS = 5;

/** A program and its running server. */
interface Side {
  readonly program: Program;
  readonly server: BenchServer;
}

function positive(option: "rounds" | "round-ms" | "warm-up-ms"): number {
  const number = Number(values[option]);
  if (Number.isInteger(number) && number > 0) return number;
  throw new RangeError(`--${option} must be a positive integer`);
}

function selectForms(): Form[] {
  const names = positionals.map((name) => name.toLowerCase());
  const isNamed = (form: Form, name: string): boolean =>
    groupOf(form) === name || commandNames(form).includes(name);
  for (const name of names) {
    if (FORMS.some((form) => isNamed(form, name))) continue;
    throw new RangeError(`no form has the command or group ${name}`);
  }
  const selected = FORMS.filter((form) =>
    (names.length === 0 || names.some((name) => isNamed(form, name))) &&
    formName(form).toLowerCase().includes(values.match.toLowerCase())
  );
  if (selected.length === 0) throw new RangeError("no form matches");
  return selected;
}

/** Puts the name of the server in front of an error. */
function naming<T>({ server }: FormLoad, work: Promise<T>): Promise<T> {
  return work.catch((error: Error) => {
    throw new Error(`${server.label}: ${error.message.split("\r")[0]}`);
  });
}

/** The medians of a form's rounds. The first side is the one that is ranked. */
async function timeForm(sides: readonly Side[], form: Form): Promise<Timing> {
  using stack = new DisposableStack();
  const prepared = prepare(form);
  const runs: { side: Side; load: FormLoad; roundsNs: number[] }[] = [];
  for (const side of sides) {
    const isPeer = side !== sides[0];
    if (isPeer && !await hasCommands(side.server, commandNames(form))) continue;
    const load = stack.use(new FormLoad(side.server, prepared));
    await naming(load, load.setUp());
    if (side.program.isAikv) await naming(load, load.warmUp(WARM_UP_MS));
    else await naming(load, load.measure(NATIVE_WARM_UP_MS));
    runs.push({ side, load, roundsNs: [] });
  }
  for (let round = 0; round < ROUNDS; round++) {
    for (const { load, roundsNs } of inTurn(runs, round)) {
      roundsNs.push(await naming(load, load.measure(ROUND_MS)));
    }
  }
  return {
    name: formName(form),
    group: groupOf(form),
    ns: median(runs[0].roundsNs),
    peersNs: sides.slice(1).map((side) => {
      const run = runs.find((run) => run.side === side);
      return run === undefined ? null : median(run.roundsNs);
    }),
  };
}

function print(
  sides: readonly Side[],
  ranking: Ranking,
  failures: readonly string[],
): void {
  const servers = sides.map(({ program }) => program.title);
  const machine = machineFacts();
  if (values.json) {
    console.log(JSON.stringify({ machine, servers, ...ranking, failures }));
    return;
  }
  console.log(JSON.stringify(machine));
  console.log(markdownTable([
    ["ratio", ...servers.map((title) => `${title}, µs`), "group", "form"],
    ...ranking.forms.map(timingCells),
  ]));
  const mean = ranking.geometricMean?.toFixed(2) ?? "-";
  console.log(
    `\nGeometric mean ${mean}; ${ranking.behind} of ${ranking.compared} forms below 1.0.`,
  );
  for (const failure of failures) console.log(`Failed: ${failure}`);
}

const selected = selectForms();
await using stack = new AsyncDisposableStack();
const sides: Side[] = [];
for (const path of [values.server, values.reference, values.valkey]) {
  const program = findProgram(path);
  if (program === undefined) throw new Error(`${path} was not found`);
  const server = stack.use(await BenchServer.start(program.title, path));
  sides.push({ program, server });
}
const timings: Timing[] = [];
const failures: string[] = [];
for (const form of selected) {
  try {
    const timing = await timeForm(sides, form);
    timings.push(timing);
    console.error(markdownRow(timingCells(withRatio(timing))));
  } catch (error) {
    failures.push(`${formName(form)}: ${(error as Error).message}`);
    console.error(`Failed: ${failures.at(-1)}`);
  }
}
print(sides, rank(timings), failures);
if (failures.length > 0) Deno.exitCode = 1;
