/**
 * The first start with the LSM engine: what the memory engine has left in the
 * directory is taken over, however much it is. Checkpoints make room on the way;
 * the store knows until the last one that it is not all, so that an import which
 * was interrupted begins anew.
 */

import { fileErrorText } from "../../base/file_error.ts";
import type { Files } from "../../base/interfaces.ts";
import type { Config } from "../../config/mod.ts";
import type { Effects } from "../../effects/mod.ts";
import type { Logs } from "../../monitoring/log/log.ts";
import type { AppendOnly } from "./append_only.ts";
import type { LsmEngine } from "./lsm_engine.ts";
import type { ServerPersistence } from "./persistence.ts";

/** Parts of the server that take over what the memory engine has left. */
export interface ImportParts {
  readonly config: Config;
  readonly files: Files;
  readonly log: Logs;
  readonly effects: Effects;
  readonly appendOnly: AppendOnly;
  readonly persistence: ServerPersistence;
  updateLane(): void;
}

/**
 * To be called before the log is opened. False if there is something that cannot
 * be taken over, and the log says why.
 */
export async function importAtStart(
  parts: ImportParts,
  engine: LsmEngine,
): Promise<boolean> {
  try {
    await takeOver(parts, engine);
    return true;
  } catch (error) {
    parts.log.storage.warning(
      `Cannot import the data into the LSM store: ${fileErrorText(error)}`,
    );
    return false;
  }
}

async function takeOver(parts: ImportParts, engine: LsmEngine): Promise<void> {
  const { appendOnly, persistence, log, files, config: { values } } = parts;
  const { keys } = engine;
  if (keys.logStart !== undefined || appendOnly.hasBegun()) return;
  const hasAof = values.appendonly && appendOnly.findOther();
  if (!hasAof && files.stat(values.dbfilename) === null) return;
  const name = hasAof ? values.appenddirname : values.dbfilename;
  log.storage.notice(`The LSM store is new; importing the data from ${name}`);
  keys.isImporting = true;
  holdClients(parts);
  const isLoaded = hasAof
    ? await appendOnly.loadOther()
    : await persistence.loadAtStart();
  if (!isLoaded) throw new Error("loading failed");
  holdClients(parts);
  keys.isImporting = false;
  await engine.startCheckpoint().done;
  log.storage.notice(
    `Imported ${name} into the LSM store; the original is no longer needed`,
  );
}

/** Clients wait until everything is in the store and the log is open. */
function holdClients(parts: ImportParts): void {
  parts.persistence.noteLoading(0, 0);
  parts.effects.suspend(true);
  parts.updateLane();
}
