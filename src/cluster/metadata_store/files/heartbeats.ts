/**
 * Signs of life of processes on one machine. Each lease has an empty file whose
 * length its owner changes now and then: that takes no room, so it goes on when the
 * disk is full, and nobody's clock is compared with another's.
 */

import { FileError } from "../../../base/file_error.ts";
import type { Files } from "../../../base/interfaces.ts";
import type { LeaseTerms } from "../table.ts";
import { tryRemove } from "./log_folder.ts";

const FOLDER = "alive";
/** Lengths that a file takes one after another. */
const LENGTHS = 1000;

/** The last look at a lease. */
interface Sight {
  readonly lengthBytes: number;
  /** How often in a row it was the same. */
  readonly silentLooks: number;
}

/** Writes and reads the heartbeat files of leases. */
export class Heartbeats {
  readonly #files: Files;
  readonly #folder: string;
  readonly #lookMs: number;
  #lengthBytes = 0;
  #sights = new Map<string, Sight>();

  /** @param lookMs time between two looks */
  constructor(files: Files, folder: string, lookMs: number) {
    this.#files = files;
    this.#folder = `${folder}/${FOLDER}`;
    this.#lookMs = lookMs;
  }

  #pathOf(id: string): string {
    return `${this.#folder}/${id}`;
  }

  /** A sign of a lease's owner. Throws `FileError`. */
  beat(id: string): void {
    const path = this.#pathOf(id);
    this.#lengthBytes = (this.#lengthBytes + 1) % LENGTHS;
    if (this.#files.stat(path) === null) {
      this.#files.makeDirectory(this.#folder);
      this.#files.open(path, { mode: "append" }).close();
    }
    this.#files.truncate(path, this.#lengthBytes);
  }

  /**
   * Ids of leases whose owners have given no sign for as long as they last. Looks are
   * counted, not time: a process that was stopped itself has seen nothing meanwhile.
   */
  look(leases: Iterable<LeaseTerms>): readonly string[] {
    const sights = new Map<string, Sight>();
    const silent: string[] = [];
    for (const { id, ttlMs } of leases) {
      const lengthBytes = this.#files.stat(this.#pathOf(id))?.sizeBytes ?? -1;
      const before = this.#sights.get(id);
      const silentLooks = lengthBytes === before?.lengthBytes
        ? before.silentLooks + 1
        : 0;
      sights.set(id, { lengthBytes, silentLooks });
      if (silentLooks * this.#lookMs >= ttlMs) silent.push(id);
    }
    this.#sights = sights;
    return silent;
  }

  /** Leases that have given signs, also long ago. */
  get ids(): readonly string[] {
    try {
      return this.#files.readDirectory(this.#folder);
    } catch (error) {
      if (!(error instanceof FileError)) throw error;
      return [];
    }
  }

  /** Removes what signs there are of some leases. */
  remove(ids: readonly string[]): void {
    for (const id of ids) tryRemove(this.#files, this.#pathOf(id));
  }
}
