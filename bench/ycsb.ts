/**
 * `deno task ycsb`: measures YCSB's workloads and the project's targets, and writes
 * `docs/reference/ycsb.md`. The report is written after each part, so a run that is
 * interrupted keeps the parts that it has finished.
 *
 * @module
 */

import { secondsSince } from "./_capacity.ts";
import { machineFacts } from "./_process.ts";
import { readResults, writeReport } from "./ycsb/files.ts";
import { type Options, parseOptions, USAGE } from "./ycsb/options.ts";
import { preparePart } from "./ycsb/parts.ts";
import { failuresOf } from "./ycsb/results.ts";

function describeMachine(): string {
  const { cores, cpu, memoryGib, kernel, deno } = machineFacts();
  return `${cores} cores of ${cpu} with ${memoryGib} GiB of memory, ` +
    `Linux ${kernel} and Deno ${deno}`;
}

function fail(message: string): void {
  console.error(`ycsb: ${message}`);
  Deno.exitCode = 1;
}

async function run(options: Options): Promise<void> {
  const { parts, directory, command } = options;
  const measures = parts.map((part) => preparePart(part, options));
  let results = await readResults(directory);
  // This also finds a directory that cannot be written before anything is measured.
  await writeReport(directory, results);
  for (const [index, part] of parts.entries()) {
    console.log(`Measuring ${part}, ${secondsSince(0)} s after the start`);
    const measured = await measures[index]().catch((error: Error) =>
      fail(`${part} failed, and keeps its saved results: ${error.message}`)
    );
    if (measured === undefined) continue;
    if (
      "rows" in measured && Object.values(measured.rows).flat().some(failuresOf)
    ) {
      fail(`operations of ${part} failed; the report counts them`);
    }
    results = {
      ...results,
      [part]: { command, machine: describeMachine(), ...measured },
    };
    await writeReport(directory, results);
  }
  console.log(`Wrote ycsb.md in ${directory} after ${secondsSince(0)} s`);
}

try {
  const options = parseOptions(Deno.args);
  if (options.wantsHelp) console.log(USAGE);
  else await run(options);
} catch (error) {
  fail((error as Error).message);
}
Deno.exit();
