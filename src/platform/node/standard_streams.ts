/** Standard streams, written until the kernel has the bytes: a log line must not be lost. */

import { readFileSync, writeSync } from "node:fs";
import { writeBlocking } from "../_standard_files.ts";

const INPUT = 0;
const OUTPUT = 1;
const ERROR = 2;

/** Errors (a closed pipe) are thrown. */
export function writeStandardOutput(bytes: Uint8Array): void {
  writeBlocking((rest) => writeSync(OUTPUT, rest), bytes);
}

/** The same. */
export function writeStandardError(bytes: Uint8Array): void {
  writeBlocking((rest) => writeSync(ERROR, rest), bytes);
}

/** Everything standard input holds, until its end. */
export function readStandardInput(): Uint8Array {
  return readFileSync(INPUT);
}
