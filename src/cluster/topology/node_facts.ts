/** Facts that each node publishes of itself in the store: where others reach it. */

import { jsonObject } from "../json_object.ts";

/** A node's addresses, release and preferences, as it publishes them. */
export interface NodeFacts {
  /** Address for clients and nodes; empty as long as nobody has met it. */
  readonly ip: string;
  /** Port for plain connections; 0 if there is none. */
  readonly port: number;
  /** Port for connections over TLS; 0 if there is none. */
  readonly tlsPort: number;
  readonly busPort: number;
  /** The ports for ordinary clients, where the two above are direct ports; else 0. */
  readonly forwardingPort: number;
  readonly forwardingTlsPort: number;
  /** 0 if there is none. */
  readonly sentinelPort: number;
  /** Empty if none is announced, as the next two. */
  readonly hostname: string;
  /** Name for people, in logs. */
  readonly nodename: string;
  readonly zone: string;
  /** It only leads if it is told to (`cluster-replica-no-failover`). */
  readonly staysReplica: boolean;
  /** `replica-priority` and `replica-announced`, for Sentinel's clients. */
  readonly priority: number;
  readonly isAnnounced: boolean;
  /** ID of the shard whose preferred master it is; empty if there is none. Only tools use it. */
  readonly preferredIn: string;
  /** Random number of the process: another one after each start. */
  readonly run: string;
  /** The run of a second process with this node's ID, which must exit; empty if there was none. */
  readonly fencedRun: string;
  /** Its version of AiKv. Empty until it has registered, as the next. */
  readonly release: string;
  /** The formats that it reads (formats.ts). */
  readonly formats: string;
}

/** Facts about a node that has not published any. */
export const UNKNOWN_FACTS: NodeFacts = {
  ip: "",
  port: 0,
  tlsPort: 0,
  busPort: 0,
  forwardingPort: 0,
  forwardingTlsPort: 0,
  sentinelPort: 0,
  hostname: "",
  nodename: "",
  zone: "",
  staysReplica: false,
  priority: 100,
  isAnnounced: true,
  preferredIn: "",
  run: "",
  fencedRun: "",
  release: "",
  formats: "",
};

/** Reads what a node has published; what is missing or of another type is as unknown. */
export function parseFacts(text: string): NodeFacts {
  const known = jsonObject(text);
  const entries = Object.entries(UNKNOWN_FACTS).map(([name, unknown]) => {
    const value = known[name];
    return [name, typeof value === typeof unknown ? value : unknown];
  });
  return Object.fromEntries(entries) as NodeFacts;
}

/** The facts as the store keeps them. */
export function factsText(facts: NodeFacts): string {
  return JSON.stringify(facts);
}
