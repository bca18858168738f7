/** The files that the bundle's build reads and writes. */

/** bin/aikv-server compares the same paths with the bundle. */
export const INPUTS: readonly string[] = [
  "src",
  "bundle",
  "wasm/constants.ts",
  "deno.json",
  "deno.lock",
];
export const FOLDER: URL = new URL("../dist/server/", import.meta.url);
/** The program that bin/aikv-server runs. */
export const PROGRAM: URL = new URL("main.mjs", FOLDER);
export const BUNDLE: URL = new URL("aikv.bundle", FOLDER);
/** The bundle until it is complete. */
export const NEW_BUNDLE: URL = new URL("aikv.bundle.new", FOLDER);
