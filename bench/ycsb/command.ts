/**
 * `deno task ycsb`: passes its parts to the benchmark runner. The report is written after
 * each part, so a run that is interrupted keeps the parts that it has finished.
 */

import { UNSUPPORTED } from "../load/libc.ts";
import { YCSB_PAGE } from "../pages/ycsb.ts";
import { measure } from "../runner/measure.ts";
import { writePage } from "../runner/publish.ts";
import type { Row } from "../runner/results.ts";
import { parseOptions, USAGE } from "./options.ts";
import { planOf } from "./parts.ts";

/** Runs a command line. `fail` reports a part that failed, and the others still run. */
export async function runYcsb(
  args: readonly string[],
  fail: (message: string) => void,
): Promise<void> {
  const options = parseOptions(args);
  if (options.wantsHelp) return console.log(USAGE);
  const { parts, directory } = options;
  if (parts.length > 0 && UNSUPPORTED !== undefined) {
    throw new Error(UNSUPPORTED);
  }
  const plans = parts.map((part) => planOf(part, options));
  // This also finds a directory that cannot be written before anything is measured.
  await writePage(directory, YCSB_PAGE, []);
  for (const plan of plans) {
    const rows: Row[] = [];
    await measure(plan, (row) => void rows.push(row), (message) => {
      rows.length = 0;
      fail(`${message}; the part keeps its saved results`);
    });
    await writePage(directory, YCSB_PAGE, rows);
  }
  console.log(`Wrote ycsb.md in ${directory}`);
}
