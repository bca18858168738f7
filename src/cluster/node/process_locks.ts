/**
 * Proof that a process of this machine has ended. Each holds a lock on a file in the
 * folder where the nodes meet, and the operating system takes it back when the process
 * is gone, however that came. Silence would prove nothing: a process may be stopped,
 * and go on later.
 */

import { FileError } from "../../base/file_error.ts";
import type { Files, OpenFile } from "../../base/interfaces.ts";

const FOLDER = "processes";
/** Files of so many processes that were killed stay; then they are removed. */
const ENDED_MAX = 200;

/** Holds this process's lock files, and tests those of other processes. */
export class ProcessLocks {
  readonly #files: Files;
  readonly #folder: string;
  readonly #run: string;
  #own: OpenFile | undefined = undefined;
  #node: OpenFile | undefined = undefined;

  /**
   * @param folder the one in which the nodes meet
   * @param run number of the process, no other's
   */
  constructor(files: Files, folder: string, run: string) {
    this.#files = files;
    this.#folder = `${folder}/${FOLDER}`;
    this.#run = run;
  }

  /**
   * Takes the lock of this process. To be called when the store has been read: it makes
   * the folder, and knows who may see it.
   */
  take(log: { warning(text: string): void }): void {
    try {
      this.#files.makeDirectory(this.#folder);
      this.#removeMany();
      const path = this.#pathOf(this.#run);
      this.#own = this.#files.open(path, { mode: "truncate" });
      // Without the lock, the file would prove that this process has ended.
      if (!this.#own.tryLock()) this.#files.remove(path);
    } catch (error) {
      if (!(error instanceof FileError)) throw error;
      log.warning(
        `Other nodes will not detect immediately when this process exits: ${error.message}`,
      );
    }
  }

  /**
   * Takes the lock of a node, which another process may have: files that say who a node
   * is can be copied. True also if there is no folder yet, or nobody can tell.
   */
  takeNode(node: string): boolean {
    try {
      if (this.#files.stat(this.#folder) === null) return true;
      this.#node ??= this.#files.open(this.#pathOf(`node-${node}`), {
        mode: "truncate",
      });
      return this.#node.tryLock();
    } catch (error) {
      if (!(error instanceof FileError)) throw error;
      return true;
    }
  }

  #pathOf(run: string): string {
    return `${this.#folder}/${run}`;
  }

  /** False: it runs, or nobody can tell at the moment. */
  hasEnded(run: string): boolean {
    const path = this.#pathOf(run);
    try {
      // Without the file nothing is proven: somebody may have removed it.
      return this.#files.stat(path) !== null && this.#isFree(path);
    } catch (error) {
      if (!(error instanceof FileError)) throw error;
      return false;
    }
  }

  #isFree(path: string): boolean {
    const file = this.#files.open(path, { mode: "append" });
    try {
      return file.tryLock();
    } finally {
      file.close();
    }
  }

  #removeMany(): void {
    const runs = this.#files.readDirectory(this.#folder);
    if (runs.length < ENDED_MAX) return;
    for (const run of runs) {
      const path = this.#pathOf(run);
      if (this.#isFree(path)) this.#files.remove(path);
    }
  }

  close(): void {
    this.#own?.close();
    this.#node?.close();
  }
}
