/** The part of `node:buffer` that the server and the library use. */

import { fromBytes } from "../../../src/base/byte_string.ts";

const encoder = new TextEncoder();
const decoder = new TextDecoder("utf-8", { ignoreBOM: true });

class Bytes extends Uint8Array {
  latin1Slice(start: number, end: number): string {
    return fromBytes(this.subarray(start, end));
  }

  /** Latin-1 only. */
  write(text: string): void {
    for (let i = 0; i < text.length; i++) this[i] = text.charCodeAt(i);
  }

  override toString(
    encoding: string = "utf8",
    start: number = 0,
    end: number = this.length,
  ): string {
    if (encoding === "utf8") return decoder.decode(this.subarray(start, end));
    if (encoding === "latin1") return this.latin1Slice(start, end);
    const part = this.subarray(start, end);
    return encoding === "base64" ? part.toBase64() : part.toHex();
  }
}

export const Buffer = {
  alloc: (length: number): Bytes => new Bytes(length),
  /** Text is UTF-8. */
  from(
    source: string | Uint8Array | ArrayBuffer,
    offset?: number,
    length?: number,
  ): Bytes {
    if (typeof source === "string") return new Bytes(encoder.encode(source));
    if (ArrayBuffer.isView(source)) return new Bytes(source);
    return new Bytes(source, offset, length);
  },
};
