/** Kernels of the fast lane that read one place of a document's text. */
import { addReadingKernel } from "../../commands/kernels";
import { KEY_ABSENT, KEY_OTHER, laneDb, laneKeyHash, peekOf, touchFound } from "../../commands/lane_common";
import { countLookup } from "../../keyspace/keyspace";
import { argLength, argPtr, frameArgc } from "../../resp/frame";
import { replyArray, replyBulkRoom, replyInteger, replyNull } from "../../resp/reply";
import { peekedPayload, peekedTouch, tierPeek } from "../../tier/in_place";
import { compressionPays } from "../../tier/learning";
import { payloadBytes } from "../../tier/record";
import { jsonMemberAt, stringLengthAt } from "./paged";
import { byteAt, countMembers, hasPlainPath, isRootPath, locate, Match, place, valueEnd } from "./place";
import { jsonStringLength, jsonTextRead } from "./rope";
import { CLOSE_BRACKET, OPEN_BRACE, OPEN_BRACKET, QUOTE } from "./syntax";
import { TYPE_JSON } from "./tag";

/** The entry of the command's document, or KEY_ABSENT or KEY_OTHER. */
export let target: u32 = KEY_OTHER;

/** Sets `target` and `place` by the key and the path of a command with so many arguments. */
export function peekPlace(argcMin: u32, argcMax: u32, forString: bool = false): Match {
  target = frameArgc >= argcMin && frameArgc <= argcMax && hasPlainPath() ? peekOf(TYPE_JSON) : KEY_OTHER;
  return target <= KEY_OTHER ? Match.Declined : locate(target, forString);
}

/** Replies with a match of so many bytes, and returns where they go; 0 if nowhere. */
function replyMatchRoom(length: u32): u32 {
  const room = replyBulkRoom(place.isLegacy ? length : length + 2);
  if (room == 0 || place.isLegacy) return room;
  store<u8>(room, OPEN_BRACKET);
  store<u8>(room + 1 + length, CLOSE_BRACKET);
  return room + 1;
}

/** Replies with the text of the path's only match, or of none. */
export function replyMatch(text: u32, start: u32, end: u32): void {
  const room = replyMatchRoom(end - start);
  if (room != 0) jsonTextRead(text, start, end, room);
}

/** Replies with an integer about the path's only match. */
export function replyCount(count: u32): void {
  if (!place.isLegacy) replyArray(1);
  replyInteger(<i64>count);
}

/** The length of the value at a match; -1 if that is no string. */
export function stringLength(match: Match): f64 {
  if (match == Match.LongString) return load<f64>(stringLengthAt(jsonMemberAt(place.pages, place.rank)));
  return match == Match.Found && byteAt(place.start) == QUOTE ? <f64>jsonStringLength(place.text, place.start, valueEnd()) : -1;
}

function noteRead(): bool {
  touchFound(target);
  countLookup(target != KEY_ABSENT);
  return true;
}

/** JSON.GET of the whole of a compressed document that stays in the second tier; false if it is not one. */
function getInTier(): bool {
  if (frameArgc < 2 || frameArgc > 3 || !hasPlainPath() || !isRootPath()) return false;
  const record = tierPeek(laneDb, argPtr(1), argLength(1), laneKeyHash(), TYPE_JSON, false);
  if (record == 0) return false;
  peekedTouch();
  countLookup(true);
  const length = payloadBytes(record);
  const room = replyMatchRoom(length);
  if (room != 0) memory.copy(room, peekedPayload(), length);
  return true;
}

function laneGet(): bool {
  if (compressionPays && getInTier()) return true;
  const match = peekPlace(2, 3);
  if (match == Match.Found) replyMatch(place.text, place.start, valueEnd());
  else if (match == Match.Missing && !place.isLegacy) replyMatch(place.text, 0, 0);
  else if (target == KEY_ABSENT) replyNull();
  else return false;
  return noteRead();
}

function laneLength(bracket: u32): bool {
  if (peekPlace(2, 3) != Match.Found || byteAt(place.start) != bracket) return false;
  replyCount(countMembers());
  return noteRead();
}

function laneStrlen(): bool {
  const length = stringLength(peekPlace(2, 3, true));
  if (length < 0) return false;
  replyCount(<u32>length);
  return noteRead();
}

export function addJsonReadingKernels(): void {
  addReadingKernel("json.get", laneGet);
  addReadingKernel("json.arrlen", (): bool => laneLength(OPEN_BRACKET));
  addReadingKernel("json.objlen", (): bool => laneLength(OPEN_BRACE));
  addReadingKernel("json.strlen", laneStrlen);
}
