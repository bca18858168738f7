/** Strings in digests (types/digest.ts). */
import { piece, pieceClip } from "../../base/digest_piece";
import { digestFeed, digestMixInput, digestOpen } from "../../base/sha1";
import { entryIsPaged, valuePtr } from "../../keyspace/entry";
import { entryLength } from "../../keyspace/entry_value";
import { pagedFeed, pagedRead } from "../../paged/bytes";
import { HEADER_BYTES, hllLooksRight, REGISTERS, union, unionClear, unionMerge } from "../../structures/hyperloglog";
import { stringView } from "./string";

const header: u32 = <u32>memory.data(HEADER_BYTES, 16);
/** A sparse HyperLogLog takes at most two bytes per register. */
const HYPERLOGLOG_BYTES_MAX: u32 = HEADER_BYTES + 2 * REGISTERS;

/** Puts the registers of a valid HyperLogLog into the union; false for any other string. */
function readRegisters(entry: u32, length: u32): bool {
  if (length < HEADER_BYTES || length > HYPERLOGLOG_BYTES_MAX) return false;
  if (entryIsPaged(entry)) pagedRead(valuePtr(entry), 0, HEADER_BYTES, header);
  if (!hllLooksRight(entryIsPaged(entry) ? header : stringView(entry), length)) return false;
  unionClear();
  return unionMerge(stringView(entry), length);
}

/** In a piece, only the registers of a HyperLogLog count: its encoding and its cached count are each node's own. */
export function stringDigest(digest: u32, entry: u32): void {
  const length = entryLength(entry);
  digestOpen();
  if (piece.isBounded && readRegisters(entry, length)) digestFeed(union, REGISTERS);
  else {
    const span = pieceClip(length);
    if (entryIsPaged(entry)) pagedFeed(valuePtr(entry), span >> 32, <u32>span);
    else digestFeed(stringView(entry) + <u32>(span >> 32), <u32>span);
  }
  digestMixInput(digest);
}
