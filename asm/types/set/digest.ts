/** Sets in the digests of DEBUG DIGEST (types/digest.ts). */
import { pieceIsFull } from "../../base/digest_piece";
import {
  digestClear,
  digestMix,
  digestMixNumber,
  digestXor,
  digestXorDigest,
} from "../../base/sha1";
import { ENCODING_HASHTABLE, entryEncoding } from "../../keyspace/entry";
import { emittedAt, emittedCount } from "../../structures/dict/dict_scan";
import { memberKey, memberKeyLength } from "../../structures/dict/element";
import { DIGEST_ELEMENT, digestElementExpires, elementNameAdd } from "../digest";
import { addWalkedNames } from "../hash/digest";
import {
  eachEmitted,
  hashEachBegin,
  hashEachName,
  hashEachNext,
  hashEachWhen,
  hashNameLength,
  hashNamePtr,
} from "../hash/each";
import { FIELD_ABSENT, foundWhen, hashFind } from "../hash/hash";
import { setScanRun } from "./commands/sets";
import {
  setEachBegin,
  setEachNext,
  setMemberLength,
  setMemberPtr,
} from "./each";
import { setHas } from "./set";
import { entryIsTimedSet } from "./tag";

/** Adds the members, whose order does not matter. */
export function setDigest(digest: u32, entry: u32): void {
  if (entryIsTimedSet(entry)) return timedSetDigest(digest, entry);
  setEachBegin(entry);
  while (!pieceIsFull() && setEachNext()) digestXor(digest, setMemberPtr(), setMemberLength());
}

/** Expired members count as long as they are there, and members with a TTL count twice. */
function timedSetDigest(digest: u32, entry: u32): void {
  hashEachBegin(entry);
  while (!pieceIsFull() && hashEachNext()) {
    hashEachName();
    digestXor(digest, hashNamePtr(), hashNameLength());
    if (hashEachWhen() == 0) continue;
    digestClear(DIGEST_ELEMENT);
    digestMix(DIGEST_ELEMENT, hashNamePtr(), hashNameLength());
    digestElementExpires();
    digestXorDigest(digest, DIGEST_ELEMENT);
  }
}

export function setDigestMember(digest: u32, entry: u32, name: u32, length: u32): void {
  const isTimed = entryIsTimedSet(entry);
  const exists = isTimed ? hashFind(entry, name, length) != FIELD_ABSENT : setHas(entry, name, length);
  if (exists) digestMixNumber(digest, <u32>(isTimed && foundWhen != 0));
}

export function setScanNames(entry: u32, cursor: f64, count: u32): f64 {
  const next = setScanRun(entry, cursor, count);
  if (entryIsTimedSet(entry)) {
    eachEmitted(entry);
    addWalkedNames();
  } else if (entryEncoding(entry) == ENCODING_HASHTABLE) {
    for (let i: u32 = 0; i < emittedCount; i++) elementNameAdd(memberKey(emittedAt(i)), memberKeyLength(emittedAt(i)));
  } else {
    setEachBegin(entry);
    while (setEachNext()) elementNameAdd(setMemberPtr(), setMemberLength());
  }
  return next;
}
