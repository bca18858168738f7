/** Handlers of commands that only a node of a cluster can serve. */

import { SLOT_COUNT } from "../../core/mod.ts";
import type { Call } from "../../framework/call.ts";
import type { Handler } from "../../framework/spec.ts";
import type { ClusterNode } from "../node/cluster_node.ts";
import type { ChangeSpec } from "../node/queued_requests.ts";
import { Cluster } from "../node/cluster.ts";

/** A handler that a server outside a cluster answers with an error. */
export function inCluster(
  handle: (call: Call, cluster: ClusterNode) => void,
): Handler {
  return (call) => {
    const cluster = call.services.get(Cluster).node;
    if (cluster !== undefined) handle(call, cluster);
    else call.reply.error("ERR This instance has cluster support disabled");
  };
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
