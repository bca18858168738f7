/** SHA-256 (FIPS 180-4), of passwords and as HMAC of secrets (RFC 2104). */

import process from "node:process";
import { toBytes } from "./byte_string.ts";

/** Hexadecimal digits of a digest. */
export const SHA256_HEX_DIGITS = 64;

/** Loaded when first needed: importing it would cost every start 20 ms. */
let crypto: typeof import("node:crypto") | undefined;

/** The SHA-256 of `bytes` in lower-case hexadecimal digits. Synchronous. */
export function sha256Hex(bytes: Uint8Array): string {
  crypto ??= process.getBuiltinModule("node:crypto");
  return crypto.createHash("sha256").update(bytes).digest("hex");
}

/** The HMAC of `text` by SHA-256 in lower-case hexadecimal digits. Synchronous. */
export function hmacSha256Hex(secret: Uint8Array, text: string): string {
  crypto ??= process.getBuiltinModule("node:crypto");
  return crypto.createHmac("sha256", secret).update(text).digest("hex");
}

/**
 * Whether two digests in hexadecimal digits are the same. The time it takes does
 * not depend on where they differ.
 */
export function equalsDigest(a: string, b: string): boolean {
  crypto ??= process.getBuiltinModule("node:crypto");
  return a.length === b.length &&
    crypto.timingSafeEqual(toBytes(a), toBytes(b));
}
