/** Sets in the digests of DEBUG DIGEST (types/digest.ts). */
import {
  digestClear,
  digestMix,
  digestXor,
  digestXorDigest,
} from "../../base/sha1";
import { DIGEST_ELEMENT, digestElementExpires } from "../digest";
import {
  hashEachBegin,
  hashEachName,
  hashEachNext,
  hashEachWhen,
  hashNameLength,
  hashNamePtr,
} from "../hash/each";
import {
  setEachBegin,
  setEachNext,
  setMemberLength,
  setMemberPtr,
} from "./each";
import { entryIsTimedSet } from "./tag";

/** Adds the members, whose order does not matter. */
export function setDigest(digest: u32, entry: u32): void {
  if (entryIsTimedSet(entry)) return timedSetDigest(digest, entry);
  setEachBegin(entry);
  while (setEachNext()) digestXor(digest, setMemberPtr(), setMemberLength());
}

/** Expired members count as long as they are there, and members with a TTL count twice. */
function timedSetDigest(digest: u32, entry: u32): void {
  hashEachBegin(entry);
  while (hashEachNext()) {
    hashEachName();
    digestXor(digest, hashNamePtr(), hashNameLength());
    if (hashEachWhen() == 0) continue;
    digestClear(DIGEST_ELEMENT);
    digestMix(DIGEST_ELEMENT, hashNamePtr(), hashNameLength());
    digestElementExpires();
    digestXorDigest(digest, DIGEST_ELEMENT);
  }
}
