/** The handshake of a tool that reads a snapshot or a replication stream, as a replica does. */

import type { Stream } from "../../base/interfaces.ts";
import { VALKEY_VERSION } from "../../base/version.ts";
import { MasterSession } from "../../replication/protocol/mod.ts";
import type { Endpoint } from "./address.ts";

const SILENT_LOG = { notice() {}, warning() {} };

/** A session that logs nothing. `onHeard` gets the number of bytes whenever some arrive. */
export function silentSession(
  stream: Stream,
  onHeard: (bytes: number) => void,
): MasterSession {
  return new MasterSession(stream, SILENT_LOG, { onHeard, onLost() {} });
}

/** Authenticates and announces the data types, or only those of Redis. Rejects with `LinkLost`. */
export function introduce(
  session: MasterSession,
  { user, password }: Endpoint,
  isRedis: boolean,
): Promise<void> {
  return session.introduce({
    user: user || null,
    password: password || null,
    port: 0,
    address: null,
    version: VALKEY_VERSION,
    hasChannel: false,
    isRedis,
  });
}
