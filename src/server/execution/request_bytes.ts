import type { Core } from "../../core/mod.ts";

/** Bytes that the command in the current frame takes in RESP. */
export function requestBytes({ x }: Core): number {
  const count = x.frameCount();
  let bytes = headerBytes(count);
  for (let index = 0; index < count; index++) {
    const length = x.argLength(index) >>> 0;
    bytes += headerBytes(length) + length + 2;
  }
  return bytes;
}

/** Bytes of the line before an array or a text, such as `$12`. */
export function headerBytes(value: number): number {
  return String(value).length + 3;
}
