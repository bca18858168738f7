/** Comparing the strings that entries hold. */
import { bytesEqual } from "../../base/bytes";
import { xxh3 } from "../../base/xxh3";
import { entryIsPaged } from "../../keyspace/entry";
import { spanPtr } from "../../paged/bytes";
import { scratchFreeAll } from "../../paged/scratch";
import { stringLength, stringSpan, stringView, viewLength, viewPtr } from "./string";

function areZeros(ptr: u32, length: u32): bool {
  return load<u8>(ptr) == 0 && bytesEqual(ptr, ptr + 1, length - 1);
}

/** Whether an entry holds these bytes. */
export function stringIs(entry: u32, ptr: u32, length: u32): bool {
  if (stringLength(entry) != length) return false;
  for (let at: u32 = 0; at < length;) {
    const bytes = stringSpan(entry, at, length - at);
    if (!(spanPtr != 0 ? bytesEqual(spanPtr, ptr + at, bytes) : areZeros(ptr + at, bytes))) return false;
    at += bytes;
  }
  return true;
}

/** XXH3 of the string an entry holds. */
export function stringDigest(entry: u32): u64 {
  stringView(entry);
  const digest = xxh3(viewPtr, viewLength);
  if (entryIsPaged(entry)) scratchFreeAll();
  return digest;
}
