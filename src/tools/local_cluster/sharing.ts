/** Has slots with their keys move to masters that have joined a cluster. */

import type { LocalNode } from "./folder.ts";
import { type ClientParts, NodeClient, NodeError } from "./node_client.ts";
import { parseNodeLines } from "./node_lines.ts";
import { type Share, sharesFor } from "./shares.ts";

/** Parts of the world that sharing takes. */
export interface SharingParts extends ClientParts {
  sleep(durationMs: number): Promise<void>;
}

const POLL_MS = 100;

/**
 * Moves one share of slots to a newcomer, and resolves to whether there was one to
 * move. Rejects with {@linkcode NodeError}.
 */
export async function moveShare(
  parts: SharingParts,
  newcomers: readonly LocalNode[],
): Promise<boolean> {
  const byId = new Map<string, LocalNode>();
  let lines = "";
  for (const node of newcomers) {
    using client = await NodeClient.connect(parts, node);
    byId.set(await client.call("CLUSTER", "MYID"), node);
    lines = await client.call("CLUSTER", "NODES");
  }
  const ids = new Set(byId.keys());
  const [share] = sharesFor(ids, parseNodeLines(lines));
  if (share === undefined) return false;
  await move(parts, byId.get(share.to)!, share);
  return true;
}

async function move(
  parts: SharingParts,
  node: LocalNode,
  { slots }: Share,
): Promise<void> {
  using client = await NodeClient.connect(parts, node);
  const ranges = slots.flatMap(({ first, last }) => [first, last]);
  const id = await client.call("CLUSTER", "MIGRATION", "IMPORT", ...ranges);
  for (;;) {
    const status = await client.call(
      "CLUSTER",
      "MIGRATION",
      "STATUS",
      "ID",
      id,
    );
    const field = (name: string) =>
      new RegExp(`^${name}\\n(.*)$`, "m").exec(status)?.[1];
    const state = field("state");
    if (state === "completed") return;
    if (state === undefined || state === "failed" || state === "canceled") {
      throw new NodeError(
        node,
        `did not receive its slots: ${field("last_error")}`,
      );
    }
    await parts.sleep(POLL_MS);
  }
}
