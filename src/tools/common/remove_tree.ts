/** Deleting a directory with its content. */

import type { Files } from "../../base/interfaces.ts";

/** Does nothing if it is not there. Throws `FileError`. */
export function removeTree(files: Files, path: string): void {
  if (files.stat(path) === null) return;
  for (const name of files.readDirectory(path)) {
    const child = `${path}/${name}`;
    if (files.stat(child)?.isDirectory) removeTree(files, child);
    else files.remove(child);
  }
  files.remove(path);
}
