/** The pages of the manual. */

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
