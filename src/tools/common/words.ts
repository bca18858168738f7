/** Amounts as people read them. */

import { type ByteString, type Text, toText } from "../../base/byte_string.ts";

/** `1 key`, `12,345 keys` */
export function count(
  amount: number,
  thing: string,
  things = `${thing}s`,
): string {
  return `${amount.toLocaleString("en-US")} ${amount === 1 ? thing : things}`;
}

/** `12.3 MB`, `2,048.0 MB`, in units of 1,048,576 bytes as Redis's. */
export function megabytes(bytes: number): string {
  const amount = (bytes / 2 ** 20).toLocaleString("en-US", {
    minimumFractionDigits: 1,
    maximumFractionDigits: 1,
  });
  return `${amount} MB`;
}

/** `45 s`, `3 min`, `2 h 5 min` */
export function duration(seconds: number): string {
  if (seconds <= 59) return `${Math.ceil(seconds)} s`;
  const minutes = Math.ceil(seconds / 60);
  return minutes < 60
    ? `${minutes} min`
    : `${Math.floor(minutes / 60)} h ${minutes % 60} min`;
}

/** A name in quotes, with its control characters escaped. */
export function quoted(name: ByteString | Uint8Array): Text {
  return JSON.stringify(toText(name));
}
