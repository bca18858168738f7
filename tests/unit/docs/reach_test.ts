/** Every page of the documentation is easy to find. */

import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { ROOT } from "../_sources.ts";
import { readText } from "./_manual.ts";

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

function linksOf(page) {
  return [...readText(page).matchAll(/\]\(([\w./-]+\.md)[#)]/g)]
    .map(([, file]) => join(dirname(page), file));
}

Deno.test("every page is within two links of the README", () => {
  const near = ["README.md", ...linksOf("README.md")];
  const reached = new Set([...near, ...near.flatMap(linksOf)]);
  assert.deepEqual(pagesBelow(".").filter((page) => !reached.has(page)), []);
});
