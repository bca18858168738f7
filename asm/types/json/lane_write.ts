/**
 * Kernels of the fast lane that change one place of a document's text. Each puts together
 * canonical bytes in the output of canonical.ts, and splices them in.
 */
import { F64_ALLOW_RANGE, parsedF64, parseF64 } from "../../base/float_parse";
import { parsedI64, parsedU64, parseI64, parseU64, writeI64 } from "../../base/number";
import { addKeepingKernel } from "../../commands/kernels";
import { ELEMENTS_MAX, hasMemory, KEY_ABSENT, laneDb, propagate, touchFound } from "../../commands/lane_common";
import { argWord, WORD_NX, WORD_XX } from "../../commands/lane_words";
import { effectsRecording } from "../../keyspace/effects_log";
import { argLength, argPtr, frameArgc } from "../../resp/frame";
import { replyArray, replyBulk, replyDouble, replyInteger, replyOk, replyProtocol } from "../../resp/reply";
import { output, outputAdd, outputAddByte, outputAddJson, outputBytes, outputReserve, outputReset } from "./canonical";
import { JSON_STRING_BYTES_MAX, JSON_TEXT_BYTES_MAX } from "./constants";
import { peekPlace, replyCount, replyMatch, stringLength, target } from "./lane_read";
import { DOUBLE_BYTES_MAX, writeDouble } from "./number";
import { fragmentSplice, jsonFragmentBytes, jsonPagesTextLength, jsonPagesTouch, jsonPagingBytes, stringExtend } from "./paged";
import { countEscapeBytes } from "./piece";
import {
  byteAt,
  countMembers,
  enterElement,
  isClosing,
  isRootPath,
  lastName,
  Match,
  place,
  SCANNED_BYTES_MAX,
  valueEnd,
} from "./place";
import { jsonTextLength, jsonTextOf, jsonTextRead, jsonTextRelease, textBorrow } from "./rope";
import { COLON, COMMA, LETTER_E, OPEN_BRACKET, QUOTE, WORD_FALS, WORD_TRUE } from "./syntax";
import { jsonSplice, jsonStore } from "./write";

/** Announces that a JSON command will be propagated as it came; false if a replica needs it translated. */
// @ts-ignore: declared by the host
@external("host", "announceJson")
declare function hostAnnounceJson(): bool;

/** Deeper values are left to the handler, which knows the limit. */
const LEVELS_MAX: u32 = 64;

/** A number or a word on its way into the text. */
const token: u32 = <u32>memory.data(DOUBLE_BYTES_MAX + 1);

/** The longest text, or fragment, that a kernel may leave. */
function textBytesMax(): f64 {
  if (target == KEY_ABSENT || place.pages == 0) return min<f64>(SCANNED_BYTES_MAX, jsonPagingBytes() - 1);
  return min<f64>(place.text == 0 ? SCANNED_BYTES_MAX : jsonFragmentBytes(), <f64>JSON_TEXT_BYTES_MAX - jsonPagesTextLength(place.pages));
}

function addArgument(index: u32): bool {
  return <f64>argLength(index) <= textBytesMax() && outputAddJson(argPtr(index), argLength(index), LEVELS_MAX, false);
}

function mayStore(textBytes: f64): bool {
  return hasMemory() && textBytes <= textBytesMax() && (!effectsRecording() || hostAnnounceJson());
}

function noteWrite(): bool {
  touchFound(target);
  propagate();
  return true;
}

/** Replaces a range of the text with bytes. */
function commitBytes(start: u32, end: u32, ptr: u32, length: u32): bool {
  if (!mayStore(<f64>(jsonTextLength(place.text) - (end - start)) + <f64>length)) return false;
  if (place.pages != 0) {
    fragmentSplice(place.pages, place.text, start, end, ptr, length);
    jsonPagesTouch(laneDb, target);
  } else if (!jsonSplice(laneDb, target, start, end, ptr, length)) return false;
  return noteWrite();
}

/** Replaces a range of the text with the output. */
function commit(start: u32, end: u32): bool {
  return commitBytes(start, end, output, outputBytes);
}

function create(): bool {
  const text = mayStore(outputBytes) ? jsonTextOf(output, outputBytes) : 0;
  const isStored = text != 0 && jsonStore(laneDb, argPtr(1), argLength(1), text) != 0;
  jsonTextRelease(text);
  if (isStored) propagate();
  return isStored;
}

function addMember(): bool {
  return (place.separator == place.parent + 1 || outputAddByte(COMMA)) && outputAdd(lastName, place.nameBytes) &&
    outputAddByte(COLON) && addArgument(3) && commit(place.separator, place.separator);
}

/** Removes the member, whose value has this end, with one of its commas. */
function removeMember(end: u32): bool {
  return place.separator != place.parent
    ? commit(place.separator, end)
    : commit(place.separator + 1, isClosing(end) ? end : end + 1);
}

function laneSet(): bool {
  const match = peekPlace(4, 5);
  if (frameArgc == 5 && argWord(4) != (match == Match.Found ? WORD_XX : WORD_NX)) return false;
  let isStored = false;
  if (match == Match.Found) isStored = addArgument(3) && commit(place.start, valueEnd());
  else if (match == Match.Missing) isStored = addMember();
  else if (target == KEY_ABSENT) isStored = isRootPath() && addArgument(3) && create();
  if (isStored) replyOk();
  return isStored;
}

function laneDel(): bool {
  if (peekPlace(3, 3) != Match.Found || place.start == 0) return false;
  const end = valueEnd();
  const emptiesRoot = place.separator == 0 && isClosing(end);
  if (emptiesRoot || !removeMember(end)) return false;
  replyInteger(1);
  return true;
}

/** Writes the sum of the number in the output and that in `token` to `token`. Returns its length; 0 if it is unusual. */
function addToToken(length: u32): u32 {
  if (parseI64(output, outputBytes)) {
    const operand = parsedI64();
    if (parseI64(token, length)) {
      const sum = parsedI64() + operand;
      return (sum < parsedI64()) == (operand < 0) ? writeI64(token, sum) : 0;
    }
  }
  // The handler has the rules for unsigned integers.
  if (parseU64(output, outputBytes) && parsedU64() > <u64>i64.MAX_VALUE) return 0;
  if (parseU64(token, length) && parsedU64() > <u64>i64.MAX_VALUE) return 0;
  if (!parseF64(output, outputBytes, 0)) return 0;
  const addend = parsedF64();
  if (!parseF64(token, length, 0) || !isFinite(parsedF64() + addend)) return 0;
  return writeDouble(token, parsedF64() + addend) - token;
}

function laneNumincrby(): bool {
  if (peekPlace(4, 4) != Match.Found || !addArgument(3)) return false;
  const end = valueEnd();
  if (end - place.start > DOUBLE_BYTES_MAX) return false;
  jsonTextRead(place.text, place.start, end, token);
  const bytes = addToToken(end - place.start);
  if (bytes == 0 || !commitBytes(place.start, end, token, bytes)) return false;
  if (replyProtocol() == 2) replyMatch(textBorrow(token, bytes), 0, bytes);
  else {
    replyArray(1);
    if (parseI64(token, bytes)) replyInteger(parsedI64());
    else replyDouble(parseF64(token, bytes, F64_ALLOW_RANGE) ? parsedF64() : unreachable());
  }
  return true;
}

function laneToggle(): bool {
  if (peekPlace(3, 3) != Match.Found) return false;
  const wasTrue = byteAt(place.start) == (WORD_TRUE & 255);
  if (!wasTrue && byteAt(place.start) != (WORD_FALS & 255)) return false;
  store<u32>(token, wasTrue ? WORD_FALS : WORD_TRUE);
  store<u8>(token, <u8>LETTER_E, 4);
  const bytes: u32 = wasTrue ? 5 : 4;
  if (!commitBytes(place.start, valueEnd(), token, bytes)) return false;
  if (place.isLegacy) replyBulk(token, bytes);
  else replyCount(wasTrue ? 0 : 1);
  return true;
}

/** Appends the string in the output, which stands for so many bytes, to a long one of this length. */
function appendToLong(length: f64, added: u32): bool {
  if (added == 0 || length + <f64>added > <f64>JSON_STRING_BYTES_MAX || !mayStore(outputBytes)) return false;
  stringExtend(place.pages, place.rank, output + 1, outputBytes - 2, added);
  jsonPagesTouch(laneDb, target);
  return noteWrite();
}

function laneStrappend(): bool {
  const match = peekPlace(4, 4, true);
  const length = stringLength(match);
  if (length < 0 || !addArgument(3) || <u32>load<u8>(output) != QUOTE) return false;
  const added = outputBytes - 2 - countEscapeBytes(output, outputBytes);
  const end = match == Match.Found ? valueEnd() : 0;
  if (end == 0 ? !appendToLong(length, added) : !commitBytes(end - 1, end, output + 1, outputBytes - 1)) return false;
  replyCount(<u32>length + added);
  return true;
}

function laneArrappend(): bool {
  if (peekPlace(4, ELEMENTS_MAX) != Match.Found || byteAt(place.start) != OPEN_BRACKET) return false;
  let count = countMembers();
  for (let i: u32 = 3; i < frameArgc; i++) {
    if (count++ != 0 && !outputAddByte(COMMA) || !addArgument(i)) return false;
  }
  if (!commit(place.closing, place.closing)) return false;
  replyCount(count);
  return true;
}

function laneArrpop(): bool {
  if (peekPlace(2, 4) != Match.Found || byteAt(place.start) != OPEN_BRACKET) return false;
  if (frameArgc == 4 && !parseI64(argPtr(3), argLength(3))) return false;
  let index: i64 = frameArgc == 4 ? parsedI64() : -1;
  if (index < 0) index += <i64>countMembers();
  if (<u64>index > <u64>SCANNED_BYTES_MAX || !enterElement(<u32>index)) return false;
  const end = valueEnd();
  // The output stays empty, and its space keeps the element for the reply.
  const element = outputReserve(end - place.start);
  if (element == 0) return false;
  jsonTextRead(place.text, place.start, end, element);
  if (!removeMember(end)) return false;
  if (!place.isLegacy) replyArray(1);
  replyBulk(element, end - place.start);
  return true;
}

/** Runs a kernel with an empty output. A page that has thrown may have left one. */
function run(kernel: () => bool): bool {
  outputReset();
  const isDone = kernel();
  outputReset();
  return isDone;
}

export function addJsonWritingKernels(): void {
  addKeepingKernel("json.set", (): bool => run(laneSet));
  addKeepingKernel("json.del", (): bool => run(laneDel));
  addKeepingKernel("json.forget", (): bool => run(laneDel));
  addKeepingKernel("json.numincrby", (): bool => run(laneNumincrby));
  addKeepingKernel("json.toggle", (): bool => run(laneToggle));
  addKeepingKernel("json.strappend", (): bool => run(laneStrappend));
  addKeepingKernel("json.arrappend", (): bool => run(laneArrappend));
  addKeepingKernel("json.arrpop", (): bool => run(laneArrpop));
}
