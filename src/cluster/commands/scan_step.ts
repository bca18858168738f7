/** One shard's step of a SCAN or BLESS SCAN through a forwarding port (../forwarding/slot_cursor.ts). */

import {
  blessScanCountOrReply,
  emitBlessed,
} from "../../commands/generic/bless.ts";
import { filterOf, spareSteps } from "../../commands/generic/scan.ts";
import { SLOT_COUNT } from "../../core/mod.ts";
import type { Call } from "../../framework/call.ts";
import { readScanOptions, SCAN_TYPE } from "../../framework/scan_options.ts";
import { type CommandSpec, string } from "../../framework/spec.ts";
import {
  BLESSED,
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
  partOf: (args) =>
    args.length > 2 && args.text(2) === BLESSED
      ? ["bless|scan"]
      : ["scan", "keys"],
  handler: inCluster(scanstepHandler),
};

/** With the beginning of a slot as its place, any even mark begins that slot. */
const RESTART = 2;
/** BLESS SCAN takes about so many steps in a shard at most, whatever its COUNT. */
const BLESSED_STEPS_MAX = 16;

/** Collects the names of a step, whose slots are consecutive. */
interface SlotScanner {
  /** The one slot that can have a match; negative if any can. */
  readonly onlySlot: number;
  /** Whether the step looks at as many keys again. */
  goesOn(): boolean;
  scan(slot: number, place: number, count: number): ReturnType<typeof scanSlot>;
}

function scanstepHandler(call: Call, node: ClusterNode): void {
  const { reply } = call;
  if (call.argc === 2) return reply.text(stampOf(node));
  const isBlessed = call.argc > 3 && call.argText(2) === BLESSED;
  const cursor = readSlotCursor(call.argText(isBlessed ? 3 : 2));
  if (cursor === undefined) return reply.error("ERR invalid cursor");
  if (isBlessed) return replyBlessed(call, node, cursor);
  const options = readScanOptions(call, 3, SCAN_TYPE);
  if (options === undefined) return;
  const names: Uint8Array[] = [];
  const filter = filterOf(call, options);
  let stepsLeft = spareSteps(options.count, filter);
  const next = step(node, cursor, options.count, {
    onlySlot: filter.slot,
    goesOn: () => names.length === 0 && stepsLeft-- > 0,
    scan: (slot, place, count) =>
      scanSlot(call, node, slot, place, count, filter, names),
  });
  reply.array(2);
  reply.text(slotCursorText(next));
  reply.array(names.length);
  for (const name of names) reply.bytes(name);
}

/** The names of protected keys are not kept by slot, so each step goes through all of them. */
function replyBlessed(call: Call, node: ClusterNode, cursor: SlotCursor): void {
  const { reply, x } = call;
  const count = blessScanCountOrReply(call, 4);
  if (count === undefined) return;
  emitBlessed(call, 0, Infinity);
  const total = x.emittedTotal() >>> 0;
  const looked = total / Math.max(1, node.view.myShard.slotCount);
  let [first, last] = [SLOT_COUNT, 0];
  const next = step(node, cursor, Math.max(count, total / BLESSED_STEPS_MAX), {
    onlySlot: -1,
    goesOn: () => false,
    scan: (slot) => {
      [first, last] = [Math.min(first, slot), slot];
      return { looked, next: 0 };
    },
  });
  reply.array(2);
  reply.text(slotCursorText(next));
  const mark = reply.deferred();
  reply.deferredArray(mark, x.blessedReply(first, last));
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

/** Returns the next cursor. It may be the same, if another node is to go on. */
function step(
  node: ClusterNode,
  given: SlotCursor,
  count: number,
  { onlySlot, goesOn, scan }: SlotScanner,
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
  for (let left = count; cursor.slot < SLOT_COUNT;) {
    if (left <= 0) {
      if (!goesOn()) break;
      left = count;
    }
    const { slot, place } = cursor;
    if (onlySlot >= 0 && slot !== onlySlot) {
      cursor = startOf(slot < onlySlot ? onlySlot : SLOT_COUNT);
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
    const found = scan(slot, place, left);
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
