/** Plans which slots go where, so that shards own equal numbers and as few as possible move. */

import {
  SLOT_COUNT,
  type SlotRange,
  uncovered,
} from "../../base/slot_ranges.ts";

/** A shard's slots, and its part in the plan. */
export interface Holding {
  readonly slots: readonly SlotRange[];
  /** `share`: it gets an equal share; `drain`: it gives all away; `keep`: it is left alone. */
  readonly role: "share" | "drain" | "keep";
}

/** Slots for one shard. Shards are indexes into the holdings. */
export interface Transfer {
  /** Undefined if the slots have no owner. */
  readonly from: number | undefined;
  readonly to: number;
  readonly slots: readonly SlotRange[];
}

/** The transfers that balance the shards. Those of unowned slots come first. */
export function planTransfers(holdings: readonly Holding[]): Transfer[] {
  const surplus = surplusOf(holdings);
  const transfers: Transfer[] = [];
  let free = uncovered(holdings.flatMap(({ slots }) => slots));
  for (const to of holdings.keys()) {
    const count = Math.min(-surplus[to], countOf(free));
    if (count <= 0) continue;
    const rest = takeLast(free, countOf(free) - count);
    transfers.push({ from: undefined, to, slots: free });
    free = rest;
    surplus[to] += count;
  }
  for (const [from, holding] of holdings.entries()) {
    const owned = [...holding.slots];
    for (const to of holdings.keys()) {
      const count = Math.min(-surplus[to], surplus[from]);
      if (count <= 0) continue;
      transfers.push({ from, to, slots: takeLast(owned, count) });
      surplus[from] -= count;
      surplus[to] += count;
    }
  }
  return transfers;
}

/** Slots that each shard has above its quota. The remainder stays with those that have most. */
function surplusOf(holdings: readonly Holding[]): number[] {
  const counts = holdings.map(({ slots }) => countOf(slots));
  const indexesOf = (role: Holding["role"]) =>
    [...holdings.keys()].filter((index) => holdings[index].role === role);
  const sharing = indexesOf("share").sort((a, b) => counts[b] - counts[a]);
  const total = indexesOf("keep")
    .reduce((rest, index) => rest - counts[index], SLOT_COUNT);
  const surplus = counts.map((count, index) =>
    holdings[index].role === "keep" ? 0 : count
  );
  for (const [rank, index] of sharing.entries()) {
    surplus[index] -= Math.floor(total / sharing.length) +
      Number(rank < total % sharing.length);
  }
  return surplus;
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
