/**
 * The text of INFO, written straight into bytes. Building and joining strings takes several
 * calls into V8's runtime per field, which cost more than reading the figures.
 */

import type { InfoOutput } from "../../framework/info_text.ts";

const INITIAL_BYTES = 8192;
/** Room for a safe integer, and for the punctuation of a line or a heading. */
const SPARE_BYTES = 24;
const [CR, LF, ZERO, COLON] = [13, 10, 48, 58];

/** A buffer that one reply after another uses. */
export class InfoReply implements InfoOutput {
  #bytes = new Uint8Array(INITIAL_BYTES);
  #length = 0;

  clear(): void {
    this.#length = 0;
  }

  /** It is valid until the next call. */
  get bytes(): Uint8Array {
    return this.#bytes.subarray(0, this.#length);
  }

  heading(title: string): void {
    if (this.#length > 0) this.#endLine();
    this.#text("# ");
    this.#text(title);
    this.#endLine();
  }

  field(name: string, value: string | number): void {
    this.#text(name);
    this.#bytes[this.#length++] = COLON;
    if (typeof value === "string") this.#text(value);
    else if (value >= 0 && Number.isSafeInteger(value)) this.#digits(value);
    else this.#text(`${value}`);
    this.#endLine();
  }

  /** Leaves `SPARE_BYTES` free. */
  #text(text: string): void {
    const start = this.#length;
    const end = this.#length = start + text.length;
    if (end + SPARE_BYTES > this.#bytes.length) {
      const larger = new Uint8Array(2 * (end + SPARE_BYTES));
      larger.set(this.#bytes);
      this.#bytes = larger;
    }
    const bytes = this.#bytes;
    for (let i = 0; i < text.length; i++) bytes[start + i] = text.charCodeAt(i);
  }

  #digits(value: number): void {
    const start = this.#length++;
    for (let limit = 10; limit <= value; limit *= 10) this.#length++;
    for (let at = this.#length - 1; at >= start; at--) {
      const rest = Math.floor(value / 10);
      this.#bytes[at] = value - rest * 10 + ZERO;
      value = rest;
    }
  }

  #endLine(): void {
    this.#bytes[this.#length++] = CR;
    this.#bytes[this.#length++] = LF;
  }
}
