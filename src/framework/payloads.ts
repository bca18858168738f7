/** Values in the format of DUMP, for clients, replicas and other nodes. */

import type { Pieces } from "../base/pieces.ts";
import { type Core, FORM_AIKV } from "../core/mod.ts";
import { OutOfMemory } from "../keyspace/mod.ts";
import type { Services } from "./services.ts";

/** The largest paged value that is serialized for a replica: the default limit of a bulk string. */
const PAGED_BYTES_MAX = 512 * 1024 * 1024;

/** The error for a value that {@linkcode isTooLarge}. */
export const TOO_LARGE =
  "ERR the value is too large to serialize: it exceeds proto-max-bulk-len";

/** Whether a value is paged, and exceeds both the limit of a bulk string and `bytesMax`. */
export function isTooLarge(
  { core, config }: Pick<Services, "core" | "config">,
  entry: number,
  bytesMax = 0,
): boolean {
  return core.x.dumpPagedUsage(entry) >
    Math.max(bytesMax, config.values.protoMaxBulkLen);
}

/**
 * Writes the payload of a value for a reader to where `dumpData` says, and returns its
 * length; `dumpDone` must follow. Throws `OutOfMemory` and `StoreUnreadable`.
 */
export function serialize(
  services: Pick<Services, "core" | "config" | "keyspace">,
  entry: number,
  form = FORM_AIKV,
  bytesMax = PAGED_BYTES_MAX,
): number {
  const { core, keyspace } = services;
  const { x } = core;
  if (isTooLarge(services, entry, bytesMax)) throw new OutOfMemory();
  try {
    return keyspace.need(x.dump(entry, form));
  } catch (error) {
    // A running checkpoint would take the partial payload for its own records.
    x.dumpDone();
    throw error;
  }
}

/** Like `serialize`, but the payload is outside the core, whose heap need not have room for it. */
export function serializeOutside(
  services: Pick<Services, "core" | "config" | "keyspace">,
  entry: number,
): Pieces {
  const { core, keyspace } = services;
  const { spill, x } = core;
  if (x.dumpPagedUsage(entry) > keyspace.capacity.spareBytes / 2) {
    throw new OutOfMemory();
  }
  const pieces: (Uint8Array | undefined)[] = [];
  let checksum = 0n;
  const take = (ptr: number, length: number): void => {
    checksum = x.crc64(checksum, ptr, length);
    pieces.push(copyOf(core, ptr, length));
  };
  core.spill = (ptr, length) => {
    take(x.rdbOutData(), x.rdbOutLength());
    take(ptr, length);
  };
  try {
    keyspace.need(x.dumpSpill(entry));
  } finally {
    x.dumpSpillDone();
    core.spill = spill;
  }
  if (!pieces.every((piece) => piece !== undefined)) throw new OutOfMemory();
  return [...pieces, new Uint8Array(BigInt64Array.of(checksum).buffer)];
}

/** A copy outside the core's memory; undefined if the machine has no room for it. */
function copyOf(
  core: Core,
  ptr: number,
  length: number,
): Uint8Array | undefined {
  try {
    return core.bytes(ptr, length);
  } catch (error) {
    if (error instanceof RangeError) return undefined;
    throw error;
  }
}
