/** `aikv-cluster add-shard`, `remove-shard` and `rebalance`. */

import { type Address, parseAddress } from "../common/address.ts";
import type { NodeLine } from "../common/node_lines.ts";
import { type ClusterView, isMeant, settledView } from "./discovery.ts";
import type { Goal, WantedShard } from "./goal.ts";
import type { Options } from "./options.ts";
import { AdminError, type AdminParts } from "./parts.ts";
import { reconcile } from "./reconcile.ts";
import { ask, isReport, type Report, type Shard } from "./survey.ts";

const POLL_MS = 500;

/** A goal that removes nothing, for commands to build on. */
export const KEEPING: Omit<Goal, "shards"> = {
  isBalanced: false,
  acceptsDataLoss: false,
  removes: () => false,
  drains: () => false,
};

/** The shards as they are, with those of their nodes that run. */
export function unchanged(
  view: ClusterView,
  shards: readonly Shard[],
): WantedShard[] {
  return shards.map(({ nodes }) => ({
    nodes: view.reportsOf(nodes).map(({ address }) => address),
    first: "any" as const,
  })).filter(({ nodes }) => nodes.length > 0);
}

/** Throws {@linkcode AdminError} if there are none. */
export function servingShards(view: ClusterView): Shard[] {
  const shards = view.servingShards;
  if (shards.length > 0) return shards;
  throw new AdminError(
    `${
      view.nameOf(view.lines[0])
    } is not in a cluster that serves slots. Create one with aikv-cluster apply.`,
  );
}

/** Asks nodes that the user has named, and waits for those that are still starting. */
export async function reach(
  { clock, connections, screen, sleep, waitMs }: AdminParts,
  addresses: readonly Address[],
): Promise<Report[]> {
  const deadlineMs = clock.monotonicMs() + waitMs;
  const reports: Report[] = [];
  while (reports.length < addresses.length) {
    const answer = await ask(connections, addresses[reports.length]);
    if (isReport(answer)) reports.push(answer);
    else if (!answer.isTemporary || clock.monotonicMs() > deadlineMs) {
      throw new AdminError(`${answer.problem}.`);
    } else {
      screen.status("waiting", `Waiting: ${answer.problem}.`);
      await sleep(POLL_MS);
    }
  }
  return reports;
}

/** Adds shards of running, empty nodes, and balances the slots. */
export async function addShard(
  parts: AdminParts,
  options: Options,
): Promise<void> {
  const added = options.addressLists("shard", parts.local?.addresses);
  const reports = await reach(parts, added.flat());
  const view = await settledView(parts);
  const isNew = ({ id }: NodeLine) =>
    reports.some(({ self }) => self.id === id);
  for (const { nodes } of view.shards) {
    const node = nodes.find(isNew);
    const other = nodes.find((one) => !isNew(one));
    if (node === undefined || other === undefined) continue;
    throw new AdminError(
      `${view.nameOf(node)} is already in a shard with ${view.nameOf(other)}.`,
    );
  }
  const old = servingShards(view).filter(({ master }) => !isNew(master));
  await reconcile(parts, {
    ...KEEPING,
    shards: [
      ...unchanged(view, old),
      ...added.map((nodes) => ({ nodes, first: "preferred" as const })),
    ],
    isBalanced: true,
  });
  const wasThere = old.length + added.length === servingShards(view).length;
  const outcome = wasThere ? "was already in the cluster" : "is added";
  parts.screen.line(`The shard ${outcome}, and the slots are balanced.`);
}

/** Drains the shard of one node, balances the slots, and removes the shard's nodes. */
export async function removeShard(
  parts: AdminParts,
  options: Options,
): Promise<void> {
  const text = options.required("shard");
  const view = await settledView(parts);
  const named = await findNode(parts, view, text);
  const shard = view.shards.find(({ nodes }) => nodes.includes(named))!;
  const staying = unchanged(
    view,
    servingShards(view).filter((one) => one !== shard),
  );
  if (staying.length === 0) {
    throw new AdminError(
      "No other shard is running that could take the slots.",
    );
  }
  parts.local?.checkFirstStays?.(staying.flatMap(({ nodes }) => nodes));
  const leaves = ({ id }: NodeLine) =>
    shard.nodes.some((node) => node.id === id);
  await reconcile(parts, {
    ...KEEPING,
    shards: staying,
    isBalanced: true,
    removes: leaves,
    lastToLeave: named.id,
    drains: (nodes) => nodes.every(leaves),
  });
  const names = shard.nodes.map((line) => view.nameOf(line)).join(", ");
  parts.screen.line(`The shard is removed: ${names}.`);
}

async function findNode(
  { connections }: AdminParts,
  view: ClusterView,
  text: string,
): Promise<NodeLine> {
  let found = view.lines.filter((line) => isMeant(view, line, text));
  if (found.length === 0 && text.includes(":")) {
    // A host name that the node does not announce.
    const answer = await ask(connections, parseAddress("--shard", text));
    found = view.lines.filter(({ id }) =>
      isReport(answer) && id === answer.self.id
    );
  }
  if (found.length === 1) return found[0];
  throw new AdminError(
    found.length === 0
      ? `${text} is not in the cluster; aikv-cluster status lists its nodes.`
      : `${text} stands for ${found.length} nodes: give HOST:PORT or a node ID.`,
  );
}

/** Gives the shards that serve equal numbers of slots, including any that have no owner. */
export async function rebalance(parts: AdminParts): Promise<void> {
  const view = await settledView(parts);
  const shards = unchanged(view, servingShards(view));
  await reconcile(parts, { ...KEEPING, shards, isBalanced: true });
  parts.screen.line("The slots are balanced.");
}
