/** The text of `packed.cjs`: see npm/program.ts. */

import { Buffer } from "node:buffer";
import { brotliCompressSync, constants } from "node:zlib";

/** This takes seconds, and saves a twelfth of the faster qualities. */
const QUALITY = 10;
/** The window holds all of the files. */
const WINDOW_BITS = 24;

export function packedModule(folder: string, paths: readonly string[]): string {
  const files = paths.map((path) => Deno.readFileSync(`${folder}/${path}`));
  const data = brotliCompressSync(Buffer.concat(files), {
    params: {
      [constants.BROTLI_PARAM_QUALITY]: QUALITY,
      [constants.BROTLI_PARAM_LGWIN]: WINDOW_BITS,
    },
  }).toString("base64");
  const sizes = Object.fromEntries(
    paths.map((path, i) => [path, files[i].length]),
  );
  return `module.exports = ${JSON.stringify({ sizes, data })};\n`;
}
