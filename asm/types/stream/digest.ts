/** Streams in the digests of DEBUG DIGEST (types/digest.ts). */
import { piece, pieceEndsAt } from "../../base/digest_piece";
import { writeU64 } from "../../base/number";
import { digestMix } from "../../base/sha1";
import { lpLength, lpPtr, lpView } from "../../structures/listpack";
import {
  cursorNext,
  cursorStart,
  entryFields,
  entryMs,
  entrySeq,
  fieldName,
  fieldNext,
  fieldsStart,
  fieldValue,
} from "./cursor";

/** Two numbers of 64 bits and a dot. */
const ID_TEXT: u32 = <u32>memory.data(48, 16);

function mixElement(digest: u32, element: u32): void {
  lpView(element);
  digestMix(digest, lpPtr, lpLength);
}

/** Adds the IDs, fields and values in order; not the groups. */
export function streamDigest(digest: u32, stream: u32): void {
  cursorStart(stream, piece.start, piece.startSequence, u64.MAX_VALUE, u64.MAX_VALUE, false);
  while (cursorNext() && !pieceEndsAt(entryMs, entrySeq)) {
    let length = writeU64(ID_TEXT, entryMs);
    store<u8>(ID_TEXT + length++, 0x2e);
    digestMix(digest, ID_TEXT, length + writeU64(ID_TEXT + length, entrySeq));
    for (let i: u32 = 0; i < entryFields; i++) {
      if (i == 0) fieldsStart();
      else fieldNext();
      mixElement(digest, fieldName());
      mixElement(digest, fieldValue());
    }
  }
  if (!piece.hasMore) return;
  cursorStart(stream, 0, 0, u64.MAX_VALUE, u64.MAX_VALUE, true);
  if (cursorNext()) piece.last = entryMs;
}
