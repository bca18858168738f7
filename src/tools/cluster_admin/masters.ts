/** `aikv-cluster restore-masters`: returns the masters to their preferred nodes. */

import type { NodeLine } from "../common/node_lines.ts";
import { type ClusterView, settledView } from "./discovery.ts";
import { AdminError, type AdminParts } from "./parts.ts";
import { reconcile } from "./reconcile.ts";
import { KEEPING, servingShards } from "./resharding.ts";
import type { Shard } from "./survey.ts";

/**
 * The node that should be the master of each shard: the preferred one if it runs. Shards
 * without a preference are used to even out the masters per machine, by local search.
 */
export function chooseMasters(
  view: ClusterView,
  shards: readonly Shard[],
): NodeLine[] {
  const runs = (line: NodeLine) => view.reportOf(line) !== undefined;
  const preferred = shards.map((shard) => view.preferredOf(shard));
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
  view: ClusterView,
  includes: (shard: Shard) => boolean,
): Promise<void> {
  const serving = servingShards(view);
  const chosen = chooseMasters(view, serving);
  const shards = serving.flatMap((shard, index) => {
    if (!includes(shard) || chosen[index] === shard.master) return [];
    const lines = [...new Set([chosen[index], ...shard.nodes])];
    const nodes = view.reportsOf(lines).map(({ address }) => address);
    return [{ nodes, first: "master" as const }];
  });
  if (shards.length > 0) await reconcile(parts, { ...KEEPING, shards });
}

/** Rejects with {@linkcode AdminError}, after doing the rest, if a preferred node is down. */
export async function restoreMasters(parts: AdminParts): Promise<void> {
  const view = await settledView(parts);
  await promoteChosen(parts, view, () => true);
  const down = servingShards(view)
    .flatMap((shard) => view.preferredOf(shard) ?? [])
    .filter((line) => view.reportOf(line) === undefined)
    .map((line) => view.nameOf(line));
  if (down.length > 0) {
    throw new AdminError(`Preferred masters are down: ${down.join(", ")}.`);
  }
  parts.screen.line("Every master is where it should be.");
}
