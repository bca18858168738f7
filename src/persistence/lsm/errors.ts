import { FileError } from "../../base/file_error.ts";

/** Bad bytes on disk: which file, where, and what is wrong. The caller must handle it. */
export class LsmCorruption extends Error {
  /** The file's name within the store's directory. */
  readonly file: string;
  /** Bytes from its beginning. */
  readonly offset: number;
  readonly reason: string;

  constructor(file: string, offset: number, reason: string) {
    super(`${file} is corrupt at byte ${offset}: ${reason}`);
    this.name = "LsmCorruption";
    this.file = file;
    this.offset = offset;
    this.reason = reason;
  }
}

/** Whether an error means that a block cannot be read: bad bytes, or a disk that fails. */
export function isReadFailure(
  error: unknown,
): error is LsmCorruption | FileError {
  return error instanceof LsmCorruption || error instanceof FileError;
}

/** The store cannot be opened or used as asked, though no file is corrupt. */
export class LsmUnusable extends Error {
  constructor(message: string) {
    super(message);
    this.name = "LsmUnusable";
  }
}
