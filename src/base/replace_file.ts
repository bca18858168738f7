/** Atomic, durable replacement of a file: write a temporary one, sync it, and rename it. */

import type { Files, OpenFile, OpenOptions } from "./interfaces.ts";
import { directoryOf } from "./path.ts";

/** The temporary file: by default the path with `.new`, truncated if it exists. */
export interface Temporary extends Partial<OpenOptions> {
  readonly path?: string;
}

/** The bytes of a file, or a function that writes them. */
type Content = Uint8Array | ((file: OpenFile) => void);

/** Returns when the new content would survive a power cut. Throws `FileError`. */
export function replaceFile(
  files: Files,
  path: string,
  content: Content,
  temporary?: Temporary,
): void {
  replaceAndKeepOpen(files, path, content, temporary).close();
}

/** `replaceFile` for a file that must stay open, such as one that holds a lock. */
export function replaceAndKeepOpen(
  files: Files,
  path: string,
  content: Content,
  { path: temporary = `${path}.new`, ...options }: Temporary = {},
): OpenFile {
  const file = files.open(temporary, { mode: "truncate", ...options });
  try {
    if (typeof content === "function") content(file);
    else file.write(content);
    file.sync();
    files.rename(temporary, path);
    files.syncDirectory(directoryOf(path));
    return file;
  } catch (error) {
    try {
      file.close();
      files.remove(temporary);
    } catch {
      // The first failure is the one to report.
    }
    throw error;
  }
}
