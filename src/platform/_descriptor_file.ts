/** File operations that both runtimes do through `node:fs`, and their errors. */

import fs from "node:fs";
import { FileError } from "../base/file_error.ts";
import type { FileStat, PositionedFile } from "../base/interfaces.ts";
import { driveCacheFlusher } from "./node/drive_cache.ts";

const flushDriveCache = driveCacheFlusher();

/** Runs a file operation, turning what it throws into `FileError`. */
export function attempt<T>(path: string, operation: () => T): T {
  try {
    return operation();
  } catch (error) {
    throw toFileError(path, error);
  }
}

/** `attempt` of what takes its time. */
export async function attemptLater<T>(
  path: string,
  operation: () => Promise<T>,
): Promise<T> {
  try {
    return await operation();
  } catch (error) {
    throw toFileError(path, error);
  }
}

function toFileError(path: string, error: unknown): FileError {
  if (error instanceof FileError) return error;
  const { code, message, name } = error as Partial<Error> & { code?: unknown };
  if (typeof code === "string" && code.startsWith("E")) {
    return new FileError(code, path);
  }
  // A refusal of Deno's sandbox is, for the user, a permission that is missing.
  if (name === "NotCapable") return new FileError("EACCES", path);
  return new FileError("EUNKNOWN", path, message ?? String(error));
}

export function toFileStat(info: fs.Stats): FileStat {
  return {
    isFile: info.isFile(),
    isDirectory: info.isDirectory(),
    sizeBytes: info.size,
    device: info.dev,
    inode: info.ino,
    modifiedMs: info.mtimeMs,
  };
}

/** A call with a callback as a promise. */
export function promised<T = void>(
  call: (done: (error: Error | null, result?: T) => void) => void,
): Promise<T> {
  return new Promise((resolve, reject) =>
    call((error, result) => error ? reject(error) : resolve(result!))
  );
}

/** A file by its descriptor. Only these reads take a position, so they need not wait for each other. */
export class DescriptorFile implements PositionedFile {
  protected readonly descriptor: number;
  protected readonly path: string;

  constructor(
    path: string,
    flags: string | number,
    mode?: number,
  ) {
    this.descriptor = attempt(path, () => fs.openSync(path, flags, mode));
    this.path = path;
  }

  readAt(bytes: Uint8Array, offset: number): number {
    return attempt(this.path, () => {
      let done = 0;
      for (let more = -1; done < bytes.length && more !== 0; done += more) {
        const left = bytes.length - done;
        more = fs.readSync(this.descriptor, bytes, done, left, offset + done);
      }
      return done;
    });
  }

  readAtInBackground(bytes: Uint8Array, offset: number): Promise<number> {
    return attemptLater(this.path, async () => {
      let done = 0;
      for (let more = -1; done < bytes.length && more !== 0; done += more) {
        const left = bytes.length - done;
        more = await promised<number>((tell) =>
          fs.read(this.descriptor, bytes, done, left, offset + done, tell)
        );
      }
      return done;
    });
  }

  sync(): void {
    attempt(this.path, () => {
      fs.fsyncSync(this.descriptor);
      flushDriveCache(this.descriptor);
    });
  }

  syncInBackground(sync: typeof fs.fsync = fs.fdatasync): Promise<void> {
    return attemptLater(this.path, async () => {
      await promised((tell) => sync(this.descriptor, tell));
      flushDriveCache(this.descriptor);
    });
  }

  stat(): FileStat {
    return attempt(this.path, () => toFileStat(fs.fstatSync(this.descriptor)));
  }

  close(): void {
    attempt(this.path, () => fs.closeSync(this.descriptor));
  }
}
