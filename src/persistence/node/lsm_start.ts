/** The start of a server with the LSM engine: it opens the store, and fills a new one. */

import { fileErrorText } from "../../base/file_error.ts";
import type { Platform } from "../../base/platform.ts";
import { absolutePath } from "../../config/mod.ts";
import { openTablesMax } from "../../server/clients/open_files.ts";
import { ensureMemoryLimit } from "../../server/configuration.ts";
import type { Server } from "../../server/server.ts";
import { AofError, RemoteTables } from "../mod.ts";
import { PERSISTENCE_OPTIONS } from "../options.ts";
import type { AppendOnly } from "./append_only.ts";
import { LsmEngine } from "./lsm_engine.ts";
import { isLogNewest, refuseCopiesBesideStore } from "./newest_copy.ts";
import type { RdbLoading } from "./rdb_loading.ts";
import type { StorageState } from "./storage_state.ts";

/** Opens the store, if one is configured. False if that fails, and the log says why. */
export async function openEngine(
  server: Server,
  storage: StorageState,
  platform: Platform,
): Promise<boolean> {
  const { files, clock, random } = platform;
  const { config, log } = server;
  if (config.values.storageEngine !== "lsm") return true;
  ensureMemoryLimit(config, log);
  const module = server.compileModule("wasm/aikv_lsm.wasm");
  const seeds = new Uint8Array(16);
  random.fill(seeds);
  try {
    await LsmEngine.open(server, storage, {
      files,
      clock,
      module,
      releasePages: platform.releasePages,
      tables: async (directory) =>
        new RemoteTables(
          await platform.startTablesThread({
            module,
            // The thread need not have the server's current directory.
            directory: absolutePath(directory, files.currentDirectory()),
          }),
        ),
    }, {
      seed: seeds.subarray(0, 8).toHex(),
      fingerprintSeed: new DataView(seeds.buffer).getBigUint64(8),
      tablesMax: openTablesMax(platform.openFilesMax()),
    });
    return true;
  } catch (error) {
    log.warning(`The LSM store cannot be opened: ${fileErrorText(error)}`);
    return false;
  }
}

/**
 * Imports into a new store what the memory engine has left in the directory, however much
 * it is. Checkpoints make room on the way. Until the last one, the store knows that it is
 * incomplete, so an interrupted import begins again.
 *
 * To be called before the log is opened. False if it fails, and the server's log says why.
 */
export async function importAtStart(
  server: Server,
  engine: LsmEngine,
  appendOnly: AppendOnly,
  loading: RdbLoading,
): Promise<boolean> {
  const { config, effects, files, log: { storage: log } } = server;
  const { values } = config.of(PERSISTENCE_OPTIONS);
  const { keys } = engine;
  // Clients wait until everything is in the store and the log is open.
  const holdClients = (): void => {
    loading.noteLog(0, 0);
    effects.suspend(true);
    server.updateAdmission();
  };
  try {
    if (appendOnly.hasBegun() || keys.logStart !== undefined) {
      refuseCopiesBesideStore(server, appendOnly.control.coverage);
      return true;
    }
    const hasAof = isLogNewest(server, true) && appendOnly.findOther();
    if (!hasAof && files.stat(values.dbfilename) === null) return true;
    const name = hasAof ? values.appenddirname : values.dbfilename;
    log.notice(`The LSM store is new; importing the data from ${name}`);
    keys.isImporting = true;
    holdClients();
    const isLoaded = hasAof
      ? await appendOnly.loadOther()
      : await loading.loadAtStart();
    if (!isLoaded) throw new Error("loading failed");
    holdClients();
    keys.isImporting = false;
    await engine.startCheckpoint().done;
    log.notice(
      `Imported ${name} into the LSM store; the original is no longer needed`,
    );
    return true;
  } catch (error) {
    if (error instanceof AofError) return false;
    log.warning(
      `Cannot import the data into the LSM store: ${fileErrorText(error)}`,
    );
    return false;
  }
}
