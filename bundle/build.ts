/** Bundles the server into `dist/server` (decision 0045), unless no input is newer than the output. */

import { existsSync } from "node:fs";
import { changedMs } from "./file_times.ts";
import { BUNDLE, FOLDER, INPUTS, NEW_BUNDLE, PROGRAM } from "./output.ts";
import { writeArchive } from "./runtime/archive.ts";

function isFresh(): boolean {
  return existsSync(BUNDLE) &&
    changedMs(BUNDLE) > Math.max(...INPUTS.map(changedMs));
}

async function build(): Promise<void> {
  console.error("Bundling the server");
  const started = new Date();
  const { compileChunks, compileProgram } = await import("./compile.ts");
  writeArchive(NEW_BUNDLE, new Map(await compileChunks()));
  Deno.writeTextFileSync("dist/server/main.mjs.new", await compileProgram());
  Deno.renameSync("dist/server/main.mjs.new", PROGRAM);
  // A source that has changed during the build is newer than the bundle.
  Deno.utimeSync(NEW_BUNDLE, started, started);
  // Running servers keep the file that they have opened.
  Deno.renameSync(NEW_BUNDLE, BUNDLE);
}

// See bench/micro/_load.ts.
Deno.mkdirSync("dist", { recursive: true });
Deno.writeTextFileSync(
  "dist/benchmarks.ts",
  `export const json = () => import("../bench/micro/json.ts");
export const kernels = () => import("../bench/micro/kernels.ts");
export const scripts = () => import("../bench/micro/scripts.ts");
`,
);

// Only the launcher, which is a shell script, runs the bundle.
if (Deno.build.os !== "windows" && !isFresh()) {
  Deno.mkdirSync(FOLDER, { recursive: true });
  // A second build waits here, and then finds nothing to do.
  using lock = Deno.createSync("dist/server.lock");
  lock.lockSync(true);
  if (!isFresh()) await build();
}
