/** The value of `cluster-peers`: cluster bus addresses, separated by commas. */

import { PORT_MAX } from "../base/address.ts";

/** The cluster bus address of another node. */
export interface PeerAddress {
  /** As the option has it. */
  readonly text: string;
  readonly host: string;
  readonly port: number;
}

const ADDRESS = /^(?:\[([\dA-Fa-f:.]+)\]|([\w.-]{1,255})):(\d{1,5})$/;

/** The addresses without repetitions; undefined if one of them is invalid. */
export function parsePeers(list: string): PeerAddress[] | undefined {
  const peers: PeerAddress[] = [];
  for (const text of new Set(list === "" ? [] : list.split(","))) {
    const [, ipv6, name, digits] = ADDRESS.exec(text) ?? [];
    const port = Number(digits);
    if (!(port >= 1 && port <= PORT_MAX)) return undefined;
    peers.push({ text, host: ipv6 ?? name, port });
  }
  return peers;
}

/** Returns the error for an invalid value of the option. */
export function checkPeers(list: string): string | null {
  return parsePeers(list) === undefined
    ? "must be cluster bus addresses separated by commas, such as n2:16379,10.0.0.3:16379,[fd00::4]:16379"
    : null;
}
