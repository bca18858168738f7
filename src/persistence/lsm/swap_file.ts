/**
 * A file for pages on their way to the store: those of a command that changes more than memory
 * holds (asm/paged/swap.ts), or those of new page files. It only grows until it is cleared.
 */

import { FileError } from "../../base/file_error.ts";
import type { Files, OpenFile, PositionedFile } from "../../base/interfaces.ts";
import { removeIfThere } from "./manifest.ts";

/** Pages gather in a buffer of this size before they are written. */
const BUFFER_BYTES = 256 * 1024;

interface Handles {
  readonly writer: OpenFile;
  readonly reader: PositionedFile;
}

/** An append-only file of pages. Failures are reported to `warn`, and lose no page. */
export class SwapFile {
  readonly #files: Files;
  readonly #path: string;
  readonly #oldPath: string;
  readonly #warn: (error: FileError) => void;
  #handles: Handles | undefined = undefined;
  #buffer = new Uint8Array(0);
  #bufferedBytes = 0;
  #writtenBytes = 0;
  /** A write has failed, and no other is tried until `retry`. */
  #hasFailed = false;
  #isRemoving = false;

  /** Removes the files that a crash may have left. */
  constructor(
    files: Files,
    path: string,
    warn: (error: FileError) => void,
  ) {
    this.#files = files;
    this.#path = path;
    this.#oldPath = `${path}.old`;
    this.#warn = warn;
    this.#attempt(() => {
      removeIfThere(files, this.#path);
      removeIfThere(files, this.#oldPath);
      return true;
    });
  }

  get bytes(): number {
    return this.#writtenBytes + this.#bufferedBytes;
  }

  /** Appends a page and returns its offset, or -1 if the file cannot take it. */
  append(page: Uint8Array): number {
    const offset = this.bytes;
    if (this.#bufferedBytes + page.length > BUFFER_BYTES) {
      const buffered = this.#buffer.subarray(0, this.#bufferedBytes);
      if (!this.#write(buffered)) return -1;
      this.#bufferedBytes = 0;
    }
    if (page.length > BUFFER_BYTES) return this.#write(page) ? offset : -1;
    if (this.#buffer.length === 0) this.#buffer = new Uint8Array(BUFFER_BYTES);
    this.#buffer.set(page, this.#bufferedBytes);
    this.#bufferedBytes += page.length;
    return offset;
  }

  /** Fills `page` from an offset that `append` returned; false if it cannot be read. */
  read(page: Uint8Array, offset: number): boolean {
    if (offset + page.length > this.bytes) {
      throw new RangeError("a page lies beyond the end of the swap file");
    }
    const start = offset - this.#writtenBytes;
    if (start >= 0) {
      page.set(this.#buffer.subarray(start, start + page.length));
      return true;
    }
    return this.#attempt(() =>
      this.#handles!.reader.readAt(page, offset) === page.length
    );
  }

  /** Lets writes be tried again after a failure. */
  retry(): void {
    this.#hasFailed = false;
  }

  /** Forgets all pages, and removes the file; does nothing while another is being removed. */
  clear(): void {
    if (this.#isRemoving) return;
    const handles = this.#handles;
    this.#handles = undefined;
    this.#buffer = new Uint8Array(0);
    this.#bufferedBytes = 0;
    this.#writtenBytes = 0;
    this.#attempt(() => {
      handles?.writer.close();
      handles?.reader.close();
      if (this.#files.stat(this.#path) === null) return true;
      // The name is free at once for the next file.
      this.#files.rename(this.#path, this.#oldPath);
      this.#isRemoving = true;
      this.#files.removeInBackground(this.#oldPath).catch(this.#warn)
        .finally(() => this.#isRemoving = false);
      return true;
    });
  }

  #write(bytes: Uint8Array): boolean {
    this.#hasFailed ||= !this.#attempt(() => {
      (this.#handles ??= this.#open()).writer.write(bytes);
      this.#writtenBytes += bytes.length;
      return true;
    });
    return !this.#hasFailed;
  }

  #open(): Handles {
    const writer = this.#files.open(this.#path, { mode: "truncate" });
    try {
      return { writer, reader: this.#files.openPositioned(this.#path) };
    } catch (error) {
      writer.close();
      throw error;
    }
  }

  #attempt(work: () => boolean): boolean {
    try {
      return work();
    } catch (error) {
      if (!(error instanceof FileError)) throw error;
      this.#warn(error);
      return false;
    }
  }
}
