/** The outcome of a repair, as lines for people. */

import { quoteArgument } from "../../config/mod.ts";
import { compareBytes } from "./byte_codec.ts";
import type { DamagedTable } from "./losses.ts";
import { ASIDE, tableName } from "./names.ts";
import { PAGES } from "./page_keys.ts";
import type { RepairResult } from "./repair.ts";
import { SERVER_SPACE, spaceRange } from "./spaces.ts";

/** Says what was dropped, and which keys that affects. */
export function* repairReport(result: RepairResult): Generator<string> {
  for (const table of result.tables) yield* tableLines(table);
  for (const { database, name, hasOlderValue, brokenKey } of result.keys) {
    const key = `database ${database}, key ${quoteArgument(name)}`;
    yield brokenKey !== undefined
      ? `Lost: ${key} is deleted, because a page of its value is lost or outdated`
      : hasOlderValue
      ? `Outdated: ${key} may have an older value, or may have been deleted`
      : `Lost: ${key}`;
  }
  for (const { database, keysBefore, keys } of result.databases) {
    if (keys === keysBefore) continue;
    yield `Database ${database} has ${keys} keys in its SSTables instead of ${keysBefore}`;
  }
  if (result.tables.some(({ ranges }) => ranges.length > 0)) {
    yield "Keys with unreadable names are counted but not listed";
  }
}

function* tableLines(
  { table, replacement, ranges }: DamagedTable,
): Generator<string> {
  const name = tableName(table.number);
  for (const { offset, bytes } of ranges) {
    yield `${name}: dropped ${bytes} bytes at byte ${offset}`;
  }
  const lost = table.entries - (replacement[0]?.entries ?? 0);
  yield `${name}: ${lost} of ${table.entries} entries are lost; the file, if there is one, is kept as ${name}${ASIDE}`;
  if (ranges.length === 0) return;
  const first = ranges[0].after ?? table.first;
  if (compareBytes(first, spaceRange(SERVER_SPACE).to) < 0) {
    yield `${name}: functions and the list of blessed keys may be lost or outdated`;
  }
  // The expiry index comes last.
  if (compareBytes(ranges.at(-1)!.last, PAGES.to) >= 0) {
    yield `${name}: entries of the expiry index may be lost: their keys expire when they are accessed`;
  }
}
