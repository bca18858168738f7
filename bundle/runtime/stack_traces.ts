/** Stack traces with the files and lines of the sources instead of those of the bundle. */

import type { Archive } from "./archive.ts";
import { SCRIPT_PREFIX } from "./loader.ts";

/**
 * The size of a row in a chunk's section `NAME.lines`. It has five u32 that count from
 * 0: line and column in the chunk, then file, line and column in the sources. Rows are
 * sorted, and the files are the lines of the section `NAME.files`.
 */
const ROW_BYTES = 20;

const POSITION = new RegExp(`${SCRIPT_PREFIX}(\\w+):(\\d+):(\\d+)`, "g");

/** The place in the sources, with the column at which the code of that line begins. */
function sourcePosition(
  archive: Archive,
  chunk: string,
  line: number,
  column: number,
): string {
  const table = `${chunk}.lines`;
  const rowAt = (index: number): Uint32Array =>
    new Uint32Array(archive.bytes(table, index * ROW_BYTES, ROW_BYTES).buffer);
  let [low, high] = [0, archive.sizeBytes(table) / ROW_BYTES];
  while (high - low > 1) {
    const middle = (low + high) >>> 1;
    const [rowLine, rowColumn] = rowAt(middle);
    if ((rowLine - line || rowColumn - column) > 0) high = middle;
    else low = middle;
  }
  const [, , file, sourceLine, sourceColumn] = rowAt(low);
  const path = archive.text(`${chunk}.files`).split("\n")[file];
  return `${path}:${sourceLine + 1}:${sourceColumn + 1}`;
}

/** Translates every stack trace of this thread, when its `stack` is first read. */
export function mapStackTraces(archive: Archive): void {
  Error.prepareStackTrace = (error, frames): string =>
    [
      Error.prototype.toString.call(error),
      ...frames.map((frame) =>
        `    at ${frame}`.replace(
          POSITION,
          (_, chunk, line, column) =>
            sourcePosition(archive, chunk, line - 1, column - 1),
        )
      ),
    ].join("\n");
}
