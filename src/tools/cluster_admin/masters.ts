/** `aikv-cluster restore-masters`: returns the masters to their preferred nodes. */

import type { NodeLine } from "../common/node_lines.ts";
import { type Census, settledCensus } from "./discovery.ts";
import { AdminError, type AdminParts } from "./parts.ts";
import { reconcile } from "./reconcile.ts";
import { KEEPING, servingShards } from "./resharding.ts";
import type { Shard } from "./survey.ts";

/**
 * The node that should be the master of each shard: the preferred one if it runs. Shards
 * without a preference are used to even out the masters per machine, by local search.
 */
export function chooseMasters(
  census: Census,
  shards: readonly Shard[],
): NodeLine[] {
  const runs = (line: NodeLine) => census.reportOf(line) !== undefined;
  const preferred = shards.map((shard) => census.preferredOf(shard));
  const chosen = shards.map(({ master }, index) => {
    const line = preferred[index];
    return line !== undefined && runs(line) ? line : master;
  });
  const load = ({ ip }: NodeLine) =>
    chosen.filter((one) => one.ip === ip).length;
  // Every move lowers the sum of the squared loads, so the search ends.
  for (let hasMoved = true; hasMoved;) {
    hasMoved = false;
    for (const [index, { nodes }] of shards.entries()) {
      if (preferred[index] !== undefined) continue;
      const better = nodes.find((line) =>
        runs(line) && load(line) + 1 < load(chosen[index])
      );
      if (better === undefined) continue;
      chosen[index] = better;
      hasMoved = true;
    }
  }
  return chosen;
}

/** Promotes the chosen masters of the shards that `includes` selects, one at a time. */
export async function promoteChosen(
  parts: AdminParts,
  census: Census,
  includes: (shard: Shard) => boolean,
): Promise<void> {
  const serving = servingShards(census);
  const chosen = chooseMasters(census, serving);
  const shards = serving.flatMap((shard, index) => {
    if (!includes(shard) || chosen[index] === shard.master) return [];
    const lines = [...new Set([chosen[index], ...shard.nodes])];
    const nodes = census.reportsOf(lines).map(({ address }) => address);
    return [{ nodes, first: "master" as const }];
  });
  if (shards.length > 0) await reconcile(parts, { ...KEEPING, shards });
}

/** Rejects with {@linkcode AdminError}, after doing the rest, if a preferred node is down. */
export async function restoreMasters(parts: AdminParts): Promise<void> {
  const census = await settledCensus(parts);
  await promoteChosen(parts, census, () => true);
  const down = servingShards(census)
    .flatMap((shard) => census.preferredOf(shard) ?? [])
    .filter((line) => census.reportOf(line) === undefined)
    .map((line) => census.nameOf(line));
  if (down.length > 0) {
    throw new AdminError(`Preferred masters are down: ${down.join(", ")}.`);
  }
  parts.screen.line("Every master is where it should be.");
}
