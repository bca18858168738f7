/**
 * An append-only file that was turned off stays on disk and grows old. A note beside its
 * manifest says so, and whether a snapshot has newer data, so that a later start loads
 * the newer of the two.
 *
 * The note lists the files and their sizes. It is void once those are edited or restored.
 */

import { fromBytes, toBytes } from "../../base/byte_string.ts";
import { FileError } from "../../base/file_error.ts";
import { replaceFile } from "../../base/replace_file.ts";
import type { AofDirectory } from "./directory.ts";

/** `stopped`: no snapshot has been saved since. `superseded`: one has. */
type Status = "stopped" | "superseded";

/** Reads and writes the note. Without one, the append-only file takes precedence. */
export class Retirement {
  readonly #directory: AofDirectory;

  constructor(directory: AofDirectory) {
    this.#directory = directory;
  }

  get #path(): string {
    return this.#directory.path(`${this.#directory.prefix}.retired`);
  }

  #textOf(status: Status): string {
    const directory = this.#directory;
    const lines = directory.manifest.files
      .map(({ name }) => `${name} ${directory.sizeOf(name)}\n`);
    return `${status}\n${lines.join("")}`;
  }

  /** What the note says of the files in the directory's manifest. */
  get status(): Status | undefined {
    const text = this.#read();
    return (["stopped", "superseded"] as const)
      .find((status) => text === this.#textOf(status));
  }

  record(status: Status): void {
    if (!this.#directory.manifest.isEmpty) this.#write(this.#textOf(status));
  }

  /** A snapshot begins. The result is to be called when it is on the disk. */
  beginSnapshot(): () => void {
    const text = this.#read();
    return () => {
      if (!text?.startsWith("stopped\n") || text !== this.#read()) return;
      this.#write(text.replace("stopped", "superseded"));
    };
  }

  /** The log is in use again. */
  clear(): void {
    if (this.#read() !== undefined) this.#directory.remove(this.#path);
  }

  #read(): string | undefined {
    const { files } = this.#directory;
    return this.#attempt(() =>
      files.stat(this.#path) === null
        ? undefined
        : fromBytes(files.readFile(this.#path))
    );
  }

  #write(text: string): void {
    this.#attempt(() =>
      replaceFile(this.#directory.files, this.#path, toBytes(text))
    );
  }

  #attempt<Result>(operation: () => Result): Result | undefined {
    try {
      return operation();
    } catch (error) {
      if (!(error instanceof FileError)) throw error;
      this.#directory.log.warning(
        `Cannot use ${this.#path}, which says whether the AOF is outdated: ${error.message}`,
      );
    }
  }
}
