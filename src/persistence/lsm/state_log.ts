/** The state, its manifest and its versions, changed together, one change after the other. */

import { FileError } from "../../base/file_error.ts";
import type { Files } from "../../base/interfaces.ts";
import type { LsmCore } from "../../core/mod.ts";
import { applyEdit, type Edit, type State } from "./edit.ts";
import { Manifest, removeIfThere } from "./manifest.ts";
import { tableName } from "./names.ts";
import type { TableInfo } from "./table_info.ts";
import { Versions } from "./versions.ts";

export class StateLog {
  readonly versions: Versions;
  readonly #files: Files;
  readonly #directory: string;
  readonly #manifest: Manifest;
  #state: State;
  #nextNumber: number;
  #turn: Promise<unknown> = Promise.resolve();
  /** Tables of changes that failed, but may be in the manifest that failed. */
  #doubtful: TableInfo[] = [];
  /** Puts away the manifest that the state was read from. */
  #retire: () => void = () => {};

  constructor(
    files: Files,
    directory: string,
    core: LsmCore,
    state: State,
    onGone: (table: TableInfo) => void,
  ) {
    this.#files = files;
    this.#directory = directory;
    this.#manifest = new Manifest(files, directory, (b) => core.crc32c(b));
    this.#state = state;
    this.#nextNumber = state.nextNumber;
    this.versions = new Versions(core, onGone);
    this.versions.install(state);
  }

  get state(): State {
    return this.#state;
  }

  /** Numbers for new files. */
  takeNumbers(count: number): number[] {
    const numbers = Array.from(
      { length: count },
      (_, i) => this.#nextNumber + i,
    );
    this.#nextNumber += count;
    return numbers;
  }

  /**
   * Writes the state to a new manifest. On a full disk that is left to the first
   * change: all there is can be read until then. `retire` is called when the old
   * manifest is not needed any more; a new store has none, and needs one.
   */
  async begin(retire: (() => void) | null): Promise<void> {
    if (retire === null) return await this.commit(() => ({}));
    this.#retire = retire;
    try {
      await this.commit(() => ({}));
    } catch (error) {
      const code = error instanceof FileError ? error.code : "";
      if (code !== "ENOSPC" && code !== "EDQUOT") throw error;
    }
  }

  /**
   * Makes a change: `change` is given the state and returns the edit, or `null`
   * to leave it. Resolves once it is on the disk and the current version has
   * it. Where it fails, the state is as before, and the tables it would have
   * added must be left alone: they are removed when no manifest can name them.
   */
  commit(change: (state: State) => Edit | null): Promise<void> {
    const result = this.#turn.then(() => this.#commit(change));
    this.#turn = result.catch(() => {});
    return result;
  }

  async #commit(change: (state: State) => Edit | null): Promise<void> {
    const wanted = change(this.#state);
    if (wanted === null) return;
    const [number] = this.#manifest.wantsNew ? this.takeNumbers(1) : [0];
    const edit = { ...wanted, nextNumber: this.#nextNumber };
    const state = applyEdit(this.#state, edit);
    try {
      if (number !== 0) await this.#manifest.begin(number, state);
      else await this.#manifest.append(edit);
    } catch (error) {
      this.#manifest.close();
      this.#doubtful.push(...(wanted.added ?? []).map(({ table }) => table));
      throw error;
    }
    this.#state = state;
    this.versions.install(state);
    if (number === 0) return;
    this.#removeDoubtful();
    this.#retireOld();
  }

  #retireOld(): void {
    const retire = this.#retire;
    this.#retire = () => {};
    try {
      retire();
    } catch {
      // The change has been made all the same. Opening the store tries again.
    }
  }

  #removeDoubtful(): void {
    const held = new Set(this.#state.levels.flat().map(({ number }) => number));
    for (const { number } of this.#doubtful) {
      // A table that was only moved is still in use.
      if (held.has(number)) continue;
      try {
        removeIfThere(this.#files, `${this.#directory}/${tableName(number)}`);
      } catch {
        // The change has been made all the same. Opening the store removes
        // what is no part of it.
      }
    }
    this.#doubtful = [];
  }

  async close(): Promise<void> {
    await this.#turn;
    this.#manifest.close();
  }
}
