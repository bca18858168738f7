/** Saves results beside a page of the documentation, and renders its blocks from them. */

import { existsSync } from "node:fs";
import { join, relative } from "node:path";
import { headlineOf } from "../pages/headline.ts";
import { isLoss, missingWorkloads, type Page, rowsOf } from "../pages/page.ts";
import { PERFORMANCE_PAGE } from "../pages/performance.ts";
import { shortfalls } from "./plan.ts";
import { merge, readRows, type Row, saveRows } from "./results.ts";
import type { Suite } from "./suite.ts";
import { tablesOf } from "./tables.ts";

const PAGES = "docs/reference";
const END_MARKER = "<!-- bench:end -->";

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

/** The new contents of a page and its charts, by their paths from the page's folder. */
function render(
  page: Page,
  document: string,
  rows: readonly Row[],
): Record<string, string> {
  const files: Record<string, string> = {};
  const machine = Object.values(page.blocks).flatMap((block) =>
    rowsOf(block, rows)
  ).at(0)?.machine;
  for (const [name, block] of Object.entries(page.blocks)) {
    const { chart, figures, text = tablesOf } = block;
    const chosen = new Set(rowsOf(block, rows));
    const shown = rows.filter((row) =>
      chosen.has(row) ||
      (page.showsLosses && row.suite === block.suite && isLoss(row))
    );
    const parts = shown.length === 0 ? [] : [text(shown, machine, figures)];
    const svg = shown.length > 0 &&
      chart?.draw(rowsOf({ ...block, labels: undefined }, rows));
    if (chart && svg) {
      const path = `${page.name}/${chart.file}.svg`;
      files[path] = svg;
      parts.unshift(`![${chart.text}](${path})`);
    }
    const missing = missingWorkloads(block, rows).map((each) => `\`${each}\``);
    if (missing.length > 0) parts.push(`Not measured: ${missing.join(", ")}.`);
    document = withBlock(document, name, parts.join("\n\n"));
  }
  const note = machine === undefined
    ? ""
    : `Unless a caption names another, the machine has ${machine}.`;
  return {
    ...files,
    [`${page.name}.md`]: withBlock(document, "machine", note),
  };
}

/**
 * Merges rows into the results of a page in `directory`, renders those, and returns the
 * paths written. A directory without the page gets a copy of this checkout's.
 */
export async function writePage(
  directory: string,
  page: Page,
  newRows: readonly Row[],
): Promise<string[]> {
  const results = join(directory, page.name, "results.json");
  await saveRows(results, newRows);
  const own = join(directory, `${page.name}.md`);
  const original = new URL(`../../${PAGES}/${page.name}.md`, import.meta.url);
  const document = await Deno.readTextFile(existsSync(own) ? own : original);
  // Rendering what was saved makes `--report` reproduce the documents exactly.
  const files = render(page, document, (await readRows(results))!);
  const paths = [results];
  for (const [name, text] of Object.entries(files)) {
    paths.push(join(directory, name));
    await Deno.writeTextFile(join(directory, name), text);
  }
  await formatFiles(paths);
  return paths;
}

/** The published results of the checkout at `root`. */
export async function publishedRows(root: string): Promise<Row[]> {
  return await readRows(
    join(root, PAGES, PERFORMANCE_PAGE.name, "results.json"),
  ) ?? [];
}

/** Merges rows into those results, and renders the performance page and the README. */
export async function publish(
  root: string,
  suites: readonly Suite[],
  newRows: readonly Row[],
): Promise<string[]> {
  const all = merge(await publishedRows(root), newRows);
  if (all.length === 0) throw new Error("there are no results to publish");
  checkPublishable(suites, all);
  const paths = await writePage(join(root, PAGES), PERFORMANCE_PAGE, newRows);
  const readme = join(root, "README.md");
  const headline = headlineOf(await publishedRows(root));
  await Deno.writeTextFile(
    readme,
    withBlock(await Deno.readTextFile(readme), "headline", headline),
  );
  await formatFiles([readme]);
  return [...paths, readme].map((path) => relative(root, path));
}

/** Runs `deno fmt` on generated files. */
async function formatFiles(paths: readonly string[]): Promise<void> {
  const { success, stderr } = await new Deno.Command(Deno.execPath(), {
    args: ["fmt", "--quiet", "--no-config", ...paths],
  }).output();
  if (!success) throw new Error(new TextDecoder().decode(stderr));
}
