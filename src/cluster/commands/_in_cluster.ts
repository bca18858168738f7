/** Handlers of commands that only a node of a cluster can serve. */

import type { ClusterRequest } from "../topology/changes.ts";
import { SLOT_COUNT } from "../../core/mod.ts";
import type { Call } from "../../framework/call.ts";
import type { ClusterControl } from "../../framework/services.ts";
import type { Handler } from "../../framework/spec.ts";

/** A handler that a server outside a cluster answers with an error. */
export function inCluster(
  handle: (call: Call, cluster: ClusterControl) => void,
): Handler {
  return (call) => {
    const { cluster } = call.services;
    if (cluster !== undefined) handle(call, cluster);
    else call.reply.error("ERR This instance has cluster support disabled");
  };
}

/**
 * Reads what a command asks the cluster for; an error text if its arguments are wrong.
 * It depends on nothing else, as it may be called twice.
 */
export type RequestReader = (call: Call) => ClusterRequest | string;

/** For commands whose spec has a `clusterRequest`. */
export const changeHandler = inCluster((call, cluster) => {
  const request = call.services.table.specs[call.entry.id].clusterRequest!(
    call,
  );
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
