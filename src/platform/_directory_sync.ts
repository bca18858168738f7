/** Where the entries of a directory cannot be forced to the disk. */

import process from "node:process";
import { FileError } from "../base/file_error.ts";

/** Errors of file systems that have no fsync for directories, such as CIFS and some of FUSE. */
const UNSUPPORTED = ["EINVAL", "EBADF", "EISDIR", "ENOTSUP", "ENOSYS"];

/** Throws the error of a directory's fsync again, unless it only says that there is none. */
export function ignoreUnsupportedSync(error: unknown): void {
  const code = error instanceof FileError ? error.code : "";
  // Windows flushes only what is open for writing, which a directory cannot be.
  const isWindows = process.platform === "win32" && code === "EPERM";
  if (!isWindows && !UNSUPPORTED.includes(code)) throw error;
}
