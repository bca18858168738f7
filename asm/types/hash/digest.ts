/** Hashes in the digests of DEBUG DIGEST (types/digest.ts). */
import { digestClear, digestMix, digestXorDigest } from "../../base/sha1";
import { DIGEST_ELEMENT, digestElementExpires } from "../digest";
import {
  hashEachBegin,
  hashEachName,
  hashEachNext,
  hashEachValue,
  hashEachWhen,
  hashNameLength,
  hashNamePtr,
} from "./each";
import { hashValueLength, hashValuePtr } from "./hash";

/** Adds the fields, whose order does not matter. */
export function hashDigest(digest: u32, entry: u32): void {
  hashEachBegin(entry);
  while (hashEachNext()) {
    digestClear(DIGEST_ELEMENT);
    hashEachName();
    digestMix(DIGEST_ELEMENT, hashNamePtr(), hashNameLength());
    hashEachValue();
    digestMix(DIGEST_ELEMENT, hashValuePtr(), hashValueLength());
    if (hashEachWhen() != 0) digestElementExpires();
    digestXorDigest(digest, DIGEST_ELEMENT);
  }
}
