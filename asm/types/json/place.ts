/**
 * The place that a singular path (RFC 9535) names in a document, for the kernels. It
 * understands `.name`, `["name"]` and `[index]` in plain ASCII, and leaves all else to the host.
 * In a paged document, the path must lead into a fragment, which then stands for the text.
 */
import { bytesCopy } from "../../base/bytes";
import { argLength, argPtr, frameArgc } from "../../resp/frame";
import { JSON_ARRAY, JSON_FRAGMENT, JSON_MEMBER_HEAD_BYTES, JSON_OBJECT, JSON_STRING } from "./constants";
import { jsonText } from "./json";
import { jsonFindRank, jsonFirstRank, jsonMemberAt, jsonMemberLength, jsonPages, memberContainer, memberKeyBytes } from "./paged";
import { PIECE_BYTES_MAX } from "./piece";
import { jsonTextLength, textBorrow, textByte } from "./rope";
import { jsonSeek, jsonSeekCommas } from "./scan";
import {
  BACKSLASH,
  CLOSE_BRACE,
  CLOSE_BRACKET,
  LETTER_A,
  LOWER_CASE,
  MINUS,
  OPEN_BRACE,
  OPEN_BRACKET,
  POINT,
  QUOTE,
  SPACE,
  ZERO,
} from "./syntax";

/** A text of this length cannot exceed any limit. A longer one is left to the handlers, which check them. */
export const SCANNED_BYTES_MAX: u32 = 60 << 20;
/** Such a path is too short to make a document exceed its depth. */
export const PATH_BYTES_MAX: u32 = 256;

const DOLLAR: u32 = 0x24;
const APOSTROPHE: u32 = 0x27;
const UNDERSCORE: u32 = 0x5f;
const TILDE: u32 = 0x7e;

export const enum Match {
  /** The handler has to decide. */
  Declined,
  Found,
  /** The path's last name is not in its object. `separator` is the closing brace. */
  Missing,
  /** The path leads to a long string of a paged document, which is the record at `rank`. */
  LongString,
}

/** Offsets count from the start of the text. */
@unmanaged
export class Place {
  /** The paged container that the path has reached while there is no `text`. */
  container: f64;
  kind: u32;
  rank: u32;
  /** The head of a paged document, or 0. */
  pages: u32;
  text: u32;
  /** The opening bracket of the value's container, and the value's separator (scan.ts). */
  parent: u32;
  separator: u32;
  /** The value's first byte; 0 for the root. */
  start: u32;
  /** The length of the path's last name, which is at `lastName` with its quotes. */
  nameBytes: u32;
  /** The closing bracket that `countMembers` has found. */
  closing: u32;
  /** Whether the path has no `$`, so that replies have a value instead of an array of matches. */
  isLegacy: bool;
}

export const place = changetype<Place>(memory.data(offsetof<Place>(), 8));

/** A copy of the path that ends with a zero byte. */
const path: u32 = <u32>memory.data(PATH_BYTES_MAX + 1);
let cursor: u32 = 0;
export const lastName: u32 = <u32>memory.data(PATH_BYTES_MAX + 2);

// @ts-ignore: decorator
@inline
export function byteAt(offset: u32): u32 {
  return textByte(place.text, offset);
}

export function isClosing(offset: u32): bool {
  return byteAt(offset) == CLOSE_BRACE || byteAt(offset) == CLOSE_BRACKET;
}

/** The offset behind the value. */
export function valueEnd(): u32 {
  return place.start == 0 ? jsonTextLength(place.text) : jsonSeek(place.text, place.start - 1, 1, 0, 0);
}

/** The number of members of the value, which is a container. */
export function countMembers(): u32 {
  place.closing = jsonSeek(place.text, place.start, u32.MAX_VALUE, 0, 0);
  return place.closing == place.start + 1 ? 0 : jsonSeekCommas() + 1;
}

/** Goes from an array to one of its elements; false if it has too few. */
export function enterElement(index: u32): bool {
  place.parent = place.start;
  place.separator = jsonSeek(place.text, place.start, index, 0, 0);
  place.start = place.separator + 1;
  return !isClosing(place.separator) && !isClosing(place.start);
}

/** Goes to the record at a rank of a paged document. */
function enterRecord(rank: u32): Match {
  const member = jsonMemberAt(place.pages, rank);
  const kind = <u32>load<u8>(member);
  const headBytes = JSON_MEMBER_HEAD_BYTES + memberKeyBytes(member);
  if (kind != JSON_FRAGMENT) {
    place.container = <f64>memberContainer(member);
    place.kind = kind;
    place.rank = rank;
  } else if (jsonMemberLength() - headBytes > PIECE_BYTES_MAX) return Match.Declined;
  else place.text = textBorrow(member + headBytes, jsonMemberLength() - headBytes);
  return Match.Found;
}

function enterPagedElement(index: u32, isFromEnd: bool): Match {
  const first = jsonFirstRank(place.pages, place.container);
  const count = jsonFirstRank(place.pages, place.container + 1) - first;
  if (isFromEnd) index = count - index;
  return place.kind != JSON_ARRAY || index >= count ? Match.Declined : enterRecord(first + index);
}

function enterMember(name: u32, length: u32): Match {
  if (length == 0 || (place.text == 0 ? place.kind != JSON_OBJECT : byteAt(place.start) != OPEN_BRACE)) return Match.Declined;
  store<u8>(lastName, QUOTE);
  bytesCopy(lastName + 1, name, length);
  store<u8>(lastName + 1 + length, QUOTE);
  place.nameBytes = length + 2;
  if (place.text == 0) {
    const rank = jsonFindRank(place.pages, place.container, lastName, place.nameBytes);
    return rank < 0 ? Match.Declined : enterRecord(<u32>rank);
  }
  place.parent = place.start;
  place.separator = jsonSeek(place.text, place.start, u32.MAX_VALUE, lastName, place.nameBytes);
  place.start = place.separator + place.nameBytes + 2;
  return isClosing(place.separator) ? Match.Missing : Match.Found;
}

// @ts-ignore: decorator
@inline
function next(): u32 {
  return <u32>load<u8>(cursor);
}

function eat(byte: u32): bool {
  if (next() != byte) return false;
  cursor++;
  return true;
}

function followShorthand(): Match {
  const name = cursor;
  while ((next() | LOWER_CASE) - LETTER_A < 26 || next() - ZERO <= 9 || next() == UNDERSCORE || next() == MINUS) cursor++;
  return enterMember(name, cursor - name);
}

function followQuoted(quote: u32): Match {
  const name = cursor;
  while (next() - SPACE <= TILDE - SPACE && next() != quote && next() != QUOTE && next() != BACKSLASH) cursor++;
  const length = cursor - name;
  return eat(quote) && eat(CLOSE_BRACKET) ? enterMember(name, length) : Match.Declined;
}

function followIndex(): Match {
  const isFromEnd = eat(MINUS);
  let index: u32 = 0;
  if (isFromEnd || !eat(ZERO)) {
    if (next() - ZERO - 1 > 8) return Match.Declined;
    for (; next() - ZERO <= 9 && index < SCANNED_BYTES_MAX; cursor++) index = index * 10 + next() - ZERO;
  }
  if (!eat(CLOSE_BRACKET)) return Match.Declined;
  if (place.text == 0) return enterPagedElement(index, isFromEnd);
  if (byteAt(place.start) != OPEN_BRACKET) return Match.Declined;
  // An index before the first element wraps round to one behind the last.
  return enterElement(isFromEnd ? countMembers() - index : index) ? Match.Found : Match.Declined;
}

function followSegment(): Match {
  if (eat(POINT)) return followShorthand();
  if (!eat(OPEN_BRACKET)) return Match.Declined;
  const quote = next();
  return eat(QUOTE) || eat(APOSTROPHE) ? followQuoted(quote) : followIndex();
}

/** Whether argument 2 is absent, or is short and begins as a path does. Sets `isLegacy`. */
export function hasPlainPath(): bool {
  const first = frameArgc == 2 ? POINT : argLength(2) - 1 < PATH_BYTES_MAX ? <u32>load<u8>(argPtr(2)) : 0;
  place.isLegacy = first == POINT;
  return first == POINT || first == DOLLAR;
}

/** Whether such a path names the whole document. */
export function isRootPath(): bool {
  return frameArgc == 2 || argLength(2) == 1;
}

/** Sets `place` by such a path in an entry's document. A page may throw. A paged root is read only `forString`. */
export function locate(entry: u32, forString: bool): Match {
  place.pages = jsonPages(entry);
  place.text = place.pages == 0 ? jsonText(entry) : 0;
  place.start = 0;
  if (place.pages == 0 ? jsonTextLength(place.text) > SCANNED_BYTES_MAX : isRootPath() && !forString) return Match.Declined;
  let match = place.pages == 0 ? Match.Found : enterRecord(0);
  if (!isRootPath()) {
    const end = path + argLength(2);
    bytesCopy(path, argPtr(2), argLength(2));
    store<u8>(end, 0);
    cursor = place.isLegacy ? path : path + 1;
    while (match == Match.Found && cursor != end) match = followSegment();
    if (cursor != end) return Match.Declined;
  }
  if (place.text != 0) return match;
  return match == Match.Found && place.kind == JSON_STRING ? Match.LongString : Match.Declined;
}
