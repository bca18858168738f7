/**
 * JSON text (RFC 8259) on its way in. The core validates it (asm/types/json/canonical.ts), and
 * this words its problems. It accepts what serde_json does, which RedisJSON is built on, and
 * reports errors in its words and with its positions.
 */

import { decodeText, isUtf8 } from "../base/byte_string.ts";
import * as constants from "../core/mod.ts";
import type { Core } from "../core/mod.ts";
import { OutOfMemory } from "../keyspace/mod.ts";
import { exceeded, JsonSyntaxError, type Limit } from "./problems.ts";
import { CLOSE_BRACE, CLOSE_BRACKET, COMMA, OPEN_BRACKET } from "./syntax.ts";

const LINE_FEED = 0x0a;
const SPACE = 0x20;
const NOT_TEXT = "Couldn't parse as UTF-8 string";

const LIMITS: ReadonlyMap<number, Limit> = new Map([
  [constants.JSON_LONG_ARRAY, "array"],
  [constants.JSON_LONG_OBJECT, "object"],
  [constants.JSON_LONG_STRING, "string"],
  [constants.JSON_LONG_TEXT, "document"],
]);

/** What is wrong with a byte, and what was being read if the text ends instead. */
const WORDS: ReadonlyMap<number, readonly string[]> = new Map([
  [constants.JSON_NO_VALUE, ["expected value", "a value"]],
  [constants.JSON_NO_KEY, ["key must be a string", "an object"]],
  [constants.JSON_NO_COLON, ["expected `:`", "an object"]],
  [constants.JSON_NO_ARRAY_END, ["expected `,` or `]`", "a list"]],
  [constants.JSON_NO_OBJECT_END, ["expected `,` or `}`", "an object"]],
  [constants.JSON_BAD_WORD, ["expected ident", "a value"]],
  [constants.JSON_BAD_NUMBER, ["invalid number", "a value"]],
  [constants.JSON_NUMBER_RANGE, ["number out of range"]],
  [constants.JSON_BAD_STRING_BYTE, [
    "control character (\\u0000-\\u001F) found while parsing a string",
    "a string",
  ]],
  [constants.JSON_BAD_ESCAPE, ["invalid escape", "a string"]],
  [constants.JSON_NO_SECOND_ESCAPE, [
    "unexpected end of hex escape",
    "a string",
  ]],
  [constants.JSON_LONE_SURROGATE, ["lone leading surrogate in hex escape"]],
  [constants.JSON_TOO_DEEP, ["recursion limit exceeded"]],
  [constants.JSON_TRAILING, ["trailing characters"]],
]);

/** How a text is read. */
export interface InputRules {
  /** Levels of arrays and objects. */
  readonly depthMax: number;
  /** Whether what follows the value is ignored. */
  readonly isPrefix: boolean;
}

/**
 * Adds the canonical form of a text in the core's memory to the core's input. If that fails,
 * it empties the input.
 *
 * @throws JsonSyntaxError, JsonLimitError, OutOfMemory
 */
export function addInput(
  core: Core,
  ptr: number,
  length: number,
  { depthMax, isPrefix }: InputRules,
): void {
  const { x } = core;
  if (x.jsonInputAdd(ptr, length, depthMax, isPrefix ? 1 : 0)) return;
  x.jsonInputReset();
  const problem = x.jsonProblem();
  if (problem === constants.JSON_NO_MEMORY) throw new OutOfMemory();
  const limit = LIMITS.get(problem);
  if (limit !== undefined) throw exceeded(limit);
  const bytes = core.view(ptr, length);
  if (!isUtf8(bytes)) throw new JsonSyntaxError(NOT_TEXT);
  const offset = x.jsonProblemOffset() >>> 0;
  const place = placeOf(bytes, Math.min(offset + 1, length));
  throw new JsonSyntaxError(`${wordsOf(problem, bytes, offset)} at ${place}`);
}

/** The rope of the core's input. The caller releases it. @throws OutOfMemory */
export function takeInput({ x }: Core): number {
  const text = x.jsonInputTake();
  if (text === 0) throw new OutOfMemory();
  return text;
}

/** The rope of a text that is no view of the core. The caller releases it. Throws as `addInput`. */
export function parseBytes(
  core: Core,
  bytes: Uint8Array,
  rules: InputRules,
): number {
  core.x.jsonInputReset();
  const ptr = core.putBytes(bytes);
  if (ptr === 0) throw new OutOfMemory();
  try {
    addInput(core, ptr, bytes.length, rules);
  } finally {
    core.scratch(0);
  }
  return takeInput(core);
}

function wordsOf(problem: number, bytes: Uint8Array, offset: number): string {
  const [words, unfinished] = WORDS.get(problem)!;
  const byte = bytes[offset];
  const before = bytes.subarray(0, offset).findLast((each) => each > SPACE);
  const isValue = problem === constants.JSON_NO_VALUE;
  if (before === COMMA && (isValue || problem === constants.JSON_NO_KEY)) {
    if (byte === undefined) return "EOF while parsing a value";
    if (byte === (isValue ? CLOSE_BRACKET : CLOSE_BRACE)) {
      return "trailing comma";
    }
  }
  if (byte !== undefined) return words;
  const isList = isValue && before === OPEN_BRACKET;
  return `EOF while parsing ${isList ? "a list" : unfinished}`;
}

/** The line and column of the byte before an offset. */
function placeOf(bytes: Uint8Array, end: number): string {
  let line = 1;
  let lineStart = 0;
  for (let i = 0; i < end; i++) {
    if (bytes[i] !== LINE_FEED) continue;
    line++;
    lineStart = i + 1;
  }
  return `line ${line} column ${end - lineStart}`;
}

/** The text whose UTF-8 the bytes are. @throws JsonSyntaxError */
export function needText(bytes: Uint8Array): string {
  const text = decodeText(bytes);
  if (text !== undefined) return text;
  throw new JsonSyntaxError(NOT_TEXT);
}
