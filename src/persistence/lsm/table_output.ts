/** Tables on their way to the disk: from the module's writer into files. */

import { assert } from "../../base/assert.ts";
import type { Files, OpenFile } from "../../base/interfaces.ts";
import { type LsmCore, present } from "../../core/mod.ts";
import { removeIfThere } from "./manifest.ts";
import { tableName } from "./names.ts";
import type { TableInfo } from "./table_info.ts";
import type { TableOptions } from "./table_worker.ts";

/** Writes differ in size by about a block. */
const COPY_SPARE_BYTES = 16 * 1024;

/** The numbers, options and properties of the tables. */
export interface OutputJob {
  readonly numbers: readonly number[];
  readonly options: TableOptions;
  readonly epochFrom: number;
  readonly epochTo: number;
  readonly dropsApplied: number;
}

/** The place where tables are written. */
export interface OutputPlace {
  readonly files: Files;
  readonly directory: string;
  readonly core: LsmCore;
  /** Reads the description of a finished table from its file. */
  describe(number: number): TableInfo;
}

/** A row of tables. */
export class TableOutput {
  /** Numbers that are set aside for the tables of later key ranges. */
  reservedNumbers = 0;
  readonly #place: OutputPlace;
  readonly #job: OutputJob;
  readonly #finished: TableInfo[] = [];
  readonly #created: string[] = [];
  /** The bytes that are being written. */
  #copy = new Uint8Array(0);
  #next = 0;
  #writer = 0;
  #file: OpenFile | null = null;

  constructor(place: OutputPlace, job: OutputJob) {
    this.#place = place;
    this.#job = job;
  }

  /** The module's writer of the table that entries go to now. */
  get writer(): number {
    if (this.#writer === 0) {
      const number = this.#job.numbers[this.#next];
      assert(number !== undefined, "a number is left for the table");
      this.#next++;
      this.#writer = present(this.#place.core.x.tableWriterNew(
        number,
        this.#job.options.blockBytes,
        this.#job.options.compress,
        this.#job.options.bitsPerKey,
        this.#job.options.fingerprintSeed,
      ));
    }
    return this.#writer;
  }

  /** The size at which to end a table; there is no end to the last. */
  get tableBytes(): number {
    return this.#next + this.reservedNumbers < this.#job.numbers.length
      ? this.#job.options.tableBytes
      : 0xffffffff;
  }

  get #path(): string {
    const number = this.#job.numbers[this.#next - 1];
    return `${this.#place.directory}/${tableName(number)}`;
  }

  /** Writes the bytes that the writer holds. */
  async drain(): Promise<void> {
    const { x } = this.#place.core;
    if (this.#file === null) {
      this.#created.push(this.#path);
      this.#file = this.#place.files.open(this.#path, { mode: "create-new" });
    }
    // A copy: the module's memory may move while the write is on its way.
    const length = x.tableWriterOutLength(this.#writer) >>> 0;
    if (length > this.#copy.length) {
      this.#copy = new Uint8Array(length + COPY_SPARE_BYTES);
    }
    this.#copy.set(
      this.#place.core.view(x.tableWriterOut(this.#writer), length),
    );
    x.tableWriterTaken(this.#writer);
    await this.#file.writeInBackground(this.#copy.subarray(0, length));
  }

  /** Ends the table, if it holds anything; returns once it is on the disk. */
  async endTable(): Promise<void> {
    const { x } = this.#place.core;
    const writer = this.#writer;
    if (writer === 0) return;
    if (x.tableWriterEntries(writer) > 0) {
      const { epochFrom, epochTo, dropsApplied } = this.#job;
      if (!x.tableWriterFinish(writer, epochFrom, epochTo, dropsApplied)) {
        present(0);
      }
      await this.drain();
      await this.#file!.syncInBackground();
      this.#file!.close();
      this.#file = null;
      this.#finished.push(
        this.#place.describe(this.#job.numbers[this.#next - 1]),
      );
    }
    x.tableWriterFree(writer);
    this.#writer = 0;
  }

  /** Ends the last table and makes sure that the directory knows all of them. */
  async finish(): Promise<readonly TableInfo[]> {
    await this.endTable();
    if (this.#finished.length > 0) {
      this.#place.files.syncDirectory(this.#place.directory);
    }
    return this.#finished;
  }

  /** Removes what was written. */
  abandon(): void {
    if (this.#writer !== 0) this.#place.core.x.tableWriterFree(this.#writer);
    this.#writer = 0;
    try {
      this.#file?.close();
      for (const path of this.#created) removeIfThere(this.#place.files, path);
    } catch {
      // A file that cannot be removed now is no part of the store, and goes when
      // it is opened next. Why the work failed matters more.
    }
  }
}
