/** `deno task compile`, with Deno itself as the base binary: the result does not run. */
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { repositoryRoot } from "../../_support/mod.ts";
import { temporaryDirectory } from "../../_support/temporary.ts";

const read = (path: string) => readFileSync(`${repositoryRoot}${path}`);

/** The files that `src/` loads by path rather than by import; a computed name means its whole folder. */
function loadedFiles(): string[] {
  const pattern =
    /(?:readProgramFile|compileModule|new URL)\(\s*["`](?:\.\.\/)*((?:src|wasm|console)\/[^"`$]*)/g;
  const paths = readdirSync(`${repositoryRoot}src`, { recursive: true })
    .filter((name) => `${name}`.endsWith(".ts"))
    .flatMap((name) => [...`${read(`src/${name}`)}`.matchAll(pattern)])
    .map(([, path]) => path);
  const workers = readdirSync(`${repositoryRoot}src/bin`)
    .filter((name) => name.endsWith("_worker.ts"))
    .map((name) => `src/bin/${name}`);
  return [...new Set([...paths, ...workers])].flatMap((path) =>
    path.endsWith("/")
      ? readdirSync(`${repositoryRoot}${path}`).map((name) => path + name)
      : path
  );
}

Deno.test("the executable embeds every worker and asset that the source loads", async () => {
  const files = loadedFiles();
  for (
    const known of [
      "io_worker.ts",
      "aikv_lsm.wasm",
      "aikv_search.wasm",
      "dist/main.js",
    ]
  ) {
    assert(files.some((path) => path.endsWith(known)), known);
  }
  const output = `${await temporaryDirectory()}/aikv-server`;
  const { success, stderr } = await new Deno.Command(Deno.execPath(), {
    args: ["task", "compile"],
    cwd: repositoryRoot,
    env: {
      DENORT_BIN: Deno.execPath(),
      AIKV_COMPILE_OPTIONS: `--no-check --output ${output}`,
    },
  }).output();
  assert(success, new TextDecoder().decode(stderr));
  const executable = readFileSync(output);
  assert.deepEqual(
    files.filter((path) => !executable.includes(read(path))),
    [],
  );
  // src/main.ts imports the server dynamically.
  assert(executable.includes("Ready to accept connections"));
  // Scripts load fengari's modules by computed names.
  assert(executable.includes(read("node_modules/fengari/src/lapi.js")));
});
