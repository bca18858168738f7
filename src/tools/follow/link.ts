/** The way by which a replica reaches its master: addresses and log-ins. */

import type { ByteString } from "../../base/byte_string.ts";
import { percentEncoded } from "../../base/percent_encoding.ts";
import {
  type Address,
  addressText,
  type Endpoint,
  isLoopback,
} from "../common/address.ts";
import {
  ignoreServerError,
  type Info,
  type Server,
  ServerError,
} from "../common/server.ts";
import type { MovingOptions } from "./options.ts";

/** Settings by their names. */
export type Settings = ReadonlyMap<string, ByteString>;

/** Tells a server how to log in to its master to be; resolves to the settings that this has changed. */
export async function prepareLink(
  server: Server,
  master: Endpoint,
): Promise<Settings> {
  const present = await server.settings();
  const wanted = {
    masteruser: master.user,
    masterauth: master.password,
    "tls-replication": master.isTls ? "yes" : "no",
  };
  const before = new Map<string, string>();
  for (const [name, value] of Object.entries(wanted)) {
    // A server that was built without TLS has no such setting.
    const old = present.get(name) ?? (name === "tls-replication" ? "no" : "");
    if (old === value) continue;
    await server.callIdempotent("CONFIG", "SET", name, value);
    before.set(name, old);
  }
  return before;
}

/** Makes settings what they were, as far as the server can be reached. */
export async function restoreLink(
  server: Server,
  before: Settings,
): Promise<void> {
  for (const [name, value] of before) {
    await server.callIdempotent("CONFIG", "SET", name, value)
      .catch(ignoreServerError);
  }
}

/** The new server may know another machine by the old one's address. */
export function checkHistory(from: Info, to: Info): void {
  if (from.get("master_replid") === to.get("master_replid")) return;
  throw new ServerError(
    "The new server is replicating from a different server, because the --from address leads elsewhere on its machine. " +
      "Specify an address that refers to the same server on both machines.",
  );
}

/** Address at which the old server finds the new one; undefined if nobody knows. */
export function addressOfNew(
  fromInfo: Info,
  toInfo: Info,
  { from, to }: MovingOptions,
): Address | undefined {
  if (!isLoopback(to.host) || isLoopback(from.host)) return to;
  const found = fromInfo.replicas
    .filter(({ port }) => [to.port, toInfo.number("tcp_port")].includes(port));
  return found.length === 1 ? found[0] : undefined;
}

/** For a command line; without the password. */
export function urlOf(endpoint: Endpoint): string {
  const { isTls, user } = endpoint;
  const login = user === "" ? "" : `${percentEncoded(user, /[^\w.~-]/g)}:@`;
  return `${isTls ? "rediss" : "redis"}://${login}${addressText(endpoint)}`;
}
