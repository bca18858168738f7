/** Lists in the digests of DEBUG DIGEST (types/digest.ts). */
import { piece, pieceEndsAt } from "../../base/digest_piece";
import { digestMix } from "../../base/sha1";
import { entryLength } from "../../keyspace/entry_value";
import { listWalk, listWalkEnd, listWalkLength, listWalkNext, listWalkPtr } from "./figures";

/** Adds the elements in order; false when out of memory. */
export function listDigest(digest: u32, entry: u32): bool {
  if (piece.start >= entryLength(entry)) return true;
  listWalk(entry, <u32>piece.start);
  let found = listWalkNext();
  for (let index = piece.start; found > 0 && !pieceEndsAt(index++); found = listWalkNext()) {
    digestMix(digest, listWalkPtr(), listWalkLength());
  }
  listWalkEnd();
  return found >= 0;
}
