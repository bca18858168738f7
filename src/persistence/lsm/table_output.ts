/** Tables on their way to the disk: from the module's writer into files. */

import { assert } from "../../base/assert.ts";
import type { Files, OpenFile } from "../../base/interfaces.ts";
import { LSM_FORMAT_VERSION, type LsmCore, present } from "../../core/mod.ts";
import { removeIfThere } from "./manifest.ts";
import { tableName } from "./names.ts";
import type { TableInfo } from "./table_info.ts";
import type { TableOptions } from "./table_worker.ts";

/** Writes differ in size by about a block. */
const COPY_SPARE_BYTES = 16 * 1024;

export interface OutputFacts {
  readonly epochFrom: number;
  readonly epochTo: number;
  readonly dropsApplied: number;
}

/** A row of tables. */
export class TableOutput {
  /** Numbers that are set aside for the tables of later key ranges. */
  reservedNumbers = 0;
  readonly #files: Files;
  readonly #directory: string;
  readonly #core: LsmCore;
  readonly #options: TableOptions;
  readonly #numbers: readonly number[];
  readonly #facts: OutputFacts;
  readonly #finished: TableInfo[] = [];
  readonly #created: string[] = [];
  /** The bytes that are being written. */
  #copy = new Uint8Array(0);
  #next = 0;
  #writer = 0;
  #file: OpenFile | null = null;

  constructor(
    files: Files,
    directory: string,
    core: LsmCore,
    options: TableOptions,
    numbers: readonly number[],
    facts: OutputFacts,
  ) {
    this.#files = files;
    this.#directory = directory;
    this.#core = core;
    this.#options = options;
    this.#numbers = numbers;
    this.#facts = facts;
  }

  /** The module's writer of the table that entries go to now. */
  get writer(): number {
    if (this.#writer === 0) {
      const number = this.#numbers[this.#next];
      assert(number !== undefined, "a number is left for the table");
      this.#next++;
      this.#writer = present(this.#core.x.tableWriterNew(
        number,
        this.#options.blockBytes,
        this.#options.compress,
        this.#options.bitsPerKey,
      ));
    }
    return this.#writer;
  }

  /** The size at which to end a table; there is no end to the last. */
  get tableBytes(): number {
    return this.#next + this.reservedNumbers < this.#numbers.length
      ? this.#options.tableBytes
      : 0xffffffff;
  }

  get #path(): string {
    const number = this.#numbers[this.#next - 1];
    return `${this.#directory}/${tableName(number)}`;
  }

  /** Writes the bytes that the writer holds. */
  async drain(): Promise<void> {
    const { x } = this.#core;
    if (this.#file === null) {
      this.#created.push(this.#path);
      this.#file = this.#files.open(this.#path, { mode: "create-new" });
    }
    // A copy: the module's memory may move while the write is on its way.
    const length = x.tableWriterOutLength(this.#writer) >>> 0;
    if (length > this.#copy.length) {
      this.#copy = new Uint8Array(length + COPY_SPARE_BYTES);
    }
    this.#copy.set(this.#core.view(x.tableWriterOut(this.#writer), length));
    x.tableWriterTaken(this.#writer);
    await this.#file.writeInBackground(this.#copy.subarray(0, length));
  }

  /** Ends the table, if it holds anything; returns once it is on the disk. */
  async endTable(): Promise<void> {
    const { x } = this.#core;
    const writer = this.#writer;
    if (writer === 0) return;
    if (x.tableWriterEntries(writer) > 0) {
      const { epochFrom, epochTo, dropsApplied } = this.#facts;
      if (!x.tableWriterFinish(writer, epochFrom, epochTo, dropsApplied)) {
        present(0);
      }
      await this.drain();
      await this.#file!.syncInBackground();
      this.#file!.close();
      this.#file = null;
      this.#finished.push(this.#info());
    }
    x.tableWriterFree(writer);
    this.#writer = 0;
  }

  #info(): TableInfo {
    const { x } = this.#core;
    const w = this.#writer;
    return {
      number: this.#numbers[this.#next - 1],
      format: LSM_FORMAT_VERSION,
      fileBytes: x.tableWriterFileBytes(w) >>> 0,
      first: this.#core.bytes(
        x.tableWriterFirstKey(w),
        x.tableWriterFirstKeyLength(w),
      ),
      last: this.#core.bytes(
        x.tableWriterLastKey(w),
        x.tableWriterLastKeyLength(w),
      ),
      entries: x.tableWriterEntries(w),
      tombstones: x.tableWriterTombstones(w),
      keyBytes: x.tableWriterKeyBytes(w),
      valueBytes: x.tableWriterValueBytes(w),
      ...this.#facts,
      indexOffset: x.tableWriterIndexOffset(w) >>> 0,
      indexStored: x.tableWriterIndexStored(w) >>> 0,
      filterOffset: x.tableWriterFilterOffset(w) >>> 0,
      filterStored: x.tableWriterFilterStored(w) >>> 0,
      filterProbes: x.tableWriterFilterProbes(w),
    };
  }

  /** Ends the last table and makes sure that the directory knows all of them. */
  async finish(): Promise<readonly TableInfo[]> {
    await this.endTable();
    if (this.#finished.length > 0) this.#files.syncDirectory(this.#directory);
    return this.#finished;
  }

  /** Removes what was written. */
  abandon(): void {
    if (this.#writer !== 0) this.#core.x.tableWriterFree(this.#writer);
    this.#writer = 0;
    try {
      this.#file?.close();
      for (const path of this.#created) removeIfThere(this.#files, path);
    } catch {
      // A file that cannot be removed now is no part of the store, and goes when
      // it is opened next. Why the work failed matters more.
    }
  }
}
