/** The documentation stays short, and every page is easy to find. */

import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { ROOT } from "../_sources.ts";
import { readText } from "./_manual.ts";

const WORDS_MAX = 100_000;
const NOT_SOURCES = /^(\.(?!github$|ci$).*|node_modules|dist)$/;

function pagesBelow(folder) {
  return readdirSync(join(ROOT, folder), { withFileTypes: true })
    .filter(({ name }) => !NOT_SOURCES.test(name))
    .flatMap((entry) => {
      const path = join(folder, entry.name);
      if (entry.isDirectory()) return pagesBelow(path);
      return path.endsWith(".md") ? [path] : [];
    });
}

/**
 * A word is any text between spaces that has a letter or a digit, so the bars of tables
 * and the marks of lists are none. Headings, tables and inline code count. Generated
 * blocks, the tables of metrics and fenced code do not.
 */
function wordsOf(page) {
  let text = readText(page)
    .replace(/<!-- (bench:begin|\w+: generated)[^]*?<!-- \w+: ?end -->/g, "")
    .replace(/^ *```[^]*?^ *```$/gm, "");
  if (page === "docs/reference/metrics.md") text = text.replace(/^\|.*/gm, "");
  return text.split(/\s+/).filter((word) => /[\p{L}\p{N}]/u.test(word)).length;
}

function linksOf(page) {
  return [...readText(page).matchAll(/\]\(([\w./-]+\.md)[#)]/g)]
    .map(([, file]) => join(dirname(page), file));
}

Deno.test("all Markdown files together have fewer than 100,000 words of prose", () => {
  const words = pagesBelow(".").reduce((sum, page) => sum + wordsOf(page), 0);
  assert(words < WORDS_MAX, `they have ${words}`);
});

Deno.test("every page is within two links of the README", () => {
  const near = ["README.md", ...linksOf("README.md")];
  const reached = new Set([...near, ...near.flatMap(linksOf)]);
  assert.deepEqual(pagesBelow(".").filter((page) => !reached.has(page)), []);
});
