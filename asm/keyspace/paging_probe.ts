/** Reading the pages that a command will need for an element, before it runs. */
import { parsedF64, parseF64 } from "../base/float_parse";
import { blindProbesBegin } from "../paged/blind";
import { pagedOperations } from "../paged/operations";
import { argLength, argPtr, frameArgc } from "../resp/frame";
import { databaseDict } from "./database";
import { keysFind } from "./database_keys";
import { entryIsPaged, entryType, valuePtr } from "./entry";
import { keyHash } from "./key_hash";
import { undoOpen } from "./undo";

/** The entry of the key at an argument, if it is in memory and can be probed; else 0. */
export function pagingProbed(db: u32, keyIndex: u32): u32 {
  if (undoOpen) return 0;
  const key = argPtr(keyIndex);
  const length = argLength(keyIndex);
  const entry = keysFind(databaseDict(db), key, length, keyHash(key, length));
  if (entry == 0 || !entryIsPaged(entry) || !pagedOperations(entryType(entry)).probe) return 0;
  blindProbesBegin();
  return entry;
}

/**
 * Reads the pages for the element that an argument names, with the score at another
 * argument, or 0 for none. It changes nothing, and skips the pages that cannot be had.
 */
export function pagingProbe(entry: u32, nameIndex: u32, scoreIndex: u32): void {
  const probe = pagedOperations(entryType(entry)).probe;
  const hasScore = scoreIndex != 0 && parseF64(argPtr(scoreIndex), argLength(scoreIndex), 0);
  if (probe) probe(valuePtr(entry), argPtr(nameIndex), argLength(nameIndex), hasScore ? parsedF64() : NaN);
}

/** The `probe` of a kernel whose argument 2 names an element. */
export function probeElement(entry: u32): void {
  if (frameArgc < 3) return;
  blindProbesBegin();
  pagingProbe(entry, 2, 0);
}
