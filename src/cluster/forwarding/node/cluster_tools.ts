/**
 * Recognizes the connections of `redis-cli --cluster`. Cluster-aware libraries move to
 * the advertised ports, but this tool keeps using the address that it was given, and
 * adds up what each node reports.
 */

import type { Client } from "../../../framework/client.ts";

/** Commands that the tool sends before CLUSTER NODES. */
const OPENING: ReadonlySet<string> = new Set(["auth", "info"]);

/** Sets `isClusterTool` on connections that open with CLUSTER NODES. */
export class ClusterTools {
  /** Number of opening commands that each connection began with. */
  readonly #openingCounts = new WeakMap<Client, number>();
  readonly #laneCalls: () => number;

  /** @param laneCalls the fast lane's commands in this turn, which are counted at its end */
  constructor(laneCalls: () => number) {
    this.#laneCalls = laneCalls;
  }

  /** To be called before a keyless command runs. */
  observe(client: Client, commandName: string): void {
    const isNodes = commandName === "cluster|nodes";
    if (!isNodes && !OPENING.has(commandName)) return;
    const count = this.#openingCounts.get(client) ?? 0;
    if (count !== client.commandsProcessed + this.#laneCalls()) return;
    if (isNodes) client.isClusterTool = true;
    else this.#openingCounts.set(client, count + 1);
  }
}
