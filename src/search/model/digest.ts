/** Hashes of values that are the same in every process, because they are saved. */

import type { FieldValue } from "../../types/fields.ts";

/** A digest is an integer below this, so the sum of two is exact. */
export const DIGESTS: number = 2 ** 52;

const NUMBER = new Float64Array(1);
const NUMBER_WORDS = new Int32Array(NUMBER.buffer);
let low = 0;
let high = 0;

/** One round of a multiply-rotate hash, in two lanes that feed each other. */
function mix(word: number): void {
  low = Math.imul(low ^ word, 0x9e3779b1);
  low = low << 15 | low >>> 17;
  high = Math.imul(high ^ low, 0x85ebca6b);
  high = high << 13 | high >>> 19;
  low = low + high | 0;
}

function mixText(kind: number, text: string): void {
  mix(text.length << 3 | kind);
  for (let at = 0; at < text.length; at += 2) {
    mix(text.charCodeAt(at) | text.charCodeAt(at + 1) << 16);
  }
}

function mixValue(value: FieldValue): void {
  if (typeof value === "string") mixText(1, value);
  else if (typeof value === "number") {
    NUMBER[0] = value;
    mix(2);
    mix(NUMBER_WORDS[0]);
    mix(NUMBER_WORDS[1]);
  } else if (typeof value === "boolean" || value === null) {
    mixText(3, `${value}`);
  } else if ("json" in value) mixText(4, value.json);
  else {
    mix(value.length << 3 | 5);
    value.forEach(mixValue);
  }
}

export function digestOf(value: FieldValue): number {
  low = high = 1;
  mixValue(value);
  mix(0);
  mix(0);
  return (high >>> 12) * 2 ** 32 + (low >>> 0);
}
