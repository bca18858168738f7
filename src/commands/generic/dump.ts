/** Values as bytes: DUMP, and payloads for other servers. */

import type { Pieces } from "../../base/pieces.ts";
import type { Call } from "../../framework/call.ts";
import type { Services } from "../../framework/services.ts";
import { type Core, FORM_AIKV, FORM_REDIS_7_0 } from "../../core/mod.ts";
import { OutOfMemory } from "../../keyspace/mod.ts";
import { type CommandSpec, key, keyAt } from "../../framework/spec.ts";
import { isHash } from "../../types/hash/tag.ts";

/** The largest paged value that is serialized for a replica: the default limit of a bulk string. */
const PAGED_BYTES_MAX = 512 * 1024 * 1024;
/** The same for a relay. The heap holds the payload and the reply. */
const RELAYED_BYTES_MAX = 1024 * 1024 * 1024;

/** The error for a value that {@linkcode isTooLarge}. */
export const TOO_LARGE =
  "ERR the value is too large to serialize: it exceeds proto-max-bulk-len";

/** `DUMP` */
export const dump: CommandSpec = {
  name: "dump",
  summary: "Returns a serialized representation of the value stored at a key.",
  since: "2.6.0",
  group: "generic",
  complexity:
    "O(1) to access the key and additional O(N*M) to serialize it, where N is the number of Redis objects composing the value and M their average size. For small string values the time complexity is thus O(1)+O(1*M) where M is small, so simply O(1).",
  arity: 2,
  flags: ["readonly"],
  acl: ["keyspace"],
  tips: ["nondeterministic_output"],
  keys: [keyAt(1, "RO", "access")],
  arguments: [key("key")],
  handler: dumpHandler,
};

function dumpHandler(call: Call): void {
  const { x, reply } = call;
  const entry = call.lookupRead(1);
  if (entry === 0) return reply.null();
  // `aikv-follow` passes a long payload on in chunks.
  const bytesMax = call.isPropagated ? RELAYED_BYTES_MAX : 0;
  if (isTooLarge(call.services, entry, bytesMax)) return reply.error(TOO_LARGE);
  const length = serialize(
    call.services,
    entry,
    formFor(call, entry),
    bytesMax,
  );
  reply.bulk(x.dumpData(), length);
  x.dumpDone();
}

/** The form that the client has asked for, unless that would drop expiries of fields. */
function formFor({ client, db, services, x }: Call, entry: number): number {
  const form = services.replication.dumpFormOf(client);
  const isUnfit = form === FORM_REDIS_7_0 && isHash(x, entry) &&
    x.fieldExpiresAny(db) !== 0;
  return isUnfit ? FORM_AIKV : form;
}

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
  services: Pick<Services, "core" | "config" | "json" | "keyspace">,
  entry: number,
  form = FORM_AIKV,
  bytesMax = PAGED_BYTES_MAX,
): number {
  const { core, json, keyspace } = services;
  const { x } = core;
  if (!json.holds(entry)) {
    if (isTooLarge(services, entry, bytesMax)) throw new OutOfMemory();
    try {
      return keyspace.need(x.dump(entry, form));
    } catch (error) {
      // A running checkpoint would take the partial payload for its own records.
      x.dumpDone();
      throw error;
    }
  }
  const text = json.text(entry);
  const ptr = keyspace.need(core.putBytes(text));
  return keyspace.need(x.dumpDocument(ptr, text.length));
}

/** Like `serialize`, but the payload is outside the core, whose heap need not have room for it. */
export function serializeOutside(
  services: Pick<Services, "core" | "config" | "json" | "keyspace">,
  entry: number,
): Pieces {
  const { core, json, keyspace } = services;
  const { spill, x } = core;
  if (json.holds(entry)) {
    const length = serialize(services, entry);
    const payload = copyOf(core, x.dumpData(), length);
    x.dumpDone();
    if (payload === undefined) throw new OutOfMemory();
    return [payload];
  }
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
