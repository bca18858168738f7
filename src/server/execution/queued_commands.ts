/** Looks at what a command would run, for admission rules. */

import type { Core } from "../../core/mod.ts";
import type { Client } from "../../framework/client.ts";
import type { CommandEntry } from "../../framework/entries.ts";
import { FrameArguments } from "../../framework/frame_arguments.ts";
import { getKeys, hasKeys } from "../../framework/key_positions.ts";

/** The database of a queued command that follows a `SELECT`. */
export const ANY_DATABASE = -1;

/**
 * Tests the command in the current frame, or for EXEC each queued one in a frame of its own.
 * Undefined if there is no memory for that.
 */
export function someCommand(
  { x }: Core,
  client: Client,
  entry: CommandEntry,
  test: (entry: CommandEntry, db: number) => boolean,
): boolean | undefined {
  let { db } = client;
  if (!entry.traits.runsQueue) return test(entry, db);
  if (x.framePush() === 0) return undefined;
  try {
    for (const queued of client.queue) {
      if (queued.entry.traits.selectsDatabase) db = ANY_DATABASE;
      if (x.frameLoad(queued.frame) === 0) return undefined;
      if (test(queued.entry, db)) return true;
    }
    return false;
  } finally {
    x.framePop();
  }
}

/** Whether that command, or a queued one, declares a key that passes a test. Keys after a `SELECT` are left out. */
export function someKey(
  core: Core,
  client: Client,
  entry: CommandEntry,
  test: (db: number, key: number, length: number) => number,
): boolean {
  const { x } = core;
  const hasKey = ({ spec }: CommandEntry, db: number): boolean =>
    db !== ANY_DATABASE && hasKeys(spec) &&
    getKeys(spec, new FrameArguments(core, 0)).some(({ index }) =>
      test(db, x.argPtr(index), x.argLength(index)) !== 0
    );
  return someCommand(core, client, entry, hasKey) === true;
}

/** Whether `someKey` can be true of a command. */
export function mayHaveKeys({ spec, traits }: CommandEntry): boolean {
  return traits.runsQueue || hasKeys(spec);
}
