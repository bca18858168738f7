/**
 * Extracts a large collection as commands that add some of its elements each, so that the
 * host never holds all of it and no command blocks a server for long. Each piece is decoded
 * as a short value (load_pieces.ts), which its type rewrites to the output (out.ts) as RESP.
 */
import { free } from "../base/memory";
import { entryBody, entryEncoding, entryNew, valuePtr } from "../keyspace/entry";
import { itemsOf } from "../rewrite/items";
import { goOnAt } from "../rewrite/progress";
import { entryOperations, operationsOf, typeOfRdbType } from "../types/table";
import { at, inputBegin } from "./input";
import { keyType, loadName, loadNameLength } from "./load";
import { piece, piecesClose, piecesOpen, piecesRead, piecesUnread } from "./load_pieces";
import { hasElements, hasTrailer, measure, measureTrailer } from "./measure";
import { outFailed, rdbOutLength, rdbOutReset } from "./out";
import { problem, PROBLEM_EMPTY, PROBLEM_MEMORY, problemNote } from "./problem";

let isFirstPiece: bool = false;
let isTrailerBegun: bool = false;

/** Begins the value of the key that was just read; false if it has no pieces, or a problem. */
export function piecesBegin(isForAikv: bool): bool {
  isFirstPiece = true;
  isTrailerBegun = false;
  if (!hasElements(keyType)) return false;
  const isDivisible = operationsOf(typeOfRdbType(keyType)).isDivisible;
  return (isDivisible ? isDivisible(keyType, isForAikv) : isForAikv) && piecesOpen(keyType, 0);
}

/** Writes the commands that add a value to the key, or those up to where `isDone` says so. */
export function rewritePiece(encoding: u32, value: u32, isDone: () => bool): void {
  const entry = entryNew(loadName(), loadNameLength(), <u32>typeOfRdbType(keyType) | encoding << 4, 0, 8);
  if (entry == 0) return problemNote(PROBLEM_MEMORY);
  store<u64>(entryBody(entry), value);
  itemsOf(entry);
  goOnAt(0, 0);
  while (entryOperations(entry).rewrite(entry) && !isDone());
  free(entry);
  if (outFailed()) problemNote(PROBLEM_MEMORY);
}

/** Whether all of a trailer is in the window. Each call examines only the new bytes. */
function hasWholeTrailer(ptr: u32, length: u32): bool {
  if (!isTrailerBegun) measureTrailer(keyType);
  isTrailerBegun = true;
  measure(ptr, length);
  return problem == 0;
}

/**
 * Writes the commands for the next elements that are complete in a window, and returns the
 * bytes that they take there. It is PROBLEM_SHORT if there is not even one.
 */
export function piecesNext(ptr: u32, length: u32): u32 {
  rdbOutReset();
  if (hasTrailer(keyType) && piecesUnread == 1 && !hasWholeTrailer(ptr, length)) return 0;
  inputBegin(ptr, length);
  if (!piecesRead()) return 0;
  const consumed = at - ptr;
  const extractPiece = operationsOf(typeOfRdbType(keyType)).extractPiece;
  if (extractPiece) extractPiece(isFirstPiece);
  else if (piece != 0) rewritePiece(entryEncoding(piece), valuePtr(piece), (): bool => false);
  isFirstPiece = false;
  if (piecesUnread != 0) return consumed;
  // The host recognizes the end of a value by its last command.
  if (rdbOutLength() == 0) problemNote(PROBLEM_EMPTY);
  piecesClose();
  return consumed;
}
