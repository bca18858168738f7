/**
 * `deno task ycsb`: measures YCSB's workloads and the project's targets, and writes
 * `docs/reference/ycsb.md`. The report is written after each part, so a run that is
 * interrupted keeps the parts that it has finished.
 */

import { UNSUPPORTED } from "../load/libc.ts";
import { describeMachine } from "../servers/programs.ts";
import { readResults, writeReport } from "./files.ts";
import { parseOptions, USAGE } from "./options.ts";
import { preparePart } from "./parts.ts";
import { failuresOf } from "./results.ts";

function elapsed(): string {
  return `${Math.round(performance.now() / 1000)} s`;
}

/** Runs a command line. `fail` reports a part that failed, and the others still run. */
export async function runYcsb(
  args: readonly string[],
  fail: (message: string) => void,
): Promise<void> {
  const options = parseOptions(args);
  if (options.wantsHelp) return console.log(USAGE);
  const { parts, directory, command } = options;
  if (parts.length > 0 && UNSUPPORTED !== undefined) {
    throw new Error(UNSUPPORTED);
  }
  const measures = parts.map((part) => preparePart(part, options));
  let results = await readResults(directory);
  // This also finds a directory that cannot be written before anything is measured.
  await writeReport(directory, results);
  for (const [index, part] of parts.entries()) {
    console.log(`Measuring ${part}, ${elapsed()} after the start`);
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
  console.log(`Wrote ycsb.md in ${directory} after ${elapsed()}`);
}
