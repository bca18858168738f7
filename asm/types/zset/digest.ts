/** Sorted sets in the digests of DEBUG DIGEST (types/digest.ts). */
import { piece, pieceEndsAt } from "../../base/digest_piece";
import { F64_TEXT_BYTES_MAX, writeF64Shortest } from "../../base/float_print";
import { digestClear, digestMix, digestXorDigest } from "../../base/sha1";
import { entryEncoding, valuePtr } from "../../keyspace/entry";
import { entryLength } from "../../keyspace/entry_value";
import { DIGEST_ELEMENT } from "../digest";
import {
  walkElementScore,
  walkFrom,
  walkMemberLength,
  walkMemberPtr,
  walkNext,
} from "./walk";

const SCORE_TEXT: u32 = <u32>memory.data(F64_TEXT_BYTES_MAX, 16);

/** Adds the members with their scores; their order does not matter. */
export function zsetDigest(digest: u32, entry: u32): void {
  if (piece.start >= entryLength(entry)) return;
  walkFrom(entryEncoding(entry), valuePtr(entry), <u32>piece.start, false);
  for (let rank = piece.start; walkNext() && !pieceEndsAt(rank); rank++) {
    digestClear(DIGEST_ELEMENT);
    digestMix(DIGEST_ELEMENT, walkMemberPtr(), walkMemberLength());
    const score = walkElementScore();
    // Whether a zero keeps its sign can depend on the encoding.
    const length = writeF64Shortest(SCORE_TEXT, piece.isBounded && score == 0 ? 0 : score);
    digestMix(DIGEST_ELEMENT, SCORE_TEXT, length);
    digestXorDigest(digest, DIGEST_ELEMENT);
  }
}
