/**
 * The conversion of one large value to pages, in pieces between commands
 * (docs/internals/decisions/0070-paged-values-in-ram.md).
 *
 * The entry keeps its old form until the last piece, and commands that name it wait. Anything
 * else that could change it ends the conversion (`conversionDisturb`).
 */
import { attempt } from "../base/attempt";
import { databaseDict, databasesAll } from "../keyspace/database";
import { keysFind, keysLocate } from "../keyspace/database_keys";
import { ENCODING_PAGED, entryIsPaged, entryType } from "../keyspace/entry";
import { keyHash } from "../keyspace/key_hash";
import { entrySetPaged } from "../keyspace/paging";
import { snapshotIsWithin } from "../keyspace/snapshot";
import { BulkLoad } from "../paged/bulk_load";
import { HEAD_TAG } from "../paged/layout";
import { isPageable, pagedOperations } from "../paged/operations";
import { pagedAbort, pagedPlaced, pagedWorkBegin } from "../paged/value";
import { valueDrop } from "../types/value";
import { recordHash } from "./record";
import { converting, setConverting } from "./state";

/** Results of `conversionStep`. */
export const CONVERSION_NONE: u32 = 0;
export const CONVERSION_MORE: u32 = 1;
export const CONVERSION_DONE: u32 = 2;
export const CONVERSION_DISTURBED: u32 = 3;
export const CONVERSION_FAILED: u32 = 4;

const PIECE_BYTES: f64 = 32 * 1024;

/** The entry whose conversion has not begun, or 0. It is followed only if its bucket still holds it. */
let chosen: u32 = 0;
let chosenDb: u32 = 0;
let chosenHash: u64 = 0;
/** The paged value that is being filled, or 0. */
let target: u32 = 0;
const progress: u32 = <u32>memory.data(offsetof<BulkLoad>(), 8);
let isContradicted: bool = false;

/** Whether a value has been chosen, and its conversion has not ended. */
export function conversionIsDue(): bool {
  return chosen != 0 || target != 0;
}

/** Chooses the value that the next steps convert. Until the first, commands may use it. */
export function conversionChoose(db: u32, entry: u32): void {
  if (conversionIsDue()) unreachable();
  chosen = entry;
  chosenDb = db;
  chosenHash = recordHash(entry);
}

/** Whether a command that names the key should wait for the end of the conversion. */
export function conversionHolds(db: u32, key: u32, length: u32): bool {
  return converting != 0 && keysFind(databaseDict(db), key, length, keyHash(key, length)) == converting;
}

/** The chosen entry, if it is still there and whole; else 0. */
function takeChosen(): u32 {
  const entry = chosen;
  chosen = 0;
  if (chosenDb >= databasesAll() || !keysLocate(databaseDict(chosenDb), entry, chosenHash)) return 0;
  const tag = entryType(entry);
  return isPageable(tag) && !entryIsPaged(entry) && pagedOperations(tag).weight(entry) != 0 ? entry : 0;
}

function addPiece(entry: u32, _unused: u32): void {
  const operations = pagedOperations(entryType(entry));
  if (target == 0) {
    target = operations.create();
    pagedPlaced(target);
  }
  changetype<BulkLoad>(progress).allow(target, PIECE_BYTES);
  isContradicted = !operations.bulkLoad(target, entry, changetype<BulkLoad>(progress));
}

function end(result: u32): u32 {
  const entry = converting;
  setConverting(0);
  if (result == CONVERSION_DONE) entrySetPaged(entry, target);
  else if (target != 0) valueDrop(load<u32>(target, HEAD_TAG), ENCODING_PAGED, target);
  target = 0;
  changetype<BulkLoad>(progress).reset();
  return result;
}

/** Converts a piece, and returns a CONVERSION_*. The undo log must be closed. */
export function conversionStep(): u32 {
  if (chosen != 0) setConverting(takeChosen());
  if (converting == 0) return target == 0 ? CONVERSION_NONE : end(CONVERSION_DISTURBED);
  pagedWorkBegin();
  if (!attempt(addPiece, converting, 0)) {
    pagedAbort();
    return end(CONVERSION_FAILED);
  }
  if (isContradicted) return end(CONVERSION_DISTURBED);
  if (changetype<BulkLoad>(progress).isPaused) return CONVERSION_MORE;
  return end(snapshotIsWithin(converting) ? CONVERSION_DISTURBED : CONVERSION_DONE);
}
