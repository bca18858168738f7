/**
 * The memory of a transaction above the LSM store. A key that it changes stays in memory until
 * a checkpoint, and none can begin before it ends. It cannot be rolled back either, so its keys
 * are weighed before it begins.
 */

import { type Core, ENCODING_PAGED } from "../../core/mod.ts";
import type { Client } from "../../framework/client.ts";
import { databaseBehind } from "../../framework/database_positions.ts";
import { type CommandEntry, FLAG_BITS } from "../../framework/entries.ts";
import { FrameArguments } from "../../framework/frame_arguments.ts";
import { getKeys } from "../../framework/key_positions.ts";
import type { KeyReference } from "../../framework/metadata.ts";
import type { Services } from "../../framework/services.ts";
import { isFetchFailure } from "../../keyspace/mod.ts";
import { someCommand } from "../../server/execution/queued_commands.ts";

/** The memory that the changed keys of a transaction take. */
export interface HeldKeys {
  totalBytes: number;
  /** Of these, the bytes of the keys that are only on disk. */
  coldBytes: number;
}

/**
 * The keys whose values a command leaves in memory: not those that it deletes or overwrites.
 * The source of a copy stands for its destination.
 */
function keptKeys(core: Core, entry: CommandEntry): KeyReference[] {
  const { flagBits, spec, traits } = entry;
  if ((flagBits & FLAG_BITS.write) === 0 && traits.script === undefined) {
    return [];
  }
  return getKeys(spec, new FrameArguments(core, 0)).filter(({ flags }) =>
    flags.includes("RW") || flags.includes("RO") && traits.script === undefined
  );
}

/** Fetches a key if need be, and drops it again if memory is full. Pages can leave, so they weigh nothing. */
function weigh({ x }: Core, db: number, ptr: number, length: number): number {
  const before = x.heapBytes();
  try {
    const entry = x.find(db, ptr, length);
    if (entry === 0) return 0;
    return x.entryEncoding(entry) === ENCODING_PAGED
      ? Math.max(0, x.heapBytes() - before)
      : x.entryUsage(entry);
  } catch (error) {
    // The command that needs the key replies this error.
    if (!isFetchFailure(error)) throw error;
    return 0;
  } finally {
    x.coldDropSurplus();
  }
}

/** Weighs the keys of a client's queue. It stops once some are on disk, and all exceed `bytesMax`. */
export function weighTransaction(
  services: Services,
  client: Client,
  exec: CommandEntry,
  bytesMax: number,
): HeldKeys {
  const { core, core: { x } } = services;
  const held = { totalBytes: 0, coldBytes: 0 };
  const seen = new Set<string>();
  let { db } = client;
  someCommand(core, client, exec, (entry) => {
    db = databaseBehind({ queueDb: db }, entry, services)!;
    for (const { index } of keptKeys(core, entry)) {
      const ptr = x.argPtr(index);
      const length = x.argLength(index);
      const name = `${db} ${core.text(ptr, length)}`;
      if (seen.has(name)) continue;
      seen.add(name);
      const bytes = weigh(core, db, ptr, length);
      held.totalBytes += bytes;
      if (x.coldWants(db, ptr, length) !== 0) held.coldBytes += bytes;
    }
    return held.coldBytes > 0 && held.totalBytes > bytesMax;
  });
  return held;
}
