/** Sorted sets in the digests of DEBUG DIGEST (types/digest.ts). */
import { F64_TEXT_BYTES_MAX, writeF64Shortest } from "../../base/float_print";
import { digestClear, digestMix, digestXorDigest } from "../../base/sha1";
import { entryEncoding, valuePtr } from "../../keyspace/entry";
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
  walkFrom(entryEncoding(entry), valuePtr(entry), 0, false);
  while (walkNext()) {
    digestClear(DIGEST_ELEMENT);
    digestMix(DIGEST_ELEMENT, walkMemberPtr(), walkMemberLength());
    const length = writeF64Shortest(SCORE_TEXT, walkElementScore());
    digestMix(DIGEST_ELEMENT, SCORE_TEXT, length);
    digestXorDigest(digest, DIGEST_ELEMENT);
  }
}
