/** Finding out which node is at an address, for CLUSTER MEET and `cluster-peers`. */

import { hostOf } from "../../base/address.ts";
import type { Identity } from "../bus/handshake.ts";
import type { Links } from "../bus/links.ts";
import type { ClusterPort } from "../bus/node/cluster_port.ts";
import type { NodeAddress } from "../bus/secure_connections.ts";

/** Address that CLUSTER MEET is given. */
export interface MeetingPlace {
  readonly host: string;
  readonly port: number;
  readonly busPort: number;
}

/** A node that others have been told of by an address. */
export interface MetNode {
  readonly node: string;
  readonly ip: string;
}

const CONNECT_MS = 5000;
/** Somebody waits for the reply, and would have to ask again: longer than between nodes. */
const ANSWER_MS = 15_000;
/** Question whose answer does not matter: whoever gives one has said who it is. */
const WHO = "who";

/** Lets any node with the secret find out which node this is. */
export function answerIdentityRequests(links: Links): void {
  links.answer(WHO, () => "");
}

/** Asks who is at an address. Rejects with `ConnectError`, or if the handshake fails. */
export async function identify(
  port: ClusterPort,
  address: NodeAddress,
  connectMs: number = CONNECT_MS,
  answerMs: number = ANSWER_MS,
): Promise<Identity & { readonly ownIp: string }> {
  const stream = await port.connect(address, connectMs);
  const { from } = await port.links.askUnknownNode(stream, WHO, "", answerMs);
  return { ...from, ownIp: hostOf(stream.localAddress) };
}
