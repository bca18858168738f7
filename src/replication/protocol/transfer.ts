/**
 * The snapshot that a master sends in a full sync. Its end is known in one of two
 * ways: by a length that was announced, or by a mark that no data contain.
 */

import { fromBytes } from "../../base/byte_string.ts";
import type { LinkInput } from "./link_input.ts";
import { LinkLost } from "./link_lost.ts";

const MARK_BYTES = 40;
/** Half of what the input can hold. */
const PEEK_BYTES_MAX = 512 * 1024;
const MARKED = /^\$EOF:(.{40})/;
const COUNTED = /^\$(\d+)$/;

/** Reads a snapshot from the link, up to its end and no further. */
export class Transfer {
  /** 0 where it is not known. */
  readonly totalBytes: number;
  /** Empty where the length is known. */
  readonly mark: string;
  readBytes = 0;
  /** All of it has been read. */
  isOver = false;
  readonly #input: LinkInput;

  private constructor(input: LinkInput, totalBytes: number, mark: string) {
    this.#input = input;
    this.totalBytes = totalBytes;
    this.mark = mark;
  }

  /** Waits for the line that announces it. */
  static async begin(input: LinkInput): Promise<Transfer> {
    let line: string;
    // Empty lines are signs of life.
    do line = await input.line(); while (line === "");
    const mark = MARKED.exec(line)?.[1];
    if (mark !== undefined) return new Transfer(input, 0, mark);
    const bytes = COUNTED.exec(line)?.[1];
    if (bytes !== undefined) return new Transfer(input, Number(bytes), "");
    throw new LinkLost(
      line.startsWith("-")
        ? `The master sent an error instead of its snapshot: ${line.slice(1)}`
        : `Bad protocol from MASTER: expected a snapshot, but got '${line}'. Check the address in replicaof.`,
      true,
    );
  }

  /**
   * Shows the first bytes to `read` until it has a result, and leaves them for `next`.
   * Undefined if they do not suffice.
   */
  async peek<T>(
    read: (start: Uint8Array) => T | undefined,
  ): Promise<T | undefined> {
    for (;; await this.#input.fill()) {
      const { bytes } = this.#input;
      const result = read(bytes);
      const isWhole = this.mark === ""
        ? bytes.length >= this.totalBytes
        : fromBytes(bytes.subarray(-MARK_BYTES)) === this.mark;
      if (result !== undefined || isWhole || bytes.length >= PEEK_BYTES_MAX) {
        return result;
      }
    }
  }

  /** The next bytes, valid until the next call; undefined at the end. */
  async next(): Promise<Uint8Array<ArrayBuffer> | undefined> {
    while (!this.isOver) {
      const bytes = this.mark === "" ? this.#counted() : this.#marked();
      if (bytes.length > 0) {
        this.readBytes += bytes.length;
        return bytes;
      }
      if (!this.isOver) await this.#input.fill();
    }
    return undefined;
  }

  #counted(): Uint8Array<ArrayBuffer> {
    const left = this.totalBytes - this.readBytes;
    const bytes = this.#input.bytes.subarray(0, left);
    this.#input.take(bytes.length);
    this.isOver = bytes.length === left;
    return bytes;
  }

  /** Keeps back what may be the mark: nothing follows it until it is acknowledged. */
  #marked(): Uint8Array<ArrayBuffer> {
    const { bytes } = this.#input;
    if (bytes.length < MARK_BYTES) return bytes.subarray(0, 0);
    const data = bytes.subarray(0, bytes.length - MARK_BYTES);
    this.isOver = fromBytes(bytes.subarray(data.length)) === this.mark;
    this.#input.take(this.isOver ? bytes.length : data.length);
    return data;
  }
}
