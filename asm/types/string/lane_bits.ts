/** Kernels of the fast lane for bitmaps and HyperLogLogs. */
import { parsedI64, parseI64 } from "../../base/number";
import {
  areShort,
  countInRange,
  ELEMENTS_MAX,
  find,
  hasMemory,
  KEY_ABSENT,
  KEY_OTHER,
  laneDb,
  propagate,
  rangeStart,
  readRange,
  VALUE_BYTES_MAX,
} from "../../commands/lane_common";
import { isSign } from "../../commands/lane_words";
import { touch } from "../../keyspace/clock";
import { valuePtr } from "../../keyspace/entry";
import { countLookup } from "../../keyspace/keyspace";
import { argLength, argPtr, frameArgc } from "../../resp/frame";
import { replyInteger } from "../../resp/reply";
import { isCached } from "../../structures/hyperloglog";
import { BIT_CHANGED, bitmapSet, stringByte, stringCountBits, stringFindBit } from "./bitmap";
import { hllAdd, hllCheck, hllCount, hllCountReply } from "./commands/hyperloglog";
import { findStringToRead, peekString } from "./lane";
import { stringLength } from "./string";
import { hasOwnBlock } from "./string_edit";

/** The options that the kernels follow. Until the host has set them, the kernels that need them bail. */
let stringBytesMax: u32 = 0;
let sparseBytesMax: u32 = 0;

/** Sets `proto-max-bulk-len` and `hll-sparse-max-bytes`. */
export function stringLimits(stringBytes: u32, sparseBytes: u32): void {
  stringBytesMax = stringBytes;
  sparseBytesMax = sparseBytes;
}

/** The bit offset at argument 2; negative if it is none that a string may have. */
function readOffset(): i64 {
  if (!parseI64(argPtr(2), argLength(2))) return -1;
  return parsedI64() >> 3 < <i64>stringBytesMax ? parsedI64() : -1;
}

export function laneGetbit(): bool {
  if (frameArgc != 3) return false;
  const offset = readOffset();
  if (offset < 0) return false;
  const entry = findStringToRead(u32.MAX_VALUE);
  if (entry == KEY_OTHER) return false;
  const byte = entry == KEY_ABSENT ? 0 : stringByte(entry, <u32>(offset >> 3));
  replyInteger(<i64>(byte >> 7 - (<u32>offset & 7) & 1));
  return true;
}

/** SETBIT that changes a string in place. */
export function laneSetbit(): bool {
  if (frameArgc != 4 || !hasMemory()) return false;
  const offset = readOffset();
  const on = isSign(3, 0x31);
  if (offset < 0 || !on && !isSign(3, 0x30)) return false;
  const entry = peekString(u32.MAX_VALUE);
  if (entry == KEY_ABSENT || entry == KEY_OTHER) return false;
  const byte = <u32>(offset >> 3);
  if (!hasOwnBlock(entry) || byte >= stringLength(entry)) return false;
  touch(entry);
  const result = bitmapSet(laneDb, argPtr(1), argLength(1), entry, byte, <u32>offset & 7, on);
  if (result < 0) return false;
  if ((result & BIT_CHANGED) != 0) propagate();
  replyInteger(result & 1);
  return true;
}

/** BITCOUNT of a whole string, or of a range of bytes whose end is not negative. */
export function laneBitcount(): bool {
  const hasRange = frameArgc == 4;
  if (hasRange ? !readRange() || parsedI64() < 0 : frameArgc != 2) return false;
  const entry = findStringToRead(VALUE_BYTES_MAX);
  if (entry == KEY_OTHER) return false;
  const length: i64 = entry == KEY_ABSENT ? 0 : <i64>stringLength(entry);
  const bits = <f64>((hasRange ? countInRange(length) : length) << 3);
  const first = hasRange ? <f64>rangeStart * 8 : 0;
  replyInteger(bits == 0 ? 0 : <i64>stringCountBits(entry, first, first + bits - 1));
  return true;
}

/** BITPOS in a whole string. */
export function laneBitpos(): bool {
  if (frameArgc != 3) return false;
  const isSet = isSign(2, 0x31);
  if (!isSet && !isSign(2, 0x30)) return false;
  const entry = findStringToRead(VALUE_BYTES_MAX);
  if (entry == KEY_OTHER) return false;
  const bits = entry == KEY_ABSENT ? 0 : <f64>stringLength(entry) * 8;
  const found = bits == 0 ? -1 : stringFindBit(entry, 0, bits - 1, isSet);
  // Zeros follow the string, unless it is there and empty.
  const isOpen = !isSet && (bits != 0 || entry == KEY_ABSENT);
  replyInteger(<i64>(found < 0 && isOpen ? bits : found));
  return true;
}

/** `peekString` that is the handler's also if it is no HyperLogLog in a block of its own. */
function peekHyperLogLog(): u32 {
  const entry = peekString(VALUE_BYTES_MAX);
  return entry > KEY_OTHER && !(hasOwnBlock(entry) && hllCheck(entry)) ? KEY_OTHER : entry;
}

export function lanePfadd(): bool {
  if (frameArgc < 3 || frameArgc > ELEMENTS_MAX || stringBytesMax == 0) return false;
  if (!hasMemory() || !areShort()) return false;
  const entry = peekHyperLogLog();
  if (entry == KEY_OTHER) return false;
  const changes = hllAdd(laneDb, entry, sparseBytesMax);
  if (changes < 0) return false;
  // A change may have moved the entry.
  if (entry != KEY_ABSENT) touch(changes == 0 ? entry : find(1));
  if (changes != 0) propagate();
  replyInteger(changes != 0 ? 1 : 0);
  return true;
}

/** PFCOUNT of one key whose cardinality is cached, which changes nothing. */
export function lanePfcount(): bool {
  if (frameArgc != 2) return false;
  const entry = peekHyperLogLog();
  if (entry == KEY_ABSENT || entry == KEY_OTHER || !isCached(valuePtr(entry))) return false;
  touch(entry);
  countLookup(true);
  hllCount(laneDb, entry);
  hllCountReply();
  return true;
}
