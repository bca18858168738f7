/** `string`, as Lua 5.1 has it. */

import { untilNul } from "../../base/byte_string.ts";
import {
  argument,
  argumentCount,
  bound,
  boundValue,
  checkFunction,
  checkInt,
  checkInteger,
  checkText,
  hasRoomFor,
  isNone,
  type Members,
  optionalInt,
  optionalInteger,
  pushNumber,
  pushValue,
  result,
  results,
} from "./arguments.ts";
import { STRING_BYTES_MAX, textOf } from "./concatenate.ts";
import { argumentError, isFalse, libraryError, typeName } from "./errors.ts";
import {
  type Continuation,
  lapi,
  LUA_TFUNCTION,
  LUA_TNUMBER,
  LUA_TSTRING,
  LUA_TTABLE,
  type LuaState,
} from "./fengari.ts";
import { giveWay } from "./interrupt.ts";
import { bytesFromLatin1 } from "./latin1.ts";
import { allocate, meteredText, spend } from "./meter.ts";
import { numberToText } from "./number_text.ts";
import { Matcher, PAUSED } from "./patterns.ts";
import { PAUSE, runSteps, type Steps } from "./resumable.ts";
import { format } from "./string_format.ts";

const BEYOND_ASCII = /[\x80-\xff]/;
const SPECIAL = /[\^$*+?.([%-]/;

/** Bytes that joining one more piece to a string takes, about. */
const PIECE_BYTES = 128;

/** A position from the end when negative; 0 when before the start. */
function fromStart(position: number, length: number): number {
  return position < 0 ? Math.max(0, position + length + 1) : position;
}

function byte(state: LuaState): number {
  const text = checkText(state, 1);
  let start = fromStart(optionalInteger(state, 2, 1), text.length);
  let end = fromStart(optionalInteger(state, 3, start), text.length);
  if (start <= 0) start = 1;
  if (end > text.length) end = text.length;
  if (start > end) return 0;
  const count = end - start + 1;
  if (!hasRoomFor(state, count)) {
    libraryError(state, "stack overflow (string slice too long)");
  }
  spend(8 * count);
  for (let index = start; index <= end; index++) {
    pushNumber(state, text.charCodeAt(index - 1));
  }
  return count;
}

function char(state: LuaState): number {
  const count = argumentCount(state);
  let text = "";
  for (let index = 1; index <= count; index++) {
    const code = checkInt(state, index);
    if (code < 0 || code > 255) argumentError(state, index, "invalid value");
    text += String.fromCharCode(code);
  }
  return result(state, text);
}

/** The header of PUC Lua's binary chunks on a 64-bit machine. */
const CHUNK_HEADER = "\x1bLuaQ\x00\x01\x04\x08\x04\x08\x00";

/**
 * There is no binary form of functions: no more than its beginning is given.
 * Neither Redis nor this loads it again.
 */
function dump(state: LuaState): number {
  if (checkFunction(state, 1).type !== LUA_TFUNCTION) {
    libraryError(state, "unable to dump given function");
  }
  return result(state, CHUNK_HEADER);
}

function len(state: LuaState): number {
  return result(state, checkText(state, 1).length);
}

/** Letters of ASCII in the other case; all other bytes stay. */
function mapCase(text: string, isUpper: boolean): string {
  allocate(text.length);
  if (!BEYOND_ASCII.test(text)) {
    return isUpper ? text.toUpperCase() : text.toLowerCase();
  }
  allocate(text.length);
  const bytes = bytesFromLatin1(text);
  const first = isUpper ? 97 : 65;
  for (let index = 0; index < bytes.length; index++) {
    const byte = bytes[index];
    if (byte >= first && byte < first + 26) bytes[index] = byte ^ 32;
  }
  return meteredText(bytes);
}

function lower(state: LuaState): number {
  return result(state, mapCase(checkText(state, 1), false));
}

function upper(state: LuaState): number {
  return result(state, mapCase(checkText(state, 1), true));
}

function rep(state: LuaState): number {
  const text = checkText(state, 1);
  const count = Math.max(0, checkInt(state, 2));
  if (text.length * count > STRING_BYTES_MAX) {
    libraryError(state, "not enough memory");
  }
  return result(state, text.repeat(count));
}

function reverse(state: LuaState): number {
  const text = checkText(state, 1);
  allocate(text.length);
  return result(state, meteredText(bytesFromLatin1(text).reverse()));
}

function sub(state: LuaState): number {
  const text = checkText(state, 1);
  const start = fromStart(checkInteger(state, 2), text.length);
  const end = fromStart(optionalInteger(state, 3, -1), text.length);
  return result(state, text.slice(Math.max(0, start - 1), end));
}

/** Pushes all captures, or the whole match if there is none. */
function pushCaptures(
  state: LuaState,
  matcher: Matcher,
  start: number,
  end: number,
  wholeCounts: boolean,
): number {
  const count = matcher.captureCount(wholeCounts);
  hasRoomFor(state, count);
  for (let index = 0; index < count; index++) {
    result(state, matcher.capture(index, start, end));
  }
  return count;
}

function search(state: LuaState, isFind: boolean): number {
  const text = checkText(state, 1);
  const pattern = checkText(state, 2);
  const given = fromStart(optionalInteger(state, 3, 1), text.length) - 1;
  const start = Math.min(Math.max(0, given), text.length);
  if (isFind) {
    const isPlain = !isFalse(argument(state, 4)) ||
      !SPECIAL.test(untilNul(pattern));
    if (isPlain) return findPlain(state, text, pattern, start);
  }
  const matcher = new Matcher(state, text, pattern, true);
  matcher.begin(start);
  return isFind ? goOnFinding(state, matcher) : goOnMatching(state, matcher);
}

/**
 * Looks for a match from place to place; gives its end, or -1. If the script gives way
 * meanwhile, it goes on with `caller`.
 */
function seek(
  state: LuaState,
  matcher: Matcher,
  caller: typeof goOnFinding,
): number {
  for (;;) {
    const end = matcher.run();
    if (end >= 0) return end;
    const { first } = matcher;
    if (end === PAUSED) giveWay(state, [caller, matcher], seekAgain);
    else if (first >= matcher.text.length || matcher.isAnchored) return -1;
    else matcher.begin(first + 1);
  }
}

const seekAgain: Continuation = (state, _status, context) => {
  const [caller, matcher] = context as [typeof goOnFinding, Matcher];
  return caller(state, matcher);
};

function goOnFinding(state: LuaState, matcher: Matcher): number {
  const end = seek(state, matcher, goOnFinding);
  if (end < 0) return result(state, undefined);
  pushNumber(state, matcher.first + 1);
  pushNumber(state, end);
  return 2 + pushCaptures(state, matcher, matcher.first, end, false);
}

function goOnMatching(state: LuaState, matcher: Matcher): number {
  const end = seek(state, matcher, goOnMatching);
  if (end < 0) return result(state, undefined);
  return pushCaptures(state, matcher, matcher.first, end, true);
}

function findPlain(
  state: LuaState,
  text: string,
  wanted: string,
  start: number,
): number {
  const found = text.indexOf(wanted, start);
  if (found < 0) return result(state, undefined);
  return results(state, found + 1, found + wanted.length);
}

function find(state: LuaState): number {
  return search(state, true);
}

function match(state: LuaState): number {
  return search(state, false);
}

function gmatch(state: LuaState): number {
  const matcher = new Matcher(state, checkText(state, 1), checkText(state, 2));
  matcher.begin(0);
  return result(state, bound(state, nextMatch, matcher));
}

function nextMatch(state: LuaState): number {
  const matcher = boundValue<Matcher>(state);
  matcher.state = state;
  return goOnIterating(state, matcher);
}

function goOnIterating(state: LuaState, matcher: Matcher): number {
  if (matcher.first > matcher.text.length) return 0;
  let end = seek(state, matcher, goOnIterating);
  const { first } = matcher;
  const count = end < 0 ? 0 : pushCaptures(state, matcher, first, end, true);
  if (end < 0) end = matcher.text.length + 1;
  matcher.begin(end === first ? end + 1 : end);
  return count;
}

function gsub(state: LuaState): number {
  return runSteps(state, substitute(state));
}

function* substitute(state: LuaState): Steps {
  const text = checkText(state, 1);
  const pattern = checkText(state, 2);
  const replacement = argument(state, 3);
  const max = optionalInt(state, 4, text.length + 1);
  const kind = isNone(state, 3) ? -1 : replacement.type & 0x0f;
  if (![LUA_TNUMBER, LUA_TSTRING, LUA_TTABLE, 6].includes(kind)) {
    argumentError(state, 3, "string/function/table expected");
  }
  const matcher = new Matcher(state, text, pattern, true);
  const template = textOf(replacement);
  let output = "";
  let count = 0;
  let start = 0;
  let copied = 0;
  while (count < max) {
    matcher.begin(start);
    start = matcher.first;
    let end = matcher.run();
    for (; end === PAUSED; end = matcher.run()) yield PAUSE;
    if (end >= 0) {
      count++;
      allocate(PIECE_BYTES);
      output += text.slice(copied, start);
      if (template !== undefined) {
        output += filled(matcher, template, start, end);
      } else {
        if (kind === LUA_TTABLE) {
          result(state, matcher.capture(0, start, end));
          lapi.lua_gettable(state, 3);
        } else {
          pushValue(state, argument(state, 3));
          yield pushCaptures(state, matcher, start, end, true);
        }
        output += takeReplacement(state, text, start, end);
      }
      copied = end;
      if (output.length > STRING_BYTES_MAX) {
        libraryError(state, "not enough memory");
      }
    }
    if (end > start) start = end;
    else if (start < text.length) start++;
    else break;
    if (matcher.isAnchored) break;
  }
  return results(state, output + text.slice(copied), count);
}

/** A replacement text with its `%0` to `%9` filled in. */
function filled(
  matcher: Matcher,
  template: string,
  start: number,
  end: number,
): string {
  if (!template.includes("%")) return template;
  let output = "";
  for (let index = 0; index < template.length; index++) {
    const each = template.charAt(index);
    if (each !== "%") {
      output += each;
      continue;
    }
    // After the last character C has its NUL.
    const next = template.charAt(++index) || "\0";
    if (next < "0" || next > "9") output += next;
    else if (next === "0") output += matcher.text.slice(start, end);
    else {
      const capture = matcher.capture(next.charCodeAt(0) - 49, start, end);
      output += typeof capture === "number" ? numberToText(capture) : capture;
    }
  }
  return output;
}

/** Takes the replacement that a function or table has given for a match. */
function takeReplacement(
  state: LuaState,
  text: string,
  start: number,
  end: number,
): string {
  const value = state.stack[--state.top];
  if (isFalse(value)) return text.slice(start, end);
  return textOf(value) ?? libraryError(
    state,
    `invalid replacement value (a ${typeName(value.type)})`,
  );
}

export const STRING: Members = {
  ...{
    byte,
    char,
    dump,
    find,
    format,
    gmatch,
    gfind: gmatch,
    gsub,
    len,
    lower,
  },
  ...{ match, rep, reverse, sub, upper },
};
