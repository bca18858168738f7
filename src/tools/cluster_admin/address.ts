/** Addresses of nodes, as users write them. */

import { PORT_MAX } from "../../base/address.ts";
import { UsageError } from "../../base/tool_options.ts";

/** A host name or IP address, and a port for clients. */
export interface Address {
  readonly host: string;
  readonly port: number;
  /** The name of a node of a local cluster, such as `node2`. */
  readonly name?: string;
}

const HOST = String.raw`\[[\da-fA-F:.]+\]|\w[\w.-]*`;
const ADDRESS = new RegExp(`^(${HOST}):(\\d{1,5})$`);

/** Parses `HOST:PORT` or `[IPV6]:PORT`, the value of `option`. Throws {@linkcode UsageError}. */
export function parseAddress(option: string, text: string): Address {
  const [, host, digits] = ADDRESS.exec(text) ?? [];
  const port = Number(digits);
  if (port >= 1 && port <= PORT_MAX) {
    return { host: host.replace(/^\[|\]$/g, ""), port };
  }
  // A URL may hold a password.
  const shown = JSON.stringify(text.replace(/^.*@/s, "…@"));
  throw new UsageError(`${option} expects HOST:PORT, not ${shown}`);
}

/** The inverse of {@linkcode parseAddress}. */
export function addressText({ host, port }: Address): string {
  return host.includes(":") ? `[${host}]:${port}` : `${host}:${port}`;
}
