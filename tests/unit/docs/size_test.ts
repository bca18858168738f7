/** The documentation stays short, and every page is easy to find. */

import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { ROOT } from "../_sources.ts";
import { readText } from "./_manual.ts";

const WORDS_MAX = 100_000;
const NOT_SOURCES = /^(\.(?!github$|ci$).*|node_modules|dist)$/;
const GENERATED = /<!-- \w+: generated[^]*?<!-- \w+: end -->/;
const MARKUP = /^(\||:?-{3,}:?)?$/;
const TABLES_COUNTED_APART = {
  "docs/reference/commands.md": GENERATED,
  "docs/reference/options.md": GENERATED,
  "docs/reference/metrics.md": /^\|.*/gm,
};

function pagesBelow(folder) {
  return readdirSync(join(ROOT, folder), { withFileTypes: true })
    .filter(({ name }) => !NOT_SOURCES.test(name))
    .flatMap((entry) => {
      const path = join(folder, entry.name);
      if (entry.isDirectory()) return pagesBelow(path);
      return path.endsWith(".md") ? [path] : [];
    });
}

/** Counts as `wc -w` does, code and benchmark results included, but not the markup of tables. */
function wordsOf(page) {
  return readText(page).replace(TABLES_COUNTED_APART[page] ?? "", "")
    .split(/\s+/).filter((word) => !MARKUP.test(word)).length;
}

function linksOf(page) {
  return [...readText(page).matchAll(/\]\(([\w./-]+\.md)[#)]/g)]
    .map(([, file]) => join(dirname(page), file));
}

Deno.test("docs/ has fewer than 100,000 words", () => {
  const words = pagesBelow("docs").reduce(
    (sum, page) => sum + wordsOf(page),
    0,
  );
  assert(words < WORDS_MAX, `they have ${words}`);
});

Deno.test("every page is within two links of the README", () => {
  const near = ["README.md", ...linksOf("README.md")];
  const reached = new Set([...near, ...near.flatMap(linksOf)]);
  assert.deepEqual(pagesBelow(".").filter((page) => !reached.has(page)), []);
});
