/** Handlers of commands that only a node of a cluster can serve. */

import { ClientError, withClientErrors } from "../../base/client_error.ts";
import { SLOT_COUNT, type SlotRange } from "../../base/slot_ranges.ts";
import type { Call } from "../../framework/call.ts";
import type { Handler } from "../../framework/spec.ts";
import type { ClusterNode } from "../node/cluster_node.ts";
import type { ChangeSpec } from "../node/queued_requests.ts";
import { Cluster } from "../node/cluster.ts";

export const NO_CLUSTER = "ERR This instance has cluster support disabled";

/** A handler that a server outside a cluster answers with an error. It may throw `ClientError`. */
export function inCluster(
  handle: (call: Call, cluster: ClusterNode) => void,
): Handler {
  return withClientErrors((call: Call) => {
    const cluster = call.services.get(Cluster).node;
    if (cluster !== undefined) handle(call, cluster);
    else call.reply.error(NO_CLUSTER);
  });
}

/** The handler of every `ChangeSpec`. */
export const changeHandler: Handler = inCluster((call, cluster) => {
  const spec = call.services.table.specs[call.entry.id] as ChangeSpec;
  const request = spec.clusterRequest(call);
  if (typeof request === "string") call.reply.error(request);
  else cluster.change(call, request);
});

/** An argument as a slot, or undefined. */
export function slotAt(call: Call, index: number): number | undefined {
  const slot = call.argInteger(index);
  return slot !== undefined && slot >= 0n && slot < SLOT_COUNT
    ? Number(slot)
    : undefined;
}

export const INVALID_SLOT = "ERR Invalid or out of range slot";

/** An argument as a slot. Throws `ClientError`. */
export function needSlot(call: Call, index: number): number {
  const slot = slotAt(call, index);
  if (slot === undefined) throw new ClientError(INVALID_SLOT);
  return slot;
}

/** The pairs of slots from an argument on, read one at a time. Throws `ClientError`. */
export function* slotPairs(call: Call, from: number): Generator<SlotRange> {
  for (let index = from; index < call.argc; index += 2) {
    yield { first: needSlot(call, index), last: needSlot(call, index + 1) };
  }
}

/** The error for a range that ends before it begins. */
export function reversedRange({ first, last }: SlotRange): string {
  return `ERR start slot number ${first} is greater than end slot number ${last}`;
}

/** The slots of ranges. Throws `ClientError` if one is reversed, or two overlap. */
export function distinctSlots(ranges: Iterable<SlotRange>): Set<number> {
  const slots = new Set<number>();
  for (const range of ranges) {
    if (range.first > range.last) throw new ClientError(reversedRange(range));
    for (let slot = range.first; slot <= range.last; slot++) {
      if (slots.has(slot)) {
        throw new ClientError(`ERR Slot ${slot} specified multiple times`);
      }
      slots.add(slot);
    }
  }
  return slots;
}
