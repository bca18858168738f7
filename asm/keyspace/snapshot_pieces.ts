/** The value that a snapshot is writing piece by piece. It must not change until the last piece. */
import { pagedOperations } from "../paged/operations";
import { stringPiecesCompress } from "../rdb/long_string";
import { recordBegin } from "../rdb/record";
import { goOnAt, part, place } from "../rewrite/progress";
import { commandsPiece } from "../rewrite/record";
import { entryType } from "./entry";

let isValueBegun: bool = false;
let rdbType: u32 = 0;
let nextPart: u32 = 0;
let nextPlace: u32 = 0;

/** The next piece is the first of another value. */
export function valueReset(): void {
  isValueBegun = false;
  nextPart = nextPlace = 0;
  stringPiecesCompress(false);
}

/** Writes the next piece as RDB or as commands; true while more remain. A paged value can throw. */
export function valueWritePiece(db: u32, entry: u32, asRdb: bool): bool {
  if (asRdb && !isValueBegun) rdbType = recordBegin(db, entry);
  isValueBegun = true;
  goOnAt(nextPart, nextPlace);
  stringPiecesCompress(asRdb);
  const hasMore = asRdb ? pagedOperations(entryType(entry)).savePiece(entry, rdbType) : commandsPiece(db, entry);
  stringPiecesCompress(false);
  nextPart = part;
  nextPlace = place;
  return hasMore;
}
