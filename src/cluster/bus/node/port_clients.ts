/** Replicas and tools that speak RESP on the cluster bus port (../secure_connections.ts). */

import type { Stream } from "../../../base/interfaces.ts";
import type { Client } from "../../../framework/client.ts";
import { EarlyClients } from "../../../server/clients/early_clients.ts";
import type { Server } from "../../../server/server.ts";

type Chain = readonly Uint8Array[];

/** Makes clients of such connections, as soon as the server takes clients. */
export class PortClients {
  readonly #early: EarlyClients;
  /** The tools, with their certificates. */
  readonly #tools = new Map<Client, Chain>();

  constructor({ clients, events }: Pick<Server, "clients" | "events">) {
    this.#early = new EarlyClients((stream) => {
      const { peerChain } = stream;
      const client = clients.accept(stream, "cluster");
      if (peerChain !== undefined && client?.isClosed === false) {
        this.#tools.set(client, peerChain);
      }
    });
    events.on("accepting", () => this.#early.admit());
    clients.onClose((client) => this.#tools.delete(client));
  }

  add(stream: Stream): void {
    this.#early.add(stream);
  }

  /** Disconnects the tools that are not trusted. The one that has asked for it gets its reply. */
  review(isTrusted: (chain: Chain) => boolean): void {
    for (const [client, chain] of [...this.#tools]) {
      if (!isTrusted(chain)) client.port.closeAfterReply();
    }
  }
}
