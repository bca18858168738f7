/**
 * A repair mark is a file beside an append-only file or in an LSM store. It says that the
 * data may lack writes which their replication position includes. Only its presence counts;
 * its text is for the operator.
 */

import type { Files } from "../base/interfaces.ts";
import { replaceFile } from "../base/replace_file.ts";

/** The mark of the log whose files' paths begin with `prefix`. */
export function logMarkPath(prefix: string): string {
  return `${prefix}.repair-mark`;
}

/** The mark of the LSM store in a directory. */
export function storeMarkPath(directory: string): string {
  return `${directory}/store.repair-mark`;
}

/** Returns when the mark would survive a power cut. Throws `FileError`. */
export function writeRepairMark(
  files: Files,
  path: string,
  reason: string,
): void {
  replaceFile(files, path, new TextEncoder().encode(`${reason}\n`));
}
