/** Addresses of nodes as a client is to use them. */

import { clientPortOf } from "../../base/address.ts";
import type { NodeFacts } from "./node_facts.ts";

/** `cluster-preferred-endpoint-type`: how nodes are named to clients. */
export type EndpointType = "ip" | "hostname" | "unknown-endpoint";

/** The way by which a client reaches nodes. */
export interface Approach {
  readonly endpointType: EndpointType;
  /** The client speaks TLS, and so will where it is sent to. */
  readonly isTls: boolean;
}

/** Host to connect to; empty: the one that the client has used before. */
export function hostOf(
  { ip, hostname }: NodeFacts,
  { endpointType }: Approach,
): string {
  if (endpointType === "ip") return ip;
  return endpointType === "hostname" ? hostname || "?" : "";
}

export function portOf(facts: NodeFacts, { isTls }: Approach): number {
  return clientPortOf(facts, isTls);
}
