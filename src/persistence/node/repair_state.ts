/**
 * Whether the data in memory may lack writes that their replication position includes.
 * The repair marks on disk follow this state: one is written at once, and they are removed
 * only when a restart would find other data or another history.
 */

import { FileError } from "../../base/file_error.ts";
import { directoryOf } from "../../base/path.ts";
import type { Server } from "../../server/server.ts";
import type { Watermark } from "../mod.ts";
import type { PersistenceValues } from "../options.ts";
import { logMarkPath, storeMarkPath, writeRepairMark } from "../repair_mark.ts";

/** The part of the storage that the marks depend on. */
interface MarkedStorage {
  readonly options: PersistenceValues;
  readonly watermark: Watermark;
  readonly appendOnly: {
    readonly control: { readonly isWanted: boolean };
    syncPosition(): boolean;
  };
}

/** Tracks whether the data count as repaired, and keeps the marks in step. */
export class RepairState {
  /** Called when a corrupt SSTable is found. */
  onCorruption: () => void = () => {};
  readonly #server: Server;
  readonly #storage: MarkedStorage;
  #reason: string | undefined = undefined;
  #isOnDisk = false;
  #hasWarned = false;

  constructor(server: Server, storage: MarkedStorage) {
    this.#server = server;
    this.#storage = storage;
  }

  get isRepaired(): boolean {
    return this.#reason !== undefined;
  }

  /** The mark that this server writes, and then those of the other files that it may load. */
  get #paths(): string[] {
    const { appenddirname, appendfilename, lsmDir, storageEngine } =
      this.#storage.options;
    return [
      ...storageEngine === "lsm"
        ? [storeMarkPath(lsmDir), logMarkPath(`${lsmDir}/log/changes`)]
        : [],
      logMarkPath(`${appenddirname}/${appendfilename}`),
      logMarkPath(appendfilename),
    ];
  }

  #found(): string[] {
    return this.#paths.filter((path) => this.#server.files.stat(path) !== null);
  }

  /** Looks for marks, before the data are loaded. */
  load(): void {
    if (!this.#storage.appendOnly.control.isWanted) return;
    this.#attempt(() => {
      const [path] = this.#found();
      if (path === undefined) return;
      this.note(`${path} records a repair`);
      this.#isOnDisk = true;
    });
  }

  /** The data have lost something, or are about to. */
  note(reason: string): void {
    if (this.isRepaired) return;
    this.#reason = reason;
    this.#server.log.storage.warning(
      `The data may be incomplete, which rules out a partial resync: ${reason}`,
    );
    this.updateMarks();
  }

  /** The data in memory have been replaced, or have begun a history of their own. */
  clear(): void {
    if (!this.isRepaired) return;
    this.#reason = undefined;
    this.#storage.watermark.whenDurable("synced", () => this.updateMarks());
  }

  /** Writes or removes the marks, if that is due. The cron repeats what has failed. */
  updateMarks(): void {
    if (this.isRepaired === this.#isOnDisk) return;
    if (!this.#storage.appendOnly.control.isWanted) return;
    this.#attempt(() => this.isRepaired ? this.#write() : this.#remove());
  }

  #write(): void {
    const { config, files, state } = this.#server;
    // After a restart, a mark would make the replicas of a master with a corrupt
    // SSTable give up their valid copies. A loss at its start changes its history anyway.
    if (!state.followsMaster && !config.values.clusterEnabled) return;
    writeRepairMark(files, this.#paths[0], this.#reason!);
    this.#isOnDisk = true;
  }

  #remove(): void {
    const { files, isSettled } = this.#server;
    const { appendOnly, watermark } = this.#storage;
    if (watermark.state !== "current" || !watermark.isLogged) return;
    if (!isSettled || !appendOnly.syncPosition()) return;
    for (const path of this.#found()) {
      files.remove(path);
      files.syncDirectory(directoryOf(path));
    }
    this.#isOnDisk = false;
  }

  #attempt(operation: () => void): void {
    try {
      operation();
    } catch (error) {
      if (!(error instanceof FileError)) throw error;
      if (this.#hasWarned) return;
      this.#hasWarned = true;
      this.#server.log.storage.warning(
        `Cannot update the repair mark ${this.#paths[0]}: ${error.message}`,
      );
    }
  }
}
