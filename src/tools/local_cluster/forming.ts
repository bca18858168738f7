/**
 * Making one cluster of nodes that do not know each other, with the commands that
 * `redis-cli --cluster` sends. Whatever has been done already is left as it is, so it
 * can be begun again after an interruption.
 */

import { busPortOf } from "../../base/address.ts";
import { SLOT_COUNT } from "../../base/slot_ranges.ts";
import { parseNodeLines } from "../common/node_lines.ts";
import type { LocalNode } from "./folder.ts";
import type { NodeAccess } from "./host.ts";
import { NodeClient } from "./node_client.ts";

/**
 * Has the newcomers meet the first node, and gives each replica its master; in a new
 * cluster also gives each master its slots. Rejects with `NodeError`.
 * @param joined so many nodes, the first ones, are in the cluster already
 * @param replicas of each master, if the nodes can be divided so; some have one more
 */
export async function form(
  host: NodeAccess,
  nodes: readonly LocalNode[],
  joined: number,
  replicas: number,
): Promise<void> {
  using connections = new DisposableStack();
  const clients: NodeClient[] = [];
  for (const node of nodes.slice(joined)) {
    clients.push(connections.use(await NodeClient.connect(host, node)));
  }
  const isNew = joined === 0;
  const { settings } = nodes[0];
  const first = ["127.0.0.1", settings.port, busPortOf(settings)];
  for (const client of isNew ? clients.slice(1) : clients) {
    await client.call("CLUSTER", "MEET", ...first);
  }
  const masters = clients.slice(0, masterCount(clients.length, replicas));
  if (isNew) await giveSlots(masters);
  for (const master of masters) {
    await master.call("CLUSTER", "PREFERRED", "YES");
  }
  for (const [index, replica] of clients.slice(masters.length).entries()) {
    const id = await masters[index % masters.length].text("CLUSTER", "MYID");
    await replica.call("CLUSTER", "REPLICATE", id);
  }
}

/** Masters among nodes that come together; they are the first. */
export function masterCount(nodes: number, replicas: number): number {
  return Math.floor(nodes / (replicas + 1));
}

async function giveSlots(masters: readonly NodeClient[]): Promise<void> {
  const startOf = (index: number) =>
    Math.round(SLOT_COUNT * index / masters.length);
  for (const [index, master] of masters.entries()) {
    const nodes = parseNodeLines(await master.text("CLUSTER", "NODES"));
    if (nodes.some(({ isAsked, slots }) => isAsked && slots.length > 0)) {
      continue;
    }
    const last = startOf(index + 1) - 1;
    await master.call("CLUSTER", "ADDSLOTSRANGE", startOf(index), last);
  }
}
