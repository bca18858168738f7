/** The database, and the key or folder that is open, as the page's address has them. */

import { escapeBytes, readEscaped } from "./bytes.ts";

export interface Selection {
  readonly kind: "key" | "folder";
  /** The key's name, or the folder's prefix. */
  readonly name: Uint8Array;
}

/** `#/keys/db/3/key/user:1`; without a selection, `#/keys/db/3`. */
export function toAddress(database: number, selection?: Selection): string {
  const start = `#/keys/db/${database}`;
  return selection === undefined
    ? start
    : `${start}/${selection.kind}/${
      encodeURIComponent(escapeBytes(selection.name))
    }`;
}

/** A key without a database is in database 0. Undefined if the address names neither. */
export function databaseOfAddress(address: string): number | undefined {
  const found = /^#\/keys\/(?:db\/(\d{1,9})(?:\/|$)|key\/|folder\/)/.exec(
    address,
  );
  return found === null ? undefined : Number(found[1] ?? 0);
}

export function fromAddress(address: string): Selection | undefined {
  const found = /^#\/keys(?:\/db\/\d{1,9})?\/(key|folder)\/([^/]*)$/.exec(
    address,
  );
  if (found === null) return undefined;
  try {
    const name = readEscaped(decodeURIComponent(found[2]));
    return { kind: found[1] as Selection["kind"], name };
  } catch {
    // Somebody has typed half an escape.
    return undefined;
  }
}
