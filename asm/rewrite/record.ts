/**
 * Keys as the commands that make them again: what an append-only file begins
 * with when `aof-use-rdb-preamble` is off, and what other nodes of a cluster are sent.
 * Large values are written piece by piece, between which others may be written.
 *
 * Uses no walk, view or look-up that others share (see out.ts).
 */
import {
  entryExpires,
  entryKey,
  entryKeyLength,
  entryWhen,
} from "../keyspace/entry";
import { bulk, bulkInteger, bulkWord, command } from "./out";
import { goOnAt, part, place } from "./progress";
import { entryOperations } from "../types/table";
import { itemsOf } from "./items";

const NO_DATABASE: u32 = 0xffffffff;

let lastDb: u32 = NO_DATABASE;

/** Before the first key, and where somebody else may have selected a database. */
export function commandsBegin(): void {
  lastDb = NO_DATABASE;
}

function select(db: u32): void {
  if (db == lastDb) return;
  command(2);
  bulkWord("SELECT");
  bulkInteger(db);
  lastDb = db;
}

/** Writes the commands that make a document of a text; `whenMs` is 0 if it stays. */
export function commandsText(
  db: u32,
  key: u32,
  keyLength: u32,
  text: u32,
  length: u32,
  whenMs: i64,
): void {
  select(db);
  command(4);
  bulkWord("JSON.SET");
  bulk(key, keyLength);
  bulkWord("$");
  bulk(text, length);
  if (whenMs != 0) expireAt(key, keyLength, whenMs);
}

function expireAt(key: u32, keyLength: u32, whenMs: i64): void {
  command(3);
  bulkWord("PEXPIREAT");
  bulk(key, keyLength);
  bulkInteger(whenMs);
}

/** Writes the commands that make a key. */
export function commandsWrite(db: u32, entry: u32): void {
  const partBefore = part;
  const placeBefore = place;
  goOnAt(0, 0);
  while (commandsPiece(db, entry)) {}
  goOnAt(partBefore, placeBefore);
}

/** Writes the next commands that make a key, as progress.ts says; true while there are more. */
export function commandsPiece(db: u32, entry: u32): bool {
  select(db);
  itemsOf(entry);
  if (entryOperations(entry).rewrite(entry)) return true;
  if (entryExpires(entry)) {
    expireAt(entryKey(entry), entryKeyLength(entry), entryWhen(entry));
  }
  return false;
}
