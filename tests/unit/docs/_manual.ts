/** The pages of the manual, and their code blocks. */

import { readdirSync, readFileSync } from "node:fs";

const ROOT = new URL("../../../", import.meta.url);

/** A file of the repository. */
export function readText(path) {
  return readFileSync(new URL(path, ROOT), "utf8");
}

/** The paths of the pages for users; `docs/internals` is for contributors. */
export function pagesOfManual() {
  const names = readdirSync(new URL("docs", ROOT), { recursive: true })
    .filter((name) => name.endsWith(".md") && !name.startsWith("internals"));
  return [
    "README.md",
    "npm/README.md",
    ...names.sort().map((n) => `docs/${n}`),
  ];
}

/** The code blocks of a page, as `{ language, text }`, without a list's indentation. */
export function blocksOf(page) {
  return [...readText(page).matchAll(/^( *)```(.*)\n([^]*?)^ *```$/gm)].map(
    ([, indent, language, text]) => ({
      language,
      text: text.replace(new RegExp(`^${indent}`, "gm"), ""),
    }),
  );
}
