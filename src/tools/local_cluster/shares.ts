/** Slots for masters that have none or few, from those that have most. */

import { SLOT_COUNT, type SlotRange } from "../../base/slot_ranges.ts";
import type { NodeLine } from "../common/node_lines.ts";

/** Slots that one master is to get from another. */
export interface Share {
  /** Ids of nodes. */
  readonly from: string;
  readonly to: string;
  readonly slots: readonly SlotRange[];
}

/**
 * Shares that give each newcomer as many slots as it would have if all masters had the
 * same. Others only give: whoever has few may have been meant to.
 * @param newcomers ids of masters
 */
export function sharesFor(
  newcomers: ReadonlySet<string>,
  nodes: readonly NodeLine[],
): readonly Share[] {
  const masters = nodes.filter(({ id, master, slots }) =>
    master === undefined && (slots.length > 0 || newcomers.has(id))
  );
  const fair = Math.floor(SLOT_COUNT / masters.length);
  const givers = masters.filter(({ id }) => !newcomers.has(id))
    .map(({ id, slots }) => ({ id, slots: [...slots] }));
  const shares: Share[] = [];
  for (const { id: to, slots } of masters) {
    let missing = newcomers.has(to) ? fair - countOf(slots) : 0;
    for (const { id: from, slots } of givers) {
      const count = Math.min(missing, countOf(slots) - fair);
      if (count <= 0) continue;
      shares.push({ from, to, slots: takeLast(slots, count) });
      missing -= count;
    }
  }
  return shares;
}

/** The number of slots in the ranges. */
export function countOf(ranges: readonly SlotRange[]): number {
  return ranges.reduce((sum, { first, last }) => sum + last - first + 1, 0);
}

/** Removes slots at the end of ranges, and returns them. */
export function takeLast(ranges: SlotRange[], count: number): SlotRange[] {
  const taken: SlotRange[] = [];
  for (let missing = count; missing > 0;) {
    const { first, last } = ranges.pop()!;
    const from = Math.max(first, last - missing + 1);
    if (from > first) ranges.push({ first, last: from - 1 });
    taken.unshift({ first: from, last });
    missing -= last - from + 1;
  }
  return taken;
}
