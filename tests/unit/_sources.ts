/** The repository's source files with their imports, for the tidy tests. */

import { strict as assert } from "node:assert";
import { dirname, join, normalize } from "node:path";
import { fileURLToPath } from "node:url";
import {
  importSpecifiers,
  type StrippedSource,
  stripSource,
} from "./_source_text.ts";

export const ROOT = fileURLToPath(new URL("../../", import.meta.url));

export interface SourceFile {
  /** From the repository's root, with forward slashes. */
  readonly path: string;
  readonly text: string;
  readonly stripped: StrippedSource;
  /** Paths of the repository's files that it imports, types included. */
  readonly imports: readonly string[];
  /** Those of which it imports more than types. */
  readonly valueImports: readonly string[];
}

export function listFiles(folder: string): string[] {
  const paths: string[] = [];
  try {
    for (const entry of Deno.readDirSync(join(ROOT, folder))) {
      const path = folder === "" ? entry.name : `${folder}/${entry.name}`;
      // In a work tree of its own, .git is a file.
      if (entry.isFile && !isForeign(path)) paths.push(path);
      else if (entry.isDirectory && !isForeign(path)) {
        paths.push(...listFiles(path));
      }
    }
  } catch (error) {
    if (!(error instanceof Deno.errors.NotFound)) throw error;
  }
  return paths.sort();
}

function isForeign(path: string): boolean {
  return [".git", ".work", "node_modules", "wasm", "dist", "console/dist"]
    .includes(path);
}

function readSources(): ReadonlyMap<string, SourceFile> {
  const paths = ["src", "asm", "tests", "bench", "bundle", "console", "npm"]
    .flatMap(
      listFiles,
    )
    .filter((path) => /\.tsx?$/.test(path));
  const known = new Set(paths);
  return new Map(paths.map((path) => {
    const text = Deno.readTextFileSync(join(ROOT, path));
    const stripped = stripSource(text);
    const relative = importSpecifiers(stripped)
      .filter(({ specifier }) => specifier.startsWith("."))
      .map(({ specifier, isTypeOnly }) => ({
        target: resolveImport(path, specifier, known),
        isTypeOnly,
      }));
    const imports = relative.map(({ target }) => target);
    const valueImports = relative.filter(({ isTypeOnly }) => !isTypeOnly)
      .map(({ target }) => target);
    return [path, { path, text, stripped, imports, valueImports }];
  }));
}

/** AssemblyScript leaves out the extension, and `index` with it. */
function resolveImport(
  from: string,
  specifier: string,
  known: ReadonlySet<string>,
): string {
  const path = normalize(join(dirname(from), specifier)).replaceAll("\\", "/");
  const candidates = [path, `${path}.ts`, `${path}/index.ts`];
  return candidates.find((candidate) => known.has(candidate)) ?? path;
}

export const sources = readSources();
export const srcFiles = [...sources.values()].filter(({ path }) =>
  path.startsWith("src/")
);

export function assertNone(problems: readonly string[], rule: string): void {
  assert.deepEqual(problems, [], `${rule}:\n  ${problems.join("\n  ")}\n`);
}

export function isGenerated(path: string): boolean {
  return path.startsWith("wasm/");
}
