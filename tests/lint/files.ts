/** The files that `deno lint` does not find by itself: AssemblyScript and shell scripts. */

import { join } from "node:path";

/** Folders that hold no files of the project's own. */
const FOREIGN = [".git", ".work", "node_modules", "dist", "wasm"];
const SHEBANG = /^#!.*\b(?:ba|da)?sh\b/;
const SHEBANG_BYTES_MAX = 80;

export interface LintedFiles {
  readonly assemblyScript: readonly string[];
  readonly shell: readonly string[];
}

function filesBelow(root: string, folder = "."): string[] {
  return [...Deno.readDirSync(join(root, folder))]
    .filter(({ name }) => !FOREIGN.includes(name))
    .flatMap(({ name, isDirectory, isFile }) => {
      const path = join(folder, name);
      return isDirectory ? filesBelow(root, path) : isFile ? [path] : [];
    });
}

function isShellScript(path: string): boolean {
  if (path.endsWith(".sh")) return true;
  using file = Deno.openSync(path);
  const start = new Uint8Array(SHEBANG_BYTES_MAX);
  file.readSync(start);
  return SHEBANG.test(new TextDecoder().decode(start));
}

/** All such files below `root` except those in `exempt.txt`, as paths from there. */
export function lintedFiles(root: string): LintedFiles {
  const exempt = Deno.readTextFileSync(new URL("exempt.txt", import.meta.url))
    .split("\n");
  const paths = filesBelow(root).filter((path) => !exempt.includes(path))
    .sort();
  return {
    assemblyScript: paths.filter((path) => /^asm\/.*\.ts$/.test(path)),
    shell: paths.filter((path) => isShellScript(join(root, path))),
  };
}
