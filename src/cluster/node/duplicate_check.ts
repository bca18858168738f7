/**
 * Finds another process that runs under this node's ID, as when a directory has been
 * copied. Only an answer counts, because a node that has crashed or moved leaves its
 * lease and a silent address behind. `Registration` settles the cases that this misses.
 */

import type { Server } from "../../server/server.ts";
import type { ClusterPort } from "../bus/node/cluster_port.ts";
import { optionsOf } from "../options.ts";
import type { NodeFacts } from "../topology/node_facts.ts";
import type { Identity } from "./identity.ts";
import { identify } from "./meeting.ts";

type DuplicateCheckHost = Pick<Server, "config" | "lifecycle">;

/** A node that has moved waits this long if its former address drops packets. */
const SILENCE_MS = 200;
/** A process that has a lease and accepts the connection is probably just busy. */
const BUSY_MS = 5000;

/** Asks who runs at a registered address, and ends this process if it is the second one. */
export class DuplicateCheck {
  readonly #server: DuplicateCheckHost;
  readonly #identity: Identity;
  readonly #port: ClusterPort;

  constructor(
    server: DuplicateCheckHost,
    identity: Identity,
    port: ClusterPort,
  ) {
    this.#server = server;
    this.#identity = identity;
    this.#port = port;
  }

  /** Resolves to the run ID of the process that answers there as this node, if one does. */
  async runAt(
    { ip, busPort }: NodeFacts,
    hasLease: boolean,
  ): Promise<string | undefined> {
    if (busPort === 0) return undefined;
    const found = await identify(
      this.#port,
      { host: ip || "127.0.0.1", port: busPort },
      SILENCE_MS,
      hasLease ? BUSY_MS : SILENCE_MS,
    ).catch(() => undefined);
    return found?.node === this.#identity.ids.node ? found.run : undefined;
  }

  /** Exits without a handover or a final save, which would act in the other's name. */
  yieldTo(other: NodeFacts): void {
    const { node } = this.#identity.ids;
    this.#server.lifecycle.fatal(duplicateText(this.#server, node, other));
  }
}

/** Tells the operator why this process does not run. */
export function duplicateText(
  server: DuplicateCheckHost,
  node: string,
  other?: NodeFacts,
): string {
  const place = other?.ip
    ? ` at ${other.ip}:${other.port || other.tlsPort}`
    : "";
  const path = optionsOf(server).clusterConfigFile;
  return `Another process is running as node ${node}${place}. Each node needs its own ${path}: remove the copied file to start this one as a new node.`;
}
