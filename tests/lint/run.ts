/**
 * The second half of `deno task lint`: `deno lint` for the files in `asm/`, and
 * ShellCheck for shell scripts, below the current folder.
 */

import { hasProgram } from "../_support/redis_tools.ts";
import { lintedFiles } from "./files.ts";

function succeeds(program: string, args: readonly string[]): boolean {
  return new Deno.Command(program, {
    args: [...args],
    stdout: "inherit",
    stderr: "inherit",
  }).outputSync().success;
}

function lintAssemblyScript(paths: readonly string[]): boolean {
  if (paths.length === 0) return true;
  // deno.json excludes asm/.
  const lint = ["lint", "--no-config"];
  const { stdout } = new Deno.Command(Deno.execPath(), {
    args: [...lint, "--json", ...paths],
  }).outputSync();
  const errors: { file_path: string }[] =
    JSON.parse(new TextDecoder().decode(stdout)).errors;
  const parsed = paths.filter((path) => {
    const isParsed = !errors.some((error) =>
      error.file_path.endsWith(`/${path}`)
    );
    if (!isParsed) console.log(`${path} is skipped: deno lint cannot parse it`);
    return isParsed;
  });
  return parsed.length === 0 || succeeds(Deno.execPath(), [...lint, ...parsed]);
}

function lintShell(paths: readonly string[]): boolean {
  if (paths.length === 0) return true;
  if (hasProgram("shellcheck")) {
    console.log(`shellcheck ${paths.join(" ")}`);
    return succeeds("shellcheck", ["--external-sources", ...paths]);
  }
  console.log("Shell scripts are not checked: shellcheck is not installed");
  return Deno.env.get("CI") !== "true";
}

const { assemblyScript, shell } = lintedFiles(Deno.cwd());
const results = [lintAssemblyScript(assemblyScript), lintShell(shell)];
Deno.exit(results.includes(false) ? 1 : 0);
