/**
 * The signature of the release that writes a log. A log holds commands, so it
 * replays to the same data only while they mean the same. AiKv's version does not
 * tell that; the number of its command semantics does:
 *
 * 1. The first release, which reports `redis_version:7.4.0`.
 * 2. Regular expressions of JSON paths are Rust's rather than JavaScript's, and
 *    `XGROUP … ENTRIESREAD` is capped at the number of entries added.
 * 3. A JSON path keeps a leading U+FEFF. Its `=~` takes the flag `x`, four digits behind
 *    `\u`, and `\D`, `\S` and `\W` for all of Unicode within brackets too.
 */

import { AIKV_VERSION } from "./version.ts";

/**
 * To be raised whenever a command that was valid in a log gets another effect. Its
 * handler then keeps the old effect for logs with a lower number. It stays if only
 * clients get the new effect, and that is propagated in words whose meaning is unchanged.
 */
export const SEMANTICS = 3;

/** The highest number that a log without a signature can have. */
export const UNSIGNED_SEMANTICS = 2;

/** `VERSION:SEMANTICS` */
export const SIGNATURE = `${AIKV_VERSION}:${SEMANTICS}`;

/** The field of an RDB header that holds the signature, in the base of a log. */
export const SIGNATURE_AUX = "aikv-signature";

/**
 * What `JSON.DEL` of a document's last member does on the server that a stream or a log comes
 * from. Redis 8 deletes the key; older ones and Valkey keep it. AiKv propagates neither as such.
 */
export type EmptiedJson = "deleted" | "kept";

/** The field of an RDB header in which a replica passes that on. */
export const EMPTIED_JSON_AUX = "emptied-json";

/** The choice between the first release's meaning of a command and the present one. */
export interface Ambiguity {
  /** Whether the first release's applies. */
  readonly isFirstRelease: boolean;
  /** Reports that the choice matters to this command. */
  report(cause: string): void;
}
