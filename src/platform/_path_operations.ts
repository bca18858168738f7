/** The operations of `Files` on paths, through `node:fs` on every runtime. */

import fs from "node:fs";
import process from "node:process";
import { FileError } from "../base/file_error.ts";
import type { FileStat } from "../base/interfaces.ts";
import {
  attempt,
  attemptLater,
  DescriptorFile,
  promised,
  toFileStat,
} from "./_descriptor_file.ts";
import { inheritAccess, newDirectoryMode } from "./_file_modes.ts";
import { standardFile } from "./standard_streams.ts";

/** Errors of file systems that have no fsync for directories, such as CIFS and some of FUSE. */
const UNSUPPORTED = ["EINVAL", "EBADF", "EISDIR", "ENOTSUP", "ENOSYS"];

/** Throws the error of a directory's fsync again, unless it only says that there is none. */
function ignoreUnsupportedSync(error: unknown): void {
  const code = error instanceof FileError ? error.code : "";
  // Windows flushes only what is open for writing, which a directory cannot be.
  const isWindows = process.platform === "win32" && code === "EPERM";
  if (!isWindows && !UNSUPPORTED.includes(code)) throw error;
}

/** A runtime adds open files, whose locks and speed differ, and its current directory. */
export abstract class PathOperations {
  /** The path as the system is to get it. */
  protected abstract at(path: string): string;

  readFile(path: string): Uint8Array {
    return attempt(path, () => fs.readFileSync(this.at(path)));
  }

  readDirectory(path: string): string[] {
    return attempt(path, () => fs.readdirSync(this.at(path)));
  }

  stat(path: string): FileStat | null {
    return standardFile(path)?.stat() ?? attempt(path, () => {
      const info = fs.statSync(this.at(path), { throwIfNoEntry: false });
      return info === undefined ? null : toFileStat(info);
    });
  }

  link(existing: string, name: string): void {
    attempt(existing, () => fs.linkSync(this.at(existing), this.at(name)));
  }

  linkTarget(path: string): string | undefined {
    try {
      const link = this.at(path);
      return fs.lstatSync(link).isSymbolicLink()
        ? fs.realpathSync(link)
        : undefined;
    } catch {
      return undefined;
    }
  }

  rename(from: string, to: string): void {
    inheritAccess(this.at(from), this.at(to));
    attempt(from, () => fs.renameSync(this.at(from), this.at(to)));
  }

  renameInBackground(from: string, to: string): Promise<void> {
    inheritAccess(this.at(from), this.at(to));
    return attemptLater(
      from,
      () => promised((tell) => fs.rename(this.at(from), this.at(to), tell)),
    );
  }

  /** Removes a file, or an empty directory. */
  remove(path: string): void {
    attempt(path, () => {
      const target = this.at(path);
      if (fs.lstatSync(target).isDirectory()) fs.rmdirSync(target);
      else fs.unlinkSync(target);
    });
  }

  removeInBackground(path: string): Promise<void> {
    return attemptLater(
      path,
      () => promised((tell) => fs.unlink(this.at(path), tell)),
    );
  }

  /** Undefined if the system does not tell, or the process has no permission to ask. */
  freeBytes(path: string): number | undefined {
    try {
      const { bavail, blocks, bsize } = fs.statfsSync(this.at(path));
      return blocks === 0 ? undefined : bavail * bsize;
    } catch {
      return undefined;
    }
  }

  truncate(path: string, bytes: number): void {
    attempt(path, () => fs.truncateSync(this.at(path), bytes));
  }

  makeDirectory(path: string): void {
    const mode = newDirectoryMode(this.at(path));
    attempt(
      path,
      () => fs.mkdirSync(this.at(path), { recursive: true, mode }),
    );
  }

  makeOwnDirectory(path: string): void {
    attempt(path, () => {
      try {
        fs.mkdirSync(this.at(path), { mode: 0o700 });
      } catch (error) {
        if ((error as { code?: string }).code !== "EEXIST") throw error;
      }
      // Not what a link leads to: that may be somebody else's choice.
      const info = fs.lstatSync(this.at(path));
      const isOwn = info.isDirectory() && info.uid === process.getuid?.() &&
        (info.mode & 0o077) === 0;
      if (!isOwn) throw new FileError("EPERM", path);
    });
  }

  syncDirectory(path: string): void {
    let directory: DescriptorFile | undefined;
    try {
      directory = new DescriptorFile(this.at(path), "r");
      directory.sync();
    } catch (error) {
      ignoreUnsupportedSync(error);
    } finally {
      directory?.close();
    }
  }

  async syncDirectoryInBackground(path: string): Promise<void> {
    let directory: DescriptorFile | undefined;
    try {
      directory = new DescriptorFile(this.at(path), "r");
      await directory.syncInBackground(fs.fsync);
    } catch (error) {
      ignoreUnsupportedSync(error);
    } finally {
      directory?.close();
    }
  }
}
