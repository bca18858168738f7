/** Replaces a small file atomically and durably. */

import type { Files } from "../../base/interfaces.ts";
import { directoryOf } from "../../base/path.ts";

/** Returns when the new text would survive a power cut. Throws `FileError`. */
export function replaceFile(
  files: Files,
  path: string,
  text: string,
  temporary = `${path}.new`,
): void {
  const file = files.open(temporary, { mode: "truncate" });
  try {
    file.write(new TextEncoder().encode(text));
    file.sync();
  } finally {
    file.close();
  }
  files.rename(temporary, path);
  files.syncDirectory(directoryOf(path));
}
