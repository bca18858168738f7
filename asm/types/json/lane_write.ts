/**
 * Kernels of the fast lane that change one place of a packed document. Each puts together a
 * piece of canonical text, and splices it in.
 */
import { bytesCopy, bytesIndexOf } from "../../base/bytes";
import { parsedF64, parseF64 } from "../../base/float_parse";
import { F64_TEXT_BYTES_MAX, writeF64 } from "../../base/float_print";
import { parsedI64, parseI64, writeI64 } from "../../base/number";
import { addKeepingKernel } from "../../commands/kernels";
import { ELEMENTS_MAX, hasMemory, KEY_ABSENT, laneDb, propagate, touchFound } from "../../commands/lane_common";
import { argWord, WORD_NX, WORD_XX } from "../../commands/lane_words";
import { effectsRecording } from "../../keyspace/effects_log";
import { argLength, argPtr, frameArgc } from "../../resp/frame";
import { replyArray, replyBulk, replyDouble, replyInteger, replyOk, replyProtocol } from "../../resp/reply";
import { jsonCanonicalize, jsonUncheckedCount } from "./canonical";
import { JSON_PADDING_BYTES } from "./constants";
import { jsonHandle, jsonNew, jsonTextLength, jsonTextNew } from "./json";
import { jsonEditedBytesMax, jsonSplice, jsonStore } from "./json_edit";
import { isPlainString, peekPlace, replyCount, replyMatch, target } from "./lane_read";
import { byteAt, countMembers, enterElement, isClosing, isRootPath, Match, place, SCANNED_BYTES_MAX, valueEnd } from "./place";
import { jsonSeekName } from "./scan";
import { COLON, COMMA, LETTER_E, OPEN_BRACKET, POINT, WORD_FALS, WORD_TRUE, ZERO } from "./syntax";

/** Announces that a JSON command will be propagated as it came; false if a replica needs it translated. */
// @ts-ignore: declared by the host
@external("host", "announceJson")
declare function hostAnnounceJson(): bool;

/** Deeper values are left to the handler, which knows the limit. */
const LEVELS_MAX: u32 = 64;

const piece: u32 = <u32>memory.data(SCANNED_BYTES_MAX + 2 * JSON_PADDING_BYTES, 16);
let pieceBytes: u32 = 0;
const digits: u32 = <u32>memory.data(F64_TEXT_BYTES_MAX + 2);

function addByte(byte: u32): void {
  store<u8>(piece + pieceBytes++, <u8>byte);
}

/** Adds the canonical form of a JSON text; false if the core cannot tell it. */
function addValue(ptr: u32, length: u32): bool {
  if (<u64>pieceBytes + <u64>length > <u64>SCANNED_BYTES_MAX) return false;
  bytesCopy(piece + pieceBytes + JSON_PADDING_BYTES, ptr, length);
  const bytes = jsonCanonicalize(piece + pieceBytes, length, LEVELS_MAX);
  pieceBytes += bytes;
  return bytes != 0 && jsonUncheckedCount() == 0;
}

function addArgument(index: u32): bool {
  return addValue(argPtr(index), argLength(index));
}

/** `peekPlace` for a document without a tree. The piece becomes empty. */
function beginEdit(argcMin: u32, argcMax: u32): Match {
  const match = peekPlace(argcMin, argcMax);
  pieceBytes = 0;
  return match == Match.Declined || jsonHandle(target) != 0 ? Match.Declined : match;
}

function mayStore(textBytes: u32): bool {
  return hasMemory() && <f64>textBytes <= jsonEditedBytesMax() && (!effectsRecording() || hostAnnounceJson());
}

/** Replaces a range of the text with the piece, or with its bytes from an offset on. */
function commit(start: u32, end: u32, offset: u32 = 0): bool {
  const bytes = pieceBytes - offset;
  if (!mayStore(jsonTextLength(place.text) - (end - start) + bytes)) return false;
  if (!jsonSplice(laneDb, target, start, end, piece + offset, bytes)) return false;
  touchFound(target);
  propagate();
  return true;
}

function create(): bool {
  const text = mayStore(pieceBytes) ? jsonTextNew(pieceBytes) : 0;
  if (text == 0) return false;
  bytesCopy(text, piece, pieceBytes);
  const document = jsonNew(0, text, 0);
  if (document == 0 || jsonStore(laneDb, argPtr(1), argLength(1), document) == 0) return false;
  propagate();
  return true;
}

function addMember(): bool {
  if (place.separator != place.parent + 1) addByte(COMMA);
  bytesCopy(piece + pieceBytes, jsonSeekName(), place.nameBytes);
  pieceBytes += place.nameBytes;
  addByte(COLON);
  return addArgument(3) && commit(place.separator, place.separator);
}

/** Removes the member, whose value has this end, with one of its commas. */
function removeMember(end: u32): bool {
  return place.separator != place.parent
    ? commit(place.separator, end)
    : commit(place.separator + 1, isClosing(end) ? end : end + 1);
}

function laneSet(): bool {
  const match = beginEdit(4, 5);
  if (frameArgc == 5 && argWord(4) != (match == Match.Found ? WORD_XX : WORD_NX)) return false;
  let isStored = false;
  if (match == Match.Found) isStored = addArgument(3) && commit(place.start, valueEnd());
  else if (match == Match.Missing) isStored = addMember();
  else if (target == KEY_ABSENT) isStored = isRootPath() && addArgument(3) && create();
  if (isStored) replyOk();
  return isStored;
}

function laneDel(): bool {
  if (beginEdit(3, 3) != Match.Found || place.start == 0) return false;
  const end = valueEnd();
  const emptiesRoot = place.separator == 0 && isClosing(end);
  if (emptiesRoot || !removeMember(end)) return false;
  replyInteger(1);
  return true;
}

/** Replaces the number in the piece with its sum with another; false if that is unusual. */
function addToPiece(ptr: u32, length: u32): bool {
  const operandBytes = pieceBytes;
  pieceBytes = 0;
  if (parseI64(piece, operandBytes)) {
    const operand = parsedI64();
    if (parseI64(ptr, length)) {
      const sum = parsedI64() + operand;
      pieceBytes = writeI64(piece, sum);
      return (sum < parsedI64()) == (operand < 0);
    }
  }
  if (!parseF64(piece, operandBytes, 0)) return false;
  const addend = parsedF64();
  if (!parseF64(ptr, length, 0) || parsedF64() + addend == 0) return false;
  let bytes = writeF64(digits, parsedF64() + addend);
  if (bytesIndexOf(digits, bytes, POINT) == bytes) {
    store<u8>(digits + bytes++, POINT);
    store<u8>(digits + bytes++, ZERO);
  }
  // This accepts only digits so few that every printer of shortest digits agrees on them.
  return addValue(digits, bytes);
}

function laneNumincrby(): bool {
  if (beginEdit(4, 4) != Match.Found || !addArgument(3)) return false;
  const end = valueEnd();
  if (!addToPiece(place.text + place.start, end - place.start) || !commit(place.start, end)) return false;
  if (replyProtocol() == 2) replyMatch(piece, pieceBytes);
  else {
    replyArray(1);
    if (parseI64(piece, pieceBytes)) replyInteger(parsedI64());
    else replyDouble(parseF64(piece, pieceBytes, 0) ? parsedF64() : unreachable());
  }
  return true;
}

function laneToggle(): bool {
  if (beginEdit(3, 3) != Match.Found) return false;
  const wasTrue = byteAt(place.start) == (WORD_TRUE & 255);
  if (!wasTrue && byteAt(place.start) != (WORD_FALS & 255)) return false;
  store<u32>(piece, wasTrue ? WORD_FALS : WORD_TRUE);
  pieceBytes = 4;
  if (wasTrue) addByte(LETTER_E);
  if (!commit(place.start, valueEnd())) return false;
  if (place.isLegacy) replyBulk(piece, pieceBytes);
  else replyCount(wasTrue ? 0 : 1);
  return true;
}

function laneStrappend(): bool {
  if (beginEdit(4, 4) != Match.Found || !addArgument(3) || !isPlainString(piece, pieceBytes)) return false;
  const end = valueEnd();
  const length = end - place.start;
  if (!isPlainString(place.text + place.start, length) || !commit(end - 1, end, 1)) return false;
  replyCount(length + pieceBytes - 4);
  return true;
}

function laneArrappend(): bool {
  if (beginEdit(4, ELEMENTS_MAX) != Match.Found || byteAt(place.start) != OPEN_BRACKET) return false;
  let count = countMembers();
  for (let i: u32 = 3; i < frameArgc; i++) {
    if (count++ != 0) addByte(COMMA);
    if (!addArgument(i)) return false;
  }
  if (!commit(place.closing, place.closing)) return false;
  replyCount(count);
  return true;
}

function laneArrpop(): bool {
  if (beginEdit(2, 4) != Match.Found || byteAt(place.start) != OPEN_BRACKET) return false;
  if (frameArgc == 4 && !parseI64(argPtr(3), argLength(3))) return false;
  let index: i64 = frameArgc == 4 ? parsedI64() : -1;
  if (index < 0) index += <i64>countMembers();
  if (<u64>index > <u64>SCANNED_BYTES_MAX || !enterElement(<u32>index)) return false;
  const end = valueEnd();
  // The piece stays empty, and its buffer keeps the element for the reply.
  bytesCopy(piece, place.text + place.start, end - place.start);
  if (!removeMember(end)) return false;
  if (!place.isLegacy) replyArray(1);
  replyBulk(piece, end - place.start);
  return true;
}

export function addJsonWritingKernels(): void {
  addKeepingKernel("json.set", laneSet);
  addKeepingKernel("json.del", laneDel);
  addKeepingKernel("json.forget", laneDel);
  addKeepingKernel("json.numincrby", laneNumincrby);
  addKeepingKernel("json.toggle", laneToggle);
  addKeepingKernel("json.strappend", laneStrappend);
  addKeepingKernel("json.arrappend", laneArrappend);
  addKeepingKernel("json.arrpop", laneArrpop);
}
