/** The threads of the server, from the package's files or from their packed copies. */

import { join } from "node:path";
import process from "node:process";
import type { Worker } from "node:worker_threads";
import type { ThreadRole } from "./messages.ts";

/** The directory of the file that this is bundled into. */
declare const __dirname: string;

/** The package's files by their paths, where they are not on the disk (program.ts). */
export type Packed = Readonly<Record<string, Uint8Array>>;

/** A function that runs a packed CommonJS file. It is text, so that no bundler changes it. */
export const EVALUATE = `(function evaluate(files, name) {
  const module = { exports: {} };
  const load = (path) =>
    path.startsWith("./") ? evaluate(files, path.slice(2)) : process.getBuiltinModule(path);
  load("node:vm").compileFunction(
    new TextDecoder().decode(files[name]),
    ["module", "exports", "require"],
    { filename: "aikv/" + name },
  )(module, module.exports, load);
  return module.exports;
})`;

/** @param isEmbedded the preloads of this process (`--import`) are an application's own */
export function newThread(
  role: ThreadRole,
  packed: Packed | undefined,
  isEmbedded: boolean,
): Worker {
  const { Worker } = process.getBuiltinModule("node:worker_threads");
  const options = {
    workerData: { role, packed },
    ...isEmbedded && { execArgv: [] },
  };
  if (packed === undefined) {
    return new Worker(join(__dirname, "cli.cjs"), options);
  }
  const files =
    'process.getBuiltinModule("node:worker_threads").workerData.packed';
  const source = `${EVALUATE}(${files}, "server.cjs").run([])`;
  return new Worker(source, { ...options, eval: true });
}
