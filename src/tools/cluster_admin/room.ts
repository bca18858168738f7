/** Whether masters have the memory for the slots that they are to get. */

import type { Info } from "../common/server.ts";
import type { Report } from "./survey.ts";

const MIB = 1024 * 1024;

function dataBytes({ info }: Report): number {
  return info.number("used_memory_dataset");
}

/** What is left below `maxmemory`. The LSM engine makes room on disk. */
function freeBytes(info: Info): number {
  const maxmemory = info.number("maxmemory");
  if (maxmemory === 0 || info.isLsm) return Infinity;
  return maxmemory - info.number("used_memory") +
    info.number("mem_not_counted_for_evict");
}

/** Says why the keys of some masters cannot fit into the others, however they are divided. */
export function lackOfRoom(
  staying: readonly Report[],
  leaving: readonly Report[],
): string | undefined {
  const needed = leaving.filter(({ info }) => info.keys > 0)
    .reduce((sum, one) => sum + dataBytes(one), 0);
  const free = staying.reduce(
    (sum, { info }) =>
      sum + (info.mayEvict ? Infinity : Math.max(0, freeBytes(info))),
    0,
  );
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
