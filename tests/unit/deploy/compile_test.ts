/**
 * `deno task compile`, with Deno itself as the base binary. The result does not run, so
 * the program that it holds is run by Deno, with the same options.
 */
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import config from "../../../deno.json" with { type: "json" };
import { repositoryRoot } from "../../_support/mod.ts";
import { temporaryDirectory } from "../../_support/temporary.ts";
import { checkPrograms } from "../../e2e/_installed.ts";

const read = (path: string) => readFileSync(`${repositoryRoot}${path}`);

/** The assets that `src/` loads by path; a computed name means its whole folder. */
function loadedFiles(): string[] {
  const pattern =
    /(?:readProgramFile|compileModule|new URL)\(\s*["`](?:\.\.\/)*((?:wasm|console)\/[^"`$]*)/g;
  const paths = readdirSync(`${repositoryRoot}src`, { recursive: true })
    .filter((name) => `${name}`.endsWith(".ts"))
    .flatMap((name) => [...`${read(`src/${name}`)}`.matchAll(pattern)])
    .map(([, path]) => path);
  return [...new Set(paths)].flatMap((path) =>
    path.endsWith("/")
      ? readdirSync(`${repositoryRoot}${path}`).map((name) => path + name)
      : path
  );
}

Deno.test("the executable embeds the bundle and every asset, and its program holds the tools", async () => {
  const files = [...loadedFiles(), "dist/server/aikv.bundle"];
  for (const known of ["aikv_lsm.wasm", "aikv_search.wasm", "dist/main.js"]) {
    assert(files.some((path) => path.endsWith(known)), known);
  }
  const bin = await temporaryDirectory();
  const { success, stderr } = await new Deno.Command(Deno.execPath(), {
    args: ["task", "compile"],
    cwd: repositoryRoot,
    env: {
      DENORT_BIN: Deno.execPath(),
      AIKV_COMPILE_OPTIONS: `--output ${bin}/compiled`,
    },
  }).output();
  assert(success, new TextDecoder().decode(stderr));
  const executable = readFileSync(`${bin}/compiled`);
  assert.deepEqual(
    files.filter((path) => !executable.includes(read(path))),
    [],
  );
  // The program imports these two dynamically.
  for (const text of ["aikv-bundle:", "Deleting: "]) {
    assert(executable.includes(text), text);
  }

  const options = config.tasks.compile.command.split("&&")[1].match(
    /--(allow|v8)-\S+/g,
  )
    .map((option) => `'${option.replaceAll("'", "")}'`).join(" ");
  const program = `${repositoryRoot}dist/server/executable.mjs`;
  const write = (name, command) =>
    Deno.writeTextFileSync(`${bin}/${name}`, `#!/bin/sh\n${command} "$@"\n`, {
      mode: 0o755,
    });
  write(
    "aikv-server",
    `AIKV_EXECUTABLE=$0 exec '${Deno.execPath()}' run -q --no-prompt --config '${repositoryRoot}deno.json' ${options} '${program}'`,
  );
  write("aikv", `exec ${bin}/aikv-server`);
  for (const name of ["backup", "check", "cluster", "follow"]) {
    write(`aikv-${name}`, `exec ${bin}/aikv-server ${name}`);
  }
  await checkPrograms(bin);
});
