/** The text of `packed.cjs`: see npm/program.ts. */

import { Buffer } from "node:buffer";
import { brotliCompressSync, constants } from "node:zlib";

/** The highest quality takes ten times as long, for a tenth less. */
const QUALITY = 7;

export function packedModule(folder: string, paths: readonly string[]): string {
  const files = paths.map((path) => Deno.readFileSync(`${folder}/${path}`));
  const data = brotliCompressSync(Buffer.concat(files), {
    params: { [constants.BROTLI_PARAM_QUALITY]: QUALITY },
  }).toString("base64");
  const sizes = Object.fromEntries(
    paths.map((path, i) => [path, files[i].length]),
  );
  return `module.exports = ${JSON.stringify({ sizes, data })};\n`;
}
