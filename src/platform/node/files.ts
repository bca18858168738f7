/** Files: those of `node:fs` behind the interfaces of base. */

import fs from "node:fs";
import { resolve } from "node:path";
import { FileError } from "../../base/file_error.ts";
import type {
  DirectoryWatch,
  Files,
  OpenFile,
  OpenOptions,
  PositionedFile,
  ReadableFile,
} from "../../base/interfaces.ts";
import {
  attempt,
  attemptLater,
  DescriptorFile,
  promised,
} from "../_descriptor_file.ts";
import { newFileMode } from "../_file_modes.ts";
import { PathOperations } from "../_path_operations.ts";
import {
  AppendFile,
  type Descriptor,
  type DescriptorFlags,
} from "../append_file.ts";
import { followLink, standardFile } from "../standard_streams.ts";
import { FileLock } from "./file_lock.ts";

/** An open file by its descriptor, for each way to use one. */
class NodeFile extends DescriptorFile implements Descriptor, ReadableFile {
  /** Of the next bytes that are read, for whoever does not say. */
  #offset = 0;
  readonly #lock = new FileLock();
  /** It was opened without `O_APPEND`, so each write must say where the end is. */
  findsEnd = false;

  get #position(): number | null {
    return this.findsEnd ? fs.fstatSync(this.descriptor).size : null;
  }

  read(bytes: Uint8Array): number {
    const count = attempt(
      this.path,
      () => fs.readSync(this.descriptor, bytes, 0, bytes.length, this.#offset),
    );
    this.#offset += count;
    return count;
  }

  seek(offset: number): void {
    this.#offset = offset;
  }

  write(bytes: Uint8Array): number {
    return attempt(
      this.path,
      () =>
        fs.writeSync(this.descriptor, bytes, 0, bytes.length, this.#position),
    );
  }

  writeInBackground(bytes: Uint8Array<ArrayBuffer>): Promise<number> {
    return attemptLater(
      this.path,
      () =>
        promised((tell) =>
          fs.write(
            this.descriptor,
            bytes,
            0,
            bytes.length,
            this.#position,
            tell,
          )
        ),
    );
  }

  truncate(bytes: number): void {
    attempt(this.path, () => fs.ftruncateSync(this.descriptor, bytes));
  }

  tryLock(): boolean {
    return this.#lock.tryLock(this.descriptor, this.stat(), this.path);
  }

  override close(): void {
    this.#lock.release();
    super.close();
  }
}

/** Windows cannot truncate a file that is open for appending. A shared one is never cut back. */
function openToAppend(
  path: string,
  { create, createNew, mode }: DescriptorFlags,
  isShared: boolean,
): NodeFile {
  const { O_APPEND, O_CREAT, O_EXCL, O_WRONLY } = fs.constants;
  const findsEnd = process.platform === "win32" && !isShared;
  const flags = O_WRONLY | (findsEnd ? 0 : O_APPEND) |
    (create || createNew ? O_CREAT : 0) | (createNew ? O_EXCL : 0);
  return Object.assign(new NodeFile(path, flags, mode), { findsEnd });
}

/**
 * The real file system. It has a current directory of its own, because a thread of
 * Node.js may not change that of the process.
 */
export class NodeFiles extends PathOperations implements Files {
  #directory: string;

  constructor(directory: string = process.cwd()) {
    super();
    this.#directory = directory;
  }

  open(path: string, options: OpenOptions): OpenFile {
    const target = options.isShared ? followLink(this.at(path)) : path;
    const { permissions = newFileMode(this.at(path)) } = options;
    return standardFile(target) ?? AppendFile.open(
      { ...options, permissions },
      (flags) => openToAppend(this.at(path), flags, options.isShared ?? false),
    );
  }

  openToRead(path: string): ReadableFile {
    return new NodeFile(this.at(path), "r");
  }

  openPositioned(path: string): PositionedFile {
    return new NodeFile(this.at(path), "r");
  }

  watchDirectory(
    path: string,
    onChange: () => void,
  ): DirectoryWatch | undefined {
    try {
      const watcher = fs.watch(this.at(path), () => onChange());
      watcher.on("error", () => {});
      return watcher;
    } catch {
      // The system lets a user watch only so many.
      return undefined;
    }
  }

  currentDirectory(): string {
    return this.#directory;
  }

  changeDirectory(path: string): void {
    attempt(path, () => {
      const directory = this.at(path);
      if (!fs.statSync(directory).isDirectory()) {
        throw new FileError("ENOTDIR", path);
      }
      this.#directory = directory;
    });
  }

  protected at(path: string): string {
    return resolve(this.#directory, path);
  }
}
