/** Whether masters have the memory for the slots that they are to get. */

import type { Info } from "../common/server.ts";
import type { Report } from "./survey.ts";

const MIB = 1024 * 1024;

function dataBytes({ info }: Report): number {
  return info.number("used_memory_dataset");
}

/** What is left below `maxmemory`. Nobody can tell beforehand how much the disk or compression adds. */
function freeBytes(info: Info): number {
  const maxmemory = info.number("maxmemory");
  const compresses = info.get("aikv_compression_enabled") === "1";
  if (maxmemory === 0 || info.isLsm || compresses) return Infinity;
  return maxmemory - info.number("used_memory") +
    info.number("mem_not_counted_for_evict");
}

/** What a master takes before it refuses a write. */
function roomBytes({ info }: Report): number {
  return info.mayEvict ? Infinity : Math.max(0, freeBytes(info));
}

/** {@linkcode lackOfRoom} even if those stay that can hold the most. */
export function lackOfRoomIn(
  masters: readonly Report[],
  count: number,
): string | undefined {
  const capacity = (one: Report): number => roomBytes(one) + dataBytes(one);
  const sorted = masters.toSorted((one, other) =>
    capacity(other) - capacity(one) || 0
  );
  return lackOfRoom(sorted.slice(0, count), sorted.slice(count));
}

/** Says why the keys of some masters cannot fit into the others, however they are divided. */
export function lackOfRoom(
  staying: readonly Report[],
  leaving: readonly Report[],
): string | undefined {
  const needed = leaving.filter(({ info }) => info.keys > 0)
    .reduce((sum, one) => sum + dataBytes(one), 0);
  const free = staying.reduce((sum, one) => sum + roomBytes(one), 0);
  if (needed <= free) return undefined;
  const [neededMib, freeMib] = [
    Math.ceil(needed / MIB),
    Math.floor(free / MIB),
  ];
  return `The keys to be moved take ${neededMib} MB, and the shards that stay have ${freeMib} MB free. Raise their maxmemory, or keep more shards`;
}

/** Says if a cache has no room for a share of another master's keys. */
export function evictionWarning(
  source: Report | undefined,
  { info }: Report,
  share: number,
): string {
  return source && info.mayEvict && dataBytes(source) * share > freeBytes(info)
    ? ". Warning: they exceed its maxmemory, so it will evict keys"
    : "";
}
