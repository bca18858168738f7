/** Memory that the server keeps for a client besides its buffers. */

import type { Client } from "../../framework/client.ts";
import type { Exports } from "../../core/mod.ts";

/** Bytes that a connection costs besides its buffers, about. */
export const CONNECTION_BYTES = 2048;

/** Bytes of a block of the core's memory; 0 if there is none. */
export function blockBytes(x: Exports, block: number): number {
  return block === 0 ? 0 : x.usableSize(block) >>> 0;
}

/** Bytes of what a client watches, blocks on, is subscribed to, tracks by prefix, and has prepared. */
export function retainedBytes(client: Client): number {
  return client.retainedBytes + (client.subscriptions?.bytes ?? 0) +
    client.attachedBytes;
}

/** Bytes of queued commands, of a waiting one's arguments, of keys, channels and names. */
export function keptBytes(client: Client): number {
  return client.multiBytes + client.argumentBytes + retainedBytes(client) +
    client.trackedBytes + client.name.length + client.libraryName.length +
    client.libraryVersion.length;
}
