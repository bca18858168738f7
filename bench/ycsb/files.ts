/** The files of a report: `ycsb.md`, and the saved results and charts in `ycsb` beside it. */

import { join } from "node:path";
import { formatFiles } from "../runner/publish.ts";
import { chartOf } from "./chart.ts";
import { pageOf, ROW_NAMES } from "./page.ts";
import { COMPARISONS, type Results } from "./results.ts";

const RESULTS_FILE = "ycsb/results.json";
const SAVED_DIGITS = 6;

/** The saved results; none if there is no such file. */
export async function readResults(directory: string): Promise<Results> {
  const path = join(directory, RESULTS_FILE);
  try {
    return JSON.parse(await Deno.readTextFile(path));
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return {};
    throw new Error(`cannot read ${path}: ${(error as Error).message}`);
  }
}

async function readConformance<Content>(name: string): Promise<Content> {
  const url = new URL(`../../tests/conformance/${name}`, import.meta.url);
  return JSON.parse(await Deno.readTextFile(url));
}

/** Saves the results, and writes the page and the charts from them. */
export async function writeReport(
  directory: string,
  results: Results,
): Promise<void> {
  const json = JSON.stringify(
    results,
    (_, value) =>
      typeof value === "number" && !Number.isInteger(value)
        ? Number(value.toPrecision(SAVED_DIGITS))
        : value,
    2,
  );
  const paths: string[] = [];
  const write = async (name: string, text: string): Promise<void> => {
    paths.push(join(directory, name));
    await Deno.writeTextFile(join(directory, name), text);
  };
  await Deno.mkdir(join(directory, "ycsb"), { recursive: true });
  await write(RESULTS_FILE, json);
  // Rendering what was saved makes `--report` reproduce the page exactly.
  const saved: Results = JSON.parse(json);
  await write(
    "ycsb.md",
    pageOf(saved, {
      baseline: await readConformance("baseline.json"),
      waiting: await readConformance("waiting.json"),
    }),
  );
  for (const name of COMPARISONS) {
    if (saved[name]) {
      await write(`ycsb/${name}.svg`, chartOf(saved[name], ROW_NAMES));
    }
  }
  await formatFiles(paths);
}
