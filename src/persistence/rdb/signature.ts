/** The first bytes of an RDB: who wrote it, and the version of its format. */

/** Bytes that tell an RDB from other files. */
export const SIGNATURE_BYTES = 5;
export const MAGIC_BYTES = 9;
/** The start of a file that Valkey has compressed as a whole. */
export const COMPRESSED_SIGNATURE = "VCS";

const MAGIC = /^(REDIS|VALKEY)(.*)$/s;

/** Whether a file that begins so is an RDB. */
export function isRdb(start: Uint8Array): boolean {
  const text = String.fromCharCode(...start.subarray(0, SIGNATURE_BYTES));
  return text === "REDIS" || text === "VALKE" ||
    text.startsWith(COMPRESSED_SIGNATURE);
}

/** The magic of a file. */
export interface Magic {
  readonly isValkey: boolean;
  /** As it stands there. */
  readonly version: string;
}

/** Undefined if these bytes are none. */
export function parseMagic(text: string): Magic | undefined {
  const match = MAGIC.exec(text);
  if (match === null) return undefined;
  return { isValkey: match[1] === "VALKEY", version: match[2] };
}
