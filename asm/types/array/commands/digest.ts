/** Arrays in the fingerprints of DEBUG DIGEST. */
import { piece, pieceEndsAt } from "../../../base/digest_piece";
import { digestMix } from "../../../base/sha1";
import { writeU64 } from "../../../base/number";
import { walkBegin, walkIndex, walkNext, walkWord } from "../array";
import { arrayOf, INDEX_MAX } from "../layout";
import { textLength, textPtr, wordView } from "../word";

const TEXT: u32 = <u32>memory.data(40, 16);
/** Text that Redis mixes in for each hole: "(null)", but for its end. */
const HOLE: u32 = <u32>memory.data<u8>([0x28, 0x6e, 0x75, 0x6c, 0x6c, 0x29]);
const HOLE_BYTES: u32 = 6;
/** More holes in a row count as their number: Redis would not come to an end. */
const HOLES_MAX: u64 = 1 << 16;

/** Adds an entry's array to a digest, value by value. */
export function arrayDigest(digest: u32, entry: u32): void {
  let expected = piece.start;
  walkBegin(arrayOf(entry), piece.start, INDEX_MAX);
  while (walkNext() && !pieceEndsAt(expected)) {
    const holes = walkIndex - expected;
    if (holes > HOLES_MAX || piece.isBounded) digestMix(digest, TEXT, writeU64(TEXT, holes));
    else {
      for (let i: u64 = 0; i < holes; i++) digestMix(digest, HOLE, HOLE_BYTES);
    }
    wordView(walkWord);
    digestMix(digest, textPtr, textLength);
    expected = walkIndex + 1;
  }
  if (!piece.hasMore) return;
  walkBegin(arrayOf(entry), INDEX_MAX, 0);
  if (walkNext()) piece.last = walkIndex;
}
