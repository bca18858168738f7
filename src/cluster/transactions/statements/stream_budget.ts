/** MAXCOUNT and MAXSIZE of an XREAD or XREADGROUP whose streams are read one by one. */

import { assert } from "../../../base/assert.ts";
import { lowerCase, toBytes } from "../../../base/byte_string.ts";
import { elementsOf } from "../../../base/resp/replies.ts";
import { bodyOf, isNull } from "./resp.ts";

/**
 * How many entries of each stream's reply fit the limits of the whole command; undefined if
 * all do. The streams behind the one that uses the budget up are left out of the result.
 * @param options the valid arguments before the keys
 */
export function entriesWithinBudget(
  options: readonly string[],
  replies: readonly string[],
): number[] | undefined {
  let [entries, bytes] = [Infinity, Infinity];
  for (let at = 1; at < options.length; at++) {
    const option = lowerCase(options[at]);
    // The names of a group and a consumer may be any word.
    if (option === "group") at += 2;
    else if (option === "maxcount") entries = Number(options[++at]);
    else if (option === "maxsize") bytes = Number(options[++at]);
  }
  if (entries === Infinity && bytes === Infinity) return undefined;
  const counts: number[] = [];
  let isCut = false;
  for (const reply of replies) {
    if (entries <= 0 || bytes <= 0) {
      isCut ||= !isNull(reply);
      continue;
    }
    const all = entriesOf(reply);
    let count = 0;
    for (; count < all.length && entries > 0 && bytes > 0; count++) {
      entries--;
      bytes -= all[count].length;
    }
    isCut ||= count < all.length;
    counts.push(count);
  }
  return isCut ? counts : undefined;
}

/** The entries in the reply about one stream. */
function entriesOf(reply: string): Uint8Array[] {
  if (isNull(reply)) return [];
  // An array of one pair in RESP2, and a map in RESP3.
  const pair = reply[0] === "*" ? bodyOf(reply) : `*2\r\n${bodyOf(reply)}`;
  const entries = elementsOf(elementsOf(toBytes(pair))![1]);
  assert(entries !== undefined, "expected an array of entries");
  return entries;
}
