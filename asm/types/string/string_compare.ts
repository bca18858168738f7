/** Comparing the strings that entries hold, without a copy. */
import { bytesEqual } from "../../base/bytes";
import { xxh3 } from "../../base/xxh3";
import { stringLength, stringView, viewLength, viewPtr } from "./string";

/** Whether an entry holds these bytes. */
export function stringIs(entry: u32, ptr: u32, length: u32): bool {
  if (stringLength(entry) != length) return false;
  stringView(entry);
  return bytesEqual(viewPtr, ptr, length);
}

/** XXH3 of the string an entry holds. */
export function stringDigest(entry: u32): u64 {
  stringView(entry);
  return xxh3(viewPtr, viewLength);
}
