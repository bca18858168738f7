/** Reads a key wherever it is, without moving it between tiers or counting an access. One key is open at a time. */
import { pagedUnload } from "../paged/value";
import { tierClose, tierPeek } from "../tier/view";
import { coldOn } from "./cold";
import { coldPeek, coldPeekedDocument } from "./cold_fetch";
import { databaseDict } from "./database";
import { keysFind } from "./database_keys";
import { entryIsPaged, valuePtr } from "./entry";
import { entryFree } from "./entry_value";
import { keyHash } from "./key_hash";

/** The private entry of the open key, if that is only in the LSM store. */
let stored: u32 = 0;

/** The entry of a key, expired or not, until `peekClose`; 0 if there is none. It throws as a lookup does. */
export function peekOpen(db: u32, key: u32, length: u32): u32 {
  const hash = keyHash(key, length);
  const entry = keysFind(databaseDict(db), key, length, hash);
  if (entry != 0) return entry;
  if (!coldOn) return tierPeek(db, key, length, hash);
  stored = coldPeek(db, key, length);
  return stored;
}

/** Whether the open entry is a string that stands for the document with that text. */
export function peekIsDocumentText(): bool {
  return stored != 0 && coldPeekedDocument;
}

export function peekClose(): void {
  tierClose();
  if (stored == 0) return;
  if (entryIsPaged(stored)) pagedUnload(valuePtr(stored));
  entryFree(stored);
  stored = 0;
}
