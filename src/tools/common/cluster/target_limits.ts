/** How a target takes large values. */

import { PAYLOAD_CHUNK_BYTES } from "../../../base/limits.ts";
import type { Pieces } from "../../../base/pieces.ts";
import { RELAY_CAPABILITY } from "../../../replication/protocol/mod.ts";
import { ifRefused, type Server } from "../server.ts";
import type { Cluster } from "./cluster.ts";

export type Command = readonly (string | Uint8Array)[];

/** The limits that all masters of a target share. */
export interface TargetLimits {
  /** A longer collection is sent as commands that add its elements, if its type allows. */
  readonly wholeBytesMax: number;
  /** A longer payload is sent in chunks, if the target takes them. */
  readonly payloadBytesMax: number;
  /** The target knows RESTORE-CHUNKS. */
  readonly takesChunks: boolean;
  /** It also lets the user be a relay, from which it takes the commands of an AOF rewrite. */
  readonly takesRelay: boolean;
}

/** That of a Redis with default settings. */
export const DEFAULT_TARGET_LIMITS: TargetLimits = {
  wholeBytesMax: 16 * 1024 * 1024,
  payloadBytesMax: 512 * 1024 * 1024,
  takesChunks: false,
  takesRelay: false,
};

/** A payload in the query buffer counts in `used_memory` beside its value, so it gets only this share. */
const MAXMEMORY_SHARE = 1 / 32;
/** The share of `maxmemory-clients`, of which a query buffer takes more than its contents. */
const CLIENTS_SHARE = 1 / 4;
/** The least `proto-max-bulk-len` and `client-query-buffer-limit` that a server can have. */
export const PAYLOAD_BYTES_MIN = 1024 * 1024;

/** The bytes of `maxmemory-clients`. */
export function clientBytesMax(settings: ReadonlyMap<string, string>): number {
  const text = settings.get("maxmemory-clients") ?? "0";
  const unit = text.endsWith("%") ? Number(settings.get("maxmemory")) / 100 : 1;
  return parseInt(text) * unit || Infinity;
}

function isRelayTarget(server: Server): Promise<boolean> {
  return server.call("REPLCONF", "capa", RELAY_CAPABILITY).then(
    () => true,
    ifRefused(false),
  );
}

/** Asks the masters. Rejects with `ServerError`. */
export async function targetLimitsOf(cluster: Cluster): Promise<TargetLimits> {
  let { payloadBytesMax } = DEFAULT_TARGET_LIMITS;
  let [takesChunks, takesRelay] = [true, true];
  await cluster.tellMasters(async (server) => {
    const settings = await server.settings();
    payloadBytesMax = Math.min(
      payloadBytesMax,
      Number(settings.get("proto-max-bulk-len") ?? PAYLOAD_BYTES_MIN),
      Number(settings.get("client-query-buffer-limit") ?? PAYLOAD_BYTES_MIN) /
        2,
      CLIENTS_SHARE * clientBytesMax(settings),
      Math.max(
        PAYLOAD_BYTES_MIN,
        MAXMEMORY_SHARE * (Number(settings.get("maxmemory")) || Infinity),
      ),
    );
    if (!await server.hasCommand("RESTORE-CHUNKS")) takesChunks = false;
    if (!takesChunks || !await isRelayTarget(server)) takesRelay = false;
  });
  return {
    wholeBytesMax: Math.min(
      DEFAULT_TARGET_LIMITS.wholeBytesMax,
      Math.floor(payloadBytesMax / 2),
    ),
    payloadBytesMax,
    takesChunks,
    takesRelay,
  };
}

/** The commands that add a part of a payload to the list that stands in for its key. */
export function chunkCommands(
  name: Uint8Array | string,
  part: Pieces,
): Command[] {
  const commands: Command[] = [];
  for (const bytes of part) {
    for (let at = 0; at < bytes.length; at += PAYLOAD_CHUNK_BYTES) {
      commands.push([
        "RPUSH",
        name,
        bytes.subarray(at, at + PAYLOAD_CHUNK_BYTES),
      ]);
    }
  }
  return commands;
}

/** The commands that replace a key with the value of a payload. 0 is no expiry time. */
export function restoreCommands(
  { takesChunks, payloadBytesMax }: TargetLimits,
  name: Uint8Array | string,
  payload: Uint8Array,
  expiryMs: number,
): Command[] {
  const expiry = String(expiryMs);
  if (!takesChunks || payload.length <= payloadBytesMax) {
    return [["RESTORE", name, expiry, payload, "REPLACE", "ABSTTL"]];
  }
  return [
    ["DEL", name],
    ...chunkCommands(name, [payload]),
    ["RESTORE-CHUNKS", name, expiry, name, "REPLACE", "ABSTTL"],
  ];
}
