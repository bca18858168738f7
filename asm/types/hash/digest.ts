/** Hashes in the digests of DEBUG DIGEST (types/digest.ts). */
import { pieceIsFull } from "../../base/digest_piece";
import { digestClear, digestMix, digestMixNumber, digestXorDigest } from "../../base/sha1";
import { entryEncoding } from "../../keyspace/entry";
import { DIGEST_ELEMENT, digestElementExpires, elementNameAdd } from "../digest";
import { hashScanRun } from "./commands/hashes";
import {
  eachEmitted,
  hashEachBegin,
  hashEachName,
  hashEachNext,
  hashEachValue,
  hashEachWhen,
  hashNameLength,
  hashNamePtr,
} from "./each";
import { FIELD_ABSENT, foundWhen, hashFind, hashFoundView, hashValueLength, hashValuePtr } from "./hash";
import { isLargeEncoding } from "./limits";

/** Adds the fields, whose order does not matter. */
export function hashDigest(digest: u32, entry: u32): void {
  hashEachBegin(entry);
  while (!pieceIsFull() && hashEachNext()) {
    digestClear(DIGEST_ELEMENT);
    hashEachName();
    digestMix(DIGEST_ELEMENT, hashNamePtr(), hashNameLength());
    hashEachValue();
    digestMix(DIGEST_ELEMENT, hashValuePtr(), hashValueLength());
    if (hashEachWhen() != 0) digestElementExpires();
    digestXorDigest(digest, DIGEST_ELEMENT);
  }
}

export function hashDigestField(digest: u32, entry: u32, name: u32, length: u32): void {
  if (hashFind(entry, name, length) == FIELD_ABSENT) return;
  digestMixNumber(digest, <u32>(foundWhen != 0));
  hashFoundView(entry);
  digestMix(digest, hashValuePtr(), hashValueLength());
}

export function hashScanNames(entry: u32, cursor: f64, count: u32): f64 {
  const next = hashScanRun(entry, cursor, count);
  if (isLargeEncoding(entryEncoding(entry))) eachEmitted(entry);
  else hashEachBegin(entry);
  addWalkedNames();
  return next;
}

/** Collects the names of the walk that has been begun. */
export function addWalkedNames(): void {
  while (hashEachNext()) {
    hashEachName();
    elementNameAdd(hashNamePtr(), hashNameLength());
  }
}
