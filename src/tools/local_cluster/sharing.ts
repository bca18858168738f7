/** Has slots with their keys move to masters that have joined a cluster. */

import { parseNodeLines } from "../common/node_lines.ts";
import { recordsOf } from "../common/server.ts";
import type { LocalNode } from "./folder.ts";
import type { Host } from "./host.ts";
import { NodeClient, NodeError } from "./node_client.ts";
import { type Share, sharesFor } from "./shares.ts";

const POLL_MS = 100;

/**
 * Moves one share of slots to a newcomer, and resolves to whether there was one to
 * move. Rejects with {@linkcode NodeError}.
 */
export async function moveShare(
  host: Host,
  newcomers: readonly LocalNode[],
): Promise<boolean> {
  const byId = new Map<string, LocalNode>();
  let lines = "";
  for (const node of newcomers) {
    using client = await NodeClient.connect(host, node);
    byId.set(await client.text("CLUSTER", "MYID"), node);
    lines = await client.text("CLUSTER", "NODES");
  }
  const ids = new Set(byId.keys());
  const [share] = sharesFor(ids, parseNodeLines(lines));
  if (share === undefined) return false;
  await move(host, byId.get(share.to)!, share);
  return true;
}

async function move(
  host: Host,
  node: LocalNode,
  { slots }: Share,
): Promise<void> {
  using client = await NodeClient.connect(host, node);
  const ranges = slots.flatMap(({ first, last }) => [first, last]);
  const id = await client.text("CLUSTER", "MIGRATION", "IMPORT", ...ranges);
  for (;;) {
    const [status] = recordsOf(
      await client.call("CLUSTER", "MIGRATION", "STATUS", "ID", id),
    );
    const state: string | undefined = status?.state;
    if (state === "completed") return;
    if (state === undefined || state === "failed" || state === "canceled") {
      throw new NodeError(
        node,
        `did not receive its slots: ${status?.last_error}`,
      );
    }
    await host.sleep(POLL_MS);
  }
}
