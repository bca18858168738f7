/**
 * Records which other copies of the data a log is at least as new as: the RDB file, and
 * for the log of an LSM store also an append-only file. A copy that is not recorded has
 * come from elsewhere, and only the operator knows whether it is the one to load.
 *
 * A record is an empty file beside the manifest, named after the copy's path and
 * fingerprint. While a snapshot is being replaced, the old and the new one both have one.
 */

import { fromText, toBytes } from "../../base/byte_string.ts";
import { FileError } from "../../base/file_error.ts";
import type { Files } from "../../base/interfaces.ts";
import { directoryOf } from "../../base/path.ts";
import { Xxh32 } from "../rdb/xxh32.ts";
import type { AofDirectory } from "./directory.ts";

/** An RDB file begins with the time of its creation, and ends with its checksum. */
const SAMPLE_BYTES = 4096;

function hashOf(bytes: Uint8Array): string {
  return new Xxh32().add(bytes).digest().toString(16).padStart(8, "0");
}

function hashOfText(text: string): string {
  return hashOf(toBytes(fromText(text)));
}

/** Identifies the contents of a file, or the data files of a directory, wherever they are moved. */
function fingerprintOf(files: Files, path: string): string {
  const stat = files.stat(path);
  if (stat === null) return "none";
  if (stat.isDirectory) {
    const entries = files.readDirectory(path)
      .filter((name) => /\.(aof|rdb)$/.test(name))
      .map((name) => `${name} ${files.stat(`${path}/${name}`)?.sizeBytes}\n`);
    return hashOfText(entries.sort().join(""));
  }
  const { sizeBytes } = stat;
  const sample = new Uint8Array(Math.min(SAMPLE_BYTES, sizeBytes));
  const file = files.openPositioned(path);
  try {
    const hashes = [0, sizeBytes - sample.length].map((offset) => {
      file.readAt(sample, offset);
      return hashOf(sample);
    });
    return `${hashes.join("")}-${sizeBytes}`;
  } finally {
    file.close();
  }
}

/** Reads and writes the records. A failed write is logged, and the next start asks the operator. */
export class Coverage {
  readonly #directory: AofDirectory;

  constructor(directory: AofDirectory) {
    this.#directory = directory;
  }

  get #folder(): string {
    return directoryOf(this.#directory.path(this.#prefix));
  }

  get #prefix(): string {
    return `${this.#directory.prefix}.covers-`;
  }

  #prefixOf(path: string): string {
    return `${this.#prefix}${hashOfText(path)}-`;
  }

  #nameOf(path: string, contentPath = path): string {
    return this.#prefixOf(path) +
      fingerprintOf(this.#directory.files, contentPath);
  }

  #list(prefix: string): string[] {
    const { files } = this.#directory;
    if (!files.stat(this.#folder)?.isDirectory) return [];
    return files.readDirectory(this.#folder)
      .filter((name) => name.startsWith(prefix));
  }

  /** Undefined for a log without records, such as one of Redis. Throws `FileError`. */
  covers(path: string): boolean | undefined {
    const names = this.#list(this.#prefix);
    return names.length === 0 ? undefined : names.includes(this.#nameOf(path));
  }

  /** Records the copy that is at a path, or that there is none, and forgets earlier ones. */
  record(path: string): void {
    try {
      const name = this.#nameOf(path);
      if (this.#create(name)) this.#directory.files.syncDirectory(this.#folder);
      for (const other of this.#list(this.#prefixOf(path))) {
        if (other !== name) this.#directory.remove(this.#directory.path(other));
      }
    } catch (error) {
      this.#warn(path, error);
    }
  }

  /** Records a finished file that is about to be renamed to a path. */
  announce(path: string, temporaryPath: string): void {
    try {
      this.#create(this.#nameOf(path, temporaryPath));
      this.#directory.files.syncDirectory(this.#folder);
    } catch (error) {
      this.#warn(path, error);
    }
  }

  /** `announce` while the process goes on. */
  async announceLater(path: string, temporaryPath: string): Promise<void> {
    try {
      this.#create(this.#nameOf(path, temporaryPath));
      await this.#directory.files.syncDirectoryInBackground(this.#folder);
    } catch (error) {
      this.#warn(path, error);
    }
  }

  /** False if it exists. */
  #create(name: string): boolean {
    const directory = this.#directory;
    if (directory.exists(name)) return false;
    directory.files.open(directory.path(name), { mode: "append" }).close();
    return true;
  }

  #warn(path: string, error: unknown): void {
    if (!(error instanceof FileError)) throw error;
    this.#directory.log.warning(
      `Cannot record in ${this.#folder} that ${path} is this server's own: ${error.message}`,
    );
  }
}
