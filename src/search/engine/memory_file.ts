/** A page file in the JavaScript heap's buffers, for segments that outgrow the search module. */

import type { PageFile } from "../../base/page_file.ts";
import { OutOfMemory } from "../../keyspace/mod.ts";

/** A new chunk is an eighth of the file, up to this size, unless its first page is larger. */
const CHUNK_BYTES_MAX = 4 * 1024 * 1024;

export class MemoryFile implements PageFile {
  readonly id = 0;
  readonly isCorrupt = false;
  memoryBytes = 0;
  /** By page: its chunk, and its start and end there. A view for each would take more heap. */
  readonly #chunks: Uint8Array[] = [];
  readonly #bounds: number[] = [];
  #chunk = new Uint8Array(0);
  #usedBytes = 0;

  write(number: number, page: Uint8Array): void {
    if (this.#usedBytes + page.length > this.#chunk.length) {
      const bytes = Math.min(Math.floor(this.memoryBytes / 8), CHUNK_BYTES_MAX);
      try {
        this.#chunk = new Uint8Array(Math.max(bytes, page.length));
      } catch {
        throw new OutOfMemory();
      }
      this.memoryBytes += this.#chunk.length;
      this.#usedBytes = 0;
    }
    (this.#chunks[number] = this.#chunk).set(page, this.#usedBytes);
    this.#bounds[2 * number] = this.#usedBytes;
    this.#bounds[2 * number + 1] = this.#usedBytes += page.length;
  }

  complete(): void {}

  read(number: number, visit: (page: Uint8Array) => void): void {
    const [bounds, at] = [this.#bounds, 2 * number];
    visit(this.#chunks[number].subarray(bounds[at], bounds[at + 1]));
  }

  close(): void {
    this.#chunks.length = 0;
  }
}
