/** Joins the deletions of a long script into commands with many keys, which take half the memory. */
import { writeI64 } from "../base/number";
import {
  effectAudience,
  effectDb,
  effectsCount,
  effectsData,
  effectsJoinLast,
  effectsLength,
  effectStart,
} from "./effects_log";

const ARGUMENTS_MAX: u32 = 999;
/** `$3\r\nDEL\r` in lower case, as a little-endian word, and the bits that make it so. */
const NAME: u64 = 0x0d6c65640a0d3324;
const LOWER_CASE: u64 = 0x0020202000000000;
const NAME_BYTES: u32 = 9;
const CR: u8 = 0x0d;

/** The bytes of `*count\r\n`. */
function headerBytes(count: u32): u32 {
  return 4 + <u32>(count > 9) + <u32>(count > 99);
}

/** The number of arguments of the DEL at an address; 0 for another command, or a long one. */
function deletionCount(start: u32): u32 {
  let count: u32 = 0;
  for (let at = start + 1; load<u8>(at) != CR; at++) count = count * 10 + <u32>load<u8>(at) - 0x30;
  return count <= ARGUMENTS_MAX && (load<u64>(start + headerBytes(count)) | LOWER_CASE) == NAME ? count : 0;
}

/** Joins the last two effects if both are DELs from `firstByte` on. The log may then not be truncated between them. */
export function effectsJoinDeletions(firstByte: u32): void {
  const last = effectsCount() - 1;
  if (effectsCount() < 2 || effectStart(last - 1) < firstByte) return;
  if (effectDb(last) != effectDb(last - 1) || effectAudience(last) != effectAudience(last - 1)) return;
  const first = effectsData() + effectStart(last - 1);
  const second = effectsData() + effectStart(last);
  const firstCount = deletionCount(first);
  const secondCount = deletionCount(second);
  const count = firstCount + secondCount - 1;
  if (firstCount == 0 || secondCount == 0 || count > ARGUMENTS_MAX) return;
  const body = first + headerBytes(firstCount);
  const growth = headerBytes(count) - headerBytes(firstCount);
  const keys = second + headerBytes(secondCount) + NAME_BYTES;
  const keyBytes = effectsData() + effectsLength() - keys;
  if (growth != 0) memory.copy(body + growth, body, second - body);
  memory.copy(second + growth, keys, keyBytes);
  store<u16>(first + 1 + writeI64(first + 1, <i64>count), 0x0a0d);
  effectsJoinLast(second + growth + keyBytes - effectsData());
}
