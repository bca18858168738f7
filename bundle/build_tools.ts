/**
 * Bundles the tools into `dist/tools`, from where they start twice as fast as from their
 * sources. Does nothing when no input is newer than that folder.
 */

import { existsSync, rmSync } from "node:fs";
import { changedMs } from "./file_times.ts";
import { INPUTS } from "./output.ts";

const FOLDER = "dist/tools";
const NEW_FOLDER = `${FOLDER}.new`;

function isFresh(): boolean {
  return existsSync(FOLDER) &&
    Number(Deno.statSync(FOLDER).mtime) > Math.max(...INPUTS.map(changedMs));
}

// Only the launcher, which is a shell script, runs them.
if (Deno.build.os !== "windows" && !isFresh()) {
  using lock = Deno.createSync(`${FOLDER}.lock`);
  lock.lockSync(true);
  if (!isFresh()) {
    console.error("Bundling the tools");
    const started = new Date();
    const { writeToolModules } = await import("./compile.ts");
    await writeToolModules(NEW_FOLDER);
    // A source that has changed during the build is newer than the folder.
    Deno.utimeSync(NEW_FOLDER, started, started);
    rmSync(FOLDER, { recursive: true, force: true });
    Deno.renameSync(NEW_FOLDER, FOLDER);
  }
}
