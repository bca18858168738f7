/** The string functions of expressions. They take linear time, and work on bytes. */

import { toBytes } from "../../base/byte_string.ts";
import { latin1FromBytes } from "../../base/latin1.ts";
import { SearchError } from "../model/errors.ts";
import { EXPRESSION_BYTES_MAX, TOO_LARGE } from "./limits.ts";
import { textOf, type Value } from "./value.ts";

/** The most parts of `split`. */
const PARTS_MAX = 65_536;
const CASE_BIT = 0x20;

/** A part of a text. It is a copy, because a slice would keep all of the text in memory. */
export function copyOf(text: string, start: number, end: number): string {
  return latin1FromBytes(toBytes(text.slice(start, end)));
}

/** Changes ASCII letters only. */
export function changeCase(text: string, to: "lower" | "upper"): string {
  const first = (to === "lower" ? "A" : "a").charCodeAt(0);
  const bytes = toBytes(text);
  for (let i = 0; i < bytes.length; i++) {
    if (bytes[i] >= first && bytes[i] < first + 26) bytes[i] ^= CASE_BIT;
  }
  return latin1FromBytes(bytes);
}

/** Counts overlapping occurrences too (Knuth–Morris–Pratt). */
export function countOccurrences(text: string, part: string): number {
  if (part === "") return text.length + 1;
  if (part.length > text.length) return 0;
  const borders = new Uint32Array(part.length + 1);
  const extend = (length: number, byte: string): number => {
    while (length > 0 && part[length] !== byte) length = borders[length];
    return part[length] === byte ? length + 1 : 0;
  };
  for (let i = 1; i < part.length; i++) {
    borders[i + 1] = extend(borders[i], part[i]);
  }
  let count = 0;
  for (let i = 0, matched = 0; i < text.length; i++) {
    matched = extend(matched, text[i]);
    if (matched === part.length) count++;
  }
  return count;
}

/** Splits at any of `separators`, trims any of `padding`, and drops empty parts. */
export function split(text: string, separators = ",", padding = " "): string[] {
  const [separating, trimmed] = [new Set(separators), new Set(padding)];
  const parts: string[] = [];
  for (let at = 0; at < text.length; at++) {
    let start = at;
    while (at < text.length && !separating.has(text[at])) at++;
    let end = at;
    while (start < end && trimmed.has(text[start])) start++;
    while (start < end && trimmed.has(text[end - 1])) end--;
    if (start < end && parts.push(copyOf(text, start, end)) > PARTS_MAX) {
      throw new SearchError(
        `split returns at most ${PARTS_MAX} parts`,
        "LIMIT_OVER",
      );
    }
  }
  return parts;
}

/** Replaces each `%s` by an argument, and `%%` by a percent sign. */
export function format(pattern: string, args: readonly Value[]): string {
  let result = "";
  let used = 0;
  for (let at = 0; at < pattern.length;) {
    const mark = pattern.indexOf("%", at);
    let piece = pattern.slice(at, mark < 0 ? undefined : mark);
    at = mark < 0 ? pattern.length : mark + 2;
    if (mark >= 0) {
      const letter = pattern[mark + 1];
      piece += letter === "%" ? letter : converted(letter, args[used++]);
    }
    if (result.length + piece.length > EXPRESSION_BYTES_MAX) {
      throw new SearchError(TOO_LARGE, "EXPR");
    }
    result += piece;
  }
  return result;
}

function converted(letter: string | undefined, value: Value | undefined) {
  if (letter === undefined) throw new SearchError("Bad format string!", "EXPR");
  if (value === undefined) {
    throw new SearchError("Not enough arguments for format", "EXPR");
  }
  if (letter !== "s") {
    throw new SearchError("Unknown format specifier passed", "EXPR");
  }
  return value === null ? "(null)" : textOf(value);
}
