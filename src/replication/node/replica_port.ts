import { hostOf } from "../../base/address.ts";
import type { Client } from "../../framework/client.ts";
import type { ReplicaPort } from "../protocol/mod.ts";

/** A client's connection as a master sends data on it. */
export function portOf(client: Client): ReplicaPort {
  const { port, address } = client;
  return {
    clientId: client.id,
    host: hostOf(address),
    get heardMs() {
      return client.lastInteractionMs;
    },
    send: (bytes) => port.direct.send(bytes),
    trySend: (bytes) => port.direct.trySend(bytes),
    close: () => port.close(),
  };
}
