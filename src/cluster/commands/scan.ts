/** Enumerating the keys of a cluster, slot by slot. */

import { SLOT_COUNT } from "../../core/mod.ts";
import { slotTag } from "../../base/slot_tags.ts";
import {
  readScanOptions,
  SCAN_IN_SLOT,
  SCAN_TYPE,
} from "../../framework/scan_options.ts";
import type { Call } from "../../framework/call.ts";
import { filterOf, NO_TYPE, stepThrough } from "../../commands/generic/scan.ts";
import {
  type CommandSpec,
  integer,
  keyAt,
  pattern,
  string,
} from "../../framework/spec.ts";
import { inCluster, needSlot } from "./_in_cluster.ts";
import type { ClusterNode } from "../node/cluster_node.ts";

/** `CLUSTERSCAN` */
export const clusterscan: CommandSpec = {
  name: "clusterscan",
  summary: "Pages through the keys of the whole cluster, slot by slot.",
  since: "9.1.0",
  group: "cluster",
  complexity: "O(COUNT) per call",
  arity: -2,
  flags: ["readonly"],
  acl: ["keyspace"],
  tips: [
    "nondeterministic_output",
    "request_policy:special",
    "response_policy:special",
  ],
  keys: [keyAt(1, "not_key")],
  arguments: [
    string("cursor"),
    pattern("match-pattern", { token: "MATCH", optional: true }),
    integer("count", { token: "COUNT", optional: true }),
    string("type", { token: "TYPE", optional: true }),
    integer("slot", { token: "SLOT", optional: true }),
  ],
  traits: { scope: "cluster", forwarding: { kind: "channel" } },
  handler: inCluster(clusterscanHandler),
};

/** Characters of the process's ID that mark cursors of its own. */
const MARK_LENGTH = 6;
/** Mark of a cursor that is at the beginning of its slot. */
const NO_MARK = "0";

/**
 * A place in the scan: `MARK-{TAG}-PLACE`. Clients take the tag for a key's, and so
 * send it to the node that has the slot. The place means something only to the process
 * of the mark; others begin the slot anew.
 */
interface Cursor {
  readonly slot: number;
  readonly place: number;
}

function markOf(call: Call): string {
  return call.services.lifecycle.runId.slice(0, MARK_LENGTH);
}

function cursorText(mark: string, { slot, place }: Cursor): string {
  return `${place === 0 ? NO_MARK : mark}-{${slotTag(slot)}}-${place}`;
}

/** The place of the cursor; "start" for 0, undefined if it is none. */
function readCursor(call: Call): Cursor | "start" | undefined {
  const text = call.argPrinted(1);
  if (text === "0") return "start";
  const parts = /^([^{}-]+)-\{[^{}]+\}-([0-9]{1,16})$/.exec(text);
  if (parts === null) return undefined;
  return {
    slot: call.x.keySlot(call.argPtr(1), call.argLength(1)),
    place: parts[1] === markOf(call) ? Number(parts[2]) : 0,
  };
}

function clusterscanHandler(call: Call, cluster: ClusterNode): void {
  const { reply } = call;
  const cursor = readCursor(call);
  if (cursor === undefined) return reply.error("ERR Invalid cursor");
  const options = readScanOptions(call, 2, SCAN_TYPE | SCAN_IN_SLOT);
  if (options === undefined) return;
  const filter = filterOf(call, options);
  if (filter.type === NO_TYPE) {
    return reply.error(
      `ERR unknown type name '${call.argPrinted(options.type)}'`,
    );
  }
  const slot = options.slot === 0 ? undefined : needSlot(call, options.slot);
  const only = slot ?? (filter.slot < 0 ? undefined : filter.slot);
  if (cursor === "start") {
    // The client finds the node by this.
    replyFound(call, { slot: only ?? 0, place: 0 }, []);
  } else if (slot !== undefined && slot !== cursor.slot) {
    reply.error("ERR Cursor slot mismatch with SLOT argument");
  } else scan(call, cluster, cursor, options.count, filter, only);
}

/** Goes through slots of this node, one after another, until enough keys have been looked at. */
function scan(
  call: Call,
  node: ClusterNode,
  cursor: Cursor,
  count: number,
  filter: ReturnType<typeof filterOf>,
  only: number | undefined,
): void {
  const { view } = node;
  const found: Uint8Array[] = [];
  let { slot, place } = cursor;
  let left = count;
  while (left > 0 && view.ownerOf(slot) === view.myShard) {
    const step = scanSlot(call, node, slot, place, left, filter, found);
    left -= step.looked;
    place = step.next;
    if (place !== 0) break;
    if (only !== undefined || ++slot === SLOT_COUNT) {
      return replyFound(call, undefined, found);
    }
  }
  replyFound(call, { slot, place }, found);
}

const EMPTY = { looked: 0, next: 0 };

/** Adds keys of one slot from a place on to `found`. The next place is 0 at the slot's end. */
export function scanSlot(
  call: Call,
  { keys }: ClusterNode,
  slot: number,
  place: number,
  count: number,
  filter: ReturnType<typeof filterOf>,
  found: Uint8Array[],
): { readonly looked: number; readonly next: number } {
  const { core, db, x } = call;
  const keysThere = keys.count(db, slot);
  if (keysThere === 0) return EMPTY;
  const step = stepThrough(call, place, count, { ...filter, slot });
  for (let i = 0; i < step.kept; i++) {
    const entry = x.emittedAt(i);
    found.push(core.bytes(x.entryKey(entry), x.entryKeyLength(entry)));
  }
  for (const name of step.names) found.push(name);
  return { looked: Math.min(step.looked, keysThere), next: step.next };
}

function replyFound(
  call: Call,
  cursor: Cursor | undefined,
  names: readonly Uint8Array[],
): void {
  const { reply } = call;
  reply.array(2);
  reply.text(cursor === undefined ? "0" : cursorText(markOf(call), cursor));
  reply.array(names.length);
  for (const name of names) reply.bytes(name);
}
