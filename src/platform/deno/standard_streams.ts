/** The standard streams on Deno. */

import { concatenated } from "../../base/byte_string.ts";
import { writeBlocking } from "../_standard_files.ts";

/** Writes to standard output; errors (a closed pipe) are thrown. */
export function writeStandardOutput(bytes: Uint8Array): void {
  writeBlocking((rest) => Deno.stdout.writeSync(rest), bytes);
}

/** Writes to standard error; errors (a closed pipe) are thrown. */
export function writeStandardError(bytes: Uint8Array): void {
  writeBlocking((rest) => Deno.stderr.writeSync(rest), bytes);
}

/** Everything standard input holds, until its end. */
export function readStandardInput(): Uint8Array {
  const pieces: Uint8Array[] = [];

  const buffer = new Uint8Array(65536);
  for (;;) {
    const count = Deno.stdin.readSync(buffer);
    if (count === null) return concatenated(pieces);
    pieces.push(buffer.slice(0, count));
  }
}
