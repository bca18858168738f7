/** Keys of numbered databases as one string, for maps and sets. */

import { fromBytes, toBytes } from "../../../../base/byte_string.ts";

/** Characters from here on are no bytes: one of them in front tells the database. */
const DATABASE_MARK = 256;

/** A key of a database; its name alone in database 0. */
export type KeyId = string;

export function keyIdOf(db: number, name: Uint8Array): KeyId {
  const text = fromBytes(name);
  return db === 0 ? text : String.fromCharCode(DATABASE_MARK + db) + text;
}

export function databaseOf(id: KeyId): number {
  // Not a number for the empty name.
  const first = id.charCodeAt(0);
  return first >= DATABASE_MARK ? first - DATABASE_MARK : 0;
}

export function nameOf(id: KeyId): Uint8Array<ArrayBuffer> {
  return toBytes(databaseOf(id) === 0 ? id : id.slice(1));
}
