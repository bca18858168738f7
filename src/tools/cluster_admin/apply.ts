/** `aikv-cluster apply`: makes the cluster match a list of shards. */

import type { Options } from "./options.ts";
import type { AdminParts } from "./parts.ts";
import { reconcile } from "./reconcile.ts";

/** Forms, extends or shrinks the cluster. Rejects with `AdminError` or `UsageError`. */
export async function apply(
  parts: AdminParts,
  options: Options,
): Promise<void> {
  const shards = options.addressLists("shard", parts.local?.addresses);
  parts.local?.checkFirstStays?.(shards.flat());
  const isRemoving = options.isYes("remove");
  const first = options.isYes("keep-masters") ? "recorded" : "preferred";
  const unlisted = await reconcile(parts, {
    shards: shards.map((nodes) => ({ nodes, first })),
    isBalanced: true,
    acceptsDataLoss: options.isYes("accept-data-loss"),
    // A node that came back empty has left its former identity behind as a failed node.
    removes: ({ isFailed }) => isRemoving || isFailed,
    drains: () => isRemoving,
  });
  if (unlisted.length > 0) {
    parts.screen.line(
      `Not listed, and kept without --remove yes: ${unlisted.join(", ")}.`,
    );
  }
  parts.screen.line(
    "The cluster is ready: all slots are served and all replicas are in sync.",
  );
}
