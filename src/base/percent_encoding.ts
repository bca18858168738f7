/** Percent-encoding, by which URLs, options and labels can hold any bytes. */

import type { ByteString } from "./byte_string.ts";

/** Replaces each `%` and two hexadecimal digits with that byte. */
export function percentDecoded(encoded: ByteString): ByteString {
  return encoded.replace(
    /%([\da-f]{2})/gi,
    (_, code) => String.fromCharCode(parseInt(code, 16)),
  );
}

/** Encodes the bytes that a global pattern matches. It must match `%`. */
export function percentEncoded(bytes: ByteString, pattern: RegExp): string {
  return bytes.replace(
    pattern,
    (byte) =>
      `%${byte.charCodeAt(0).toString(16).toUpperCase().padStart(2, "0")}`,
  );
}
