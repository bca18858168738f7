/** Lists in the digests of DEBUG DIGEST (types/digest.ts). */
import { digestMix } from "../../base/sha1";
import { listWalk, listWalkLength, listWalkNext, listWalkPtr } from "./figures";

/** Adds the elements in order; false when out of memory. */
export function listDigest(digest: u32, entry: u32): bool {
  listWalk(entry);
  let found = listWalkNext();
  for (; found > 0; found = listWalkNext()) {
    digestMix(digest, listWalkPtr(), listWalkLength());
  }
  return found == 0;
}
