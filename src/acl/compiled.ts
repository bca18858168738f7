/**
 * A user's permissions in the form that the core checks (asm/commands/rights.ts). They may
 * allow less than the user's rules, since `findDenial` decides whatever they do not allow.
 */

import {
  PATTERN_PREFIX,
  RIGHTS_BYTES_MAX,
  SELECTOR_COMMANDS,
  SELECTOR_DATABASES,
  SELECTOR_PATTERNS,
} from "../core/mod.ts";
import { toBytes } from "../base/byte_string.ts";
import { READ_WRITE } from "./pattern.ts";
import type { Selector } from "./selector.ts";

/** The uses of a pattern, as permissions beside `READ` and `WRITE`. Some commands need neither of those. */
export const KEY = 4;
export const CHANNEL = 8;

const PATTERN_BYTES_MAX = 255;
/** The bit of this database stands for all further ones. */
const LAST_DATABASE = 31;
/** Bytes of the zero behind the last selector. */
const END_BYTES = 4;

/** Compiles as many selectors and patterns as the core has room for. */
export function compileSelectors(selectors: readonly Selector[]): Uint8Array {
  const bytes = new Uint8Array(RIGHTS_BYTES_MAX);
  const words = new DataView(bytes.buffer);
  const limit = bytes.length - END_BYTES;
  let end = 0;
  for (const selector of selectors) {
    const start = end;
    if (start + SELECTOR_PATTERNS > limit) break;
    words.setInt32(start + SELECTOR_DATABASES, databaseBits(selector), true);
    for (const id of allowedIds(selector)) {
      bytes[start + SELECTOR_COMMANDS + (id >> 3)] |= 1 << (id & 7);
    }
    end += SELECTOR_PATTERNS;
    for (const { text, permissions } of patternsOf(selector)) {
      const [, prefix] = /^([^*?[\\]*)\*$/.exec(text) ?? [];
      const { length } = prefix ?? text;
      if (length > PATTERN_BYTES_MAX || end + 2 + length > limit) continue;
      const kind = prefix === undefined ? 0 : PATTERN_PREFIX;
      bytes.set([kind | permissions, length, ...toBytes(prefix ?? text)], end);
      end += 2 + length;
    }
    words.setUint32(start, end - start, true);
  }
  return bytes.slice(0, end + END_BYTES);
}

function databaseBits({ databases }: Selector): number {
  return databases?.filter((db) => db < LAST_DATABASE)
    .reduce((bits, db) => bits | 1 << db, 0) ?? -1;
}

function allowedIds({ allowed, catalogue }: Selector): number[] {
  return catalogue.commands
    .filter((one) => allowed[one.id] === 1 || catalogue.isForAnybody(one))
    .map(({ id }) => id);
}

function patternsOf(
  { isAllKeys, isAllChannels, keyPatterns, channelPatterns }: Selector,
): { text: string; permissions: number }[] {
  return [
    ...(isAllKeys ? [{ text: "*", permissions: READ_WRITE }] : keyPatterns)
      .map(({ text, permissions }) => ({
        text,
        permissions: KEY | permissions,
      })),
    ...(isAllChannels ? [{ text: "*" }] : channelPatterns)
      .map(({ text }) => ({ text, permissions: CHANNEL })),
  ];
}
