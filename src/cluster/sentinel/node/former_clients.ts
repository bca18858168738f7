/**
 * Sentinel disconnects the clients of a master that it replaces, so that they ask for the new
 * one. Here each is disconnected between two of its commands, so none has an unknown outcome.
 * Until then its commands are forwarded.
 */

import type { Client } from "../../../framework/client.ts";
import type { Server } from "../../../server/server.ts";

/** Tools and exporters, which send only these, mean this node and not the master. */
const NODE_GROUPS: readonly string[] = ["connection", "server", "cluster"];

function usesData({ lastCommand }: Client): boolean {
  return lastCommand !== undefined &&
    !NODE_GROUPS.includes(lastCommand.spec.group);
}

function isIdle({ wait, inMulti, watched, forwarded, port }: Client): boolean {
  return wait === undefined && !inMulti && watched.length === 0 &&
    forwarded?.isBusy !== true && port.outputBytes() === 0 &&
    port.queryBytes() + port.argumentBytes() === 0;
}

/** The clients that have to look for the master again. */
export class FormerClients {
  readonly #server: Server;
  #clients: readonly Client[] = [];
  #wasServing = false;

  constructor(server: Server) {
    this.#server = server;
  }

  /** Notes whether this node is the master that sentinels name, and has not given up serving. */
  follow(isServing: boolean): void {
    if (isServing) this.#clients = [];
    else if (this.#wasServing) {
      this.#clients = this.#server.clients.accepted().filter((client) =>
        !client.isReplica && !client.isDirect && !client.isConsole &&
        client.origin === undefined
      );
    }
    this.#wasServing = isServing;
  }

  /** To be called between turns. */
  closeIdle(): void {
    if (this.#clients.length === 0) return;
    for (const client of this.#clients) {
      if (client.isClosed || !usesData(client) || !isIdle(client)) continue;
      client.port.close();
    }
    this.#clients = this.#clients.filter(({ isClosed }) => !isClosed);
  }
}
