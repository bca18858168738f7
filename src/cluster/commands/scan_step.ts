/** One shard's step of a SCAN through a forwarding port (../forwarding/slot_cursor.ts). */

import { filterOf, spareSteps } from "../../commands/generic/scan.ts";
import { SLOT_COUNT } from "../../core/mod.ts";
import type { Call } from "../../framework/call.ts";
import { readScanOptions, SCAN_TYPE } from "../../framework/scan_options.ts";
import { type CommandSpec, string } from "../../framework/spec.ts";
import {
  isAtTarget,
  MARK_COUNT,
  readSlotCursor,
  type SlotCursor,
  slotCursorText,
  startOf,
  TARGET_START,
} from "../forwarding/slot_cursor.ts";
import type { ClusterNode } from "../node/cluster_node.ts";
import { generationsOf } from "../topology/document.ts";
import { inCluster } from "./_in_cluster.ts";
import { scanSlot } from "./scan.ts";

/** `CLUSTER SCANSTEP` */
export const clusterScanstep: CommandSpec = {
  name: "scanstep",
  summary: "An internal command that runs one shard's step of a scan.",
  since: "0.4.0",
  group: "cluster",
  complexity: "O(COUNT) per call",
  arity: -2,
  flags: ["readonly"],
  acl: ["keyspace"],
  docFlags: ["syscmd"],
  arguments: [
    string("cursor", { optional: true }),
    string("option", { optional: true, multiple: true }),
  ],
  traits: { scope: "node" },
  partOf: () => ["scan", "keys"],
  handler: inCluster(scanstepHandler),
};

/** With the beginning of a slot as its place, any even mark begins that slot. */
const RESTART = 2;

function scanstepHandler(call: Call, node: ClusterNode): void {
  const { reply } = call;
  if (call.argc === 2) return reply.text(stampOf(node));
  const cursor = readSlotCursor(call.argText(2));
  if (cursor === undefined) return reply.error("ERR invalid cursor");
  const options = readScanOptions(call, 3, SCAN_TYPE);
  if (options === undefined) return;
  const names: Uint8Array[] = [];
  const filter = filterOf(call, options);
  const next = step(call, node, cursor, options.count, filter, names);
  reply.array(2);
  reply.text(slotCursorText(next));
  reply.array(names.length);
  for (const name of names) reply.bytes(name);
}

/** The number of this shard's slots, and a number that grows whenever any slot moves. */
function stampOf({ view }: ClusterNode): string {
  const sum = generationsOf(view.document).reduce((a, b) => a + b, 0);
  return `${view.isMaster ? view.myShard.slotCount : 0} ${sum}`;
}

/** The mark of this process's places in a slot, as the slot is now. */
function markOf(node: ClusterNode, slot: number, isTarget: boolean): number {
  const run = parseInt(node.server.lifecycle.runId.slice(0, 4), 16);
  const half = (run + generationsOf(node.view.document)[slot]) %
    (MARK_COUNT / 2 - 1);
  return 2 * (half + 1) + Number(isTarget);
}

/** Adds keys to `names`, and returns the next cursor. It may be the same, if another node is to go on. */
function step(
  call: Call,
  node: ClusterNode,
  given: SlotCursor,
  count: number,
  filter: ReturnType<typeof filterOf>,
  names: Uint8Array[],
): SlotCursor {
  const { view, view: { myShard } } = node;
  if (!view.isMaster) return unended(given);
  let cursor = given;
  const isForeign = cursor.mark > TARGET_START &&
    cursor.mark !== markOf(node, cursor.slot, isAtTarget(cursor));
  if (isForeign) {
    // Its owner may still have the place; nobody else can tell.
    const isOwn = view.ownerOf(cursor.slot) === myShard;
    if (!isOwn && !isAtTarget(cursor)) return cursor;
    cursor = startOf(cursor.slot);
  }
  let stepsLeft = spareSteps(count, filter);
  for (let left = count; cursor.slot < SLOT_COUNT;) {
    if (left <= 0) {
      if (names.length > 0 || stepsLeft-- === 0) break;
      left = count;
    }
    const { slot, place } = cursor;
    if (filter.slot >= 0 && slot !== filter.slot) {
      cursor = startOf(slot < filter.slot ? filter.slot : SLOT_COUNT);
      continue;
    }
    const owner = view.ownerOf(slot);
    const isTarget = isAtTarget(cursor);
    const target = view.shardsByNode.get(owner?.migrating.get(slot) ?? "");
    if (isTarget && target !== myShard) {
      cursor = startOf(slot);
      continue;
    }
    if (!isTarget && owner !== myShard) break;
    const found = scanSlot(call, node, slot, place, left, filter, names);
    left -= found.looked;
    if (found.next !== 0) {
      cursor = { slot, place: found.next, mark: markOf(node, slot, isTarget) };
      left = 0;
      continue;
    }
    if (!isTarget && myShard.migrating.has(slot)) {
      return startOf(slot, TARGET_START);
    }
    cursor = startOf(slot + 1);
  }
  return unended(cursor);
}

/** A cursor of 0 would end the scan. */
function unended(cursor: SlotCursor): SlotCursor {
  return cursor.slot + cursor.mark === 0 ? startOf(0, RESTART) : cursor;
}
