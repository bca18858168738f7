/** Finding keys with SCAN, a slice at a time. */

import type { Reply, Session } from "../session.ts";
import { toBytes, toText } from "./bytes.ts";
import type { KeyTable } from "./key_table.ts";
import { filterArguments, type KeyFilter } from "./patterns.ts";
import type { Pace } from "./slices.ts";

/** Keys that the server looks at for a slice: about a millisecond of its time. */
export const SLICE_KEYS = 4_000;

export type ScanEnd = "complete" | "full" | "stopped";

/**
 * Adds all keys that match to a table, until that is full. `onSlice` is told after
 * each slice.
 */
export async function scanKeys(
  session: Session,
  table: KeyTable,
  filter: KeyFilter,
  pace: Pace,
  onSlice: () => void = () => {},
): Promise<ScanEnd> {
  const options = filterArguments(filter);
  const ask = (cursor: string) =>
    session.call("SCAN", cursor, ...options, "COUNT", SLICE_KEYS);
  await pace.ready();
  let asked = ask("0");
  while (true) {
    const [next, names] = await asked as [Reply, Reply[]];
    const cursor = toText(next);
    const isLast = cursor === "0";
    if (!isLast) {
      await pace.ready();
      if (pace.isStopped) return "stopped";
      // The server looks for the next keys while these are put in order.
      asked = ask(cursor);
      asked.catch(() => {});
    }
    const numbers = table.add(names.map(toBytes));
    if (filter.type !== undefined) {
      const type = table.typeNumber(filter.type);
      for (const number of numbers) table.column("type")[number] = type;
    }
    onSlice();
    if (isLast) return "complete";
    if (table.isFull) return "full";
  }
}
