/**
 * All data as an RDB file, or those of some slots as commands, from the store: between
 * turns, of a checkpoint made for it; or at once, of what is in memory and what is not.
 */

import type { Clock, Files } from "../../base/interfaces.ts";
import type { Core } from "../../core/mod.ts";
import type { TypeTable } from "../../keyspace/mod.ts";
import { selectBytes } from "../rdb/bytes.ts";
import { RdbFile, type RdbFileOptions } from "../rdb/file.ts";
import type { RecordOutput } from "../rdb/frame.ts";
import {
  countKeys,
  SnapshotAborted,
  type SnapshotAccess,
} from "../snapshots/snapshot.ts";
import { BATCH_BYTES, EntryWriter } from "./entry_writer.ts";
import type { CheckpointWaiter, KeyStore } from "./key_store.ts";
import type { Mark } from "./mark.ts";
import { PageMisses } from "./page_misses.ts";
import type { Entry, Scan } from "./scan.ts";
import { slotRange, spaceRange } from "./spaces.ts";

/** Destination of keys as the commands that make them again. */
export interface CommandOutput
  extends Omit<RecordOutput, "form" | "writeHeader" | "write"> {
  readonly format: "commands";
}

/** Dependencies of an export. */
export interface ExportParts {
  readonly core: Core;
  readonly types: TypeTable;
  readonly clock: Clock;
  readonly keys: KeyStore;
  readonly file: RecordOutput | CommandOutput;
  readonly access: SnapshotAccess;
  /** In a cluster, the only slots whose keys are wanted; then functions are not. */
  readonly slots?: readonly number[];
  /** Calls back after the events that are waiting now have had their turn. */
  afterWaitingEvents(callback: () => void): void;
  /** Microseconds that each key takes longer: for tests. */
  keyDelayMicroseconds(): number;
}

/** Dependencies of a file of what is in memory and what is not. */
type WholeFileParts = Pick<ExportParts, "core" | "types" | "keys" | "access">;

/** BGSAVE: waits for a checkpoint, then writes what the store has of that moment. */
export class BackgroundExport {
  /** Resolves when the file is in its place; rejects with `FileError`, `OutOfMemory` or `SnapshotAborted`. */
  readonly done: Promise<void>;
  keysTotal = 0;
  keysDone = 0;
  /** Nothing is serialised early. */
  readonly keptBytes = 0;
  readonly #parts: ExportParts;
  readonly #settle = Promise.withResolvers<void>();
  readonly #checkpoint: CheckpointWaiter;
  #scan: Scan | undefined = undefined;
  /** The number of the page reader for the version that the scan sees; 0 before it. */
  #reader = 0;
  #misses: PageMisses | undefined = undefined;
  /** The writes of the entries at hand. */
  #writes: Generator<Promise<void>, void> | undefined = undefined;
  #isOver = false;

  constructor(parts: ExportParts) {
    this.#parts = parts;
    this.done = this.#settle.promise;
    this.#checkpoint = {
      begun: () => this.#fix(),
      stored: (mark) => this.#begin(mark),
      failed: () => this.fail(new Error("the checkpoint failed")),
    };
    parts.keys.awaitNext(this.#checkpoint);
  }

  /** Gives it up; the temporary file is removed. */
  abort(): void {
    this.fail(new SnapshotAborted());
  }

  #fix(): void {
    if (!this.#isOver) this.#parts.file.fix();
  }

  #begin(mark: Mark): void {
    if (this.#isOver) return;
    const { keys } = this.#parts;
    this.#scan = keys.store.scan();
    const { version } = this.#scan;
    this.#misses = new PageMisses(keys.store, version);
    this.#reader = keys.pages.addReader(
      keys.pageReader(version, this.#misses.onMiss),
    );
    this.#run(this.#scan, mark).then(
      () => this.#end(this.#settle.resolve),
      (error) => this.fail(error),
    );
  }

  async #run(scan: Scan, { databases }: Mark): Promise<void> {
    const { core, file, keys, slots } = this.#parts;
    const databaseCount = 1 +
      Math.max(-1, ...databases.map((one) => one.database));
    const databaseKeys = new Array<number>(databaseCount).fill(0);
    const volatileKeys = new Array<number>(databaseCount).fill(0);
    for (const each of databases) {
      const { database } = each;
      const count = slots === undefined
        ? each
        : countKeys(core, database, slots);
      databaseKeys[database] = count.keys;
      volatileKeys[database] = count.volatileKeys;
      this.keysTotal += count.keys;
    }
    const libraries = slots === undefined ? keys.libraries() : [];
    const isRdb = "form" in file;
    if (isRdb) file.writeHeader({ databaseKeys, volatileKeys }, libraries);
    for (const { database, space } of databases) {
      if (isRdb) file.write(selectBytes(database));
      const ranges = slots === undefined
        ? [spaceRange(space)]
        : slots.map((slot) => slotRange(space, slot, 0));
      for (const { from, to } of ranges) {
        scan.seek(from, to);
        while (await this.#writeSome(scan, database));
        if (this.#isOver) return;
      }
    }
    file.writeEnd();
    await file.finishLater();
  }

  /** False at the end of the range, or when it was given up. */
  async #writeSome(scan: Scan, db: number): Promise<boolean> {
    const { file, keyDelayMicroseconds } = this.#parts;
    const delay = keyDelayMicroseconds();
    const entries: Entry[] = [];
    let hasMore = true;
    for (let bytes = 0; bytes < (delay > 0 ? 1 : BATCH_BYTES);) {
      const entry = await scan.next();
      if (this.#isOver) return false;
      hasMore = entry !== null;
      if (entry === null) break;
      entries.push(entry);
      bytes += entry.key.length + entry.value.length;
    }
    this.#writes = new EntryWriter({
      ...this.#parts,
      form: "form" in file ? file.form : undefined,
      reader: this.#reader,
      misses: this.#misses,
      write: (ptr, length) => file.addLater(ptr, length),
    }).writes(db, entries);
    for (const written of this.#writes) {
      await written;
      await this.#yield(0);
      if (this.#isOver) return false;
    }
    this.keysDone += entries.length;
    if (delay > 0) await this.#yield(delay * entries.length / 1000);
    return hasMore && !this.#isOver;
  }

  #yield(waitMs: number): Promise<void> {
    return new Promise((resolve) => {
      if (waitMs > 0) setTimeout(resolve, waitMs);
      else this.#parts.afterWaitingEvents(resolve);
    });
  }

  /** Ends it with an error. */
  fail(error: unknown): void {
    if (this.#isOver) return;
    this.#parts.keys.withdraw(this.#checkpoint);
    this.#parts.file.discard();
    this.#end(() => this.#settle.reject(error));
  }

  #end(settle: () => void): void {
    if (this.#isOver) return;
    this.#isOver = true;
    // The output may have ended the export from within a write.
    queueMicrotask(() => this.#writes?.return());
    if (this.#reader !== 0) this.#parts.keys.pages.removeReader(this.#reader);
    this.#scan?.close();
    settle();
  }
}

/** SAVE: behind the snapshot of what is in memory comes what is in the store only. */
export class WholeFile extends RdbFile {
  readonly #parts: WholeFileParts;

  constructor(parts: WholeFileParts, files: Files, options: RdbFileOptions) {
    super(parts.core, files, options);
    this.#parts = parts;
  }

  override writeEnd(): void {
    const { core, keys } = this.#parts;
    let entries: Entry[] = [];
    let bytes = 0;
    const writer = new EntryWriter({
      ...this.#parts,
      form: this.form,
      reader: 0,
      misses: undefined,
      write: (ptr, length) => this.add(ptr, length),
    });
    const write = (db: number) => {
      const writes = writer.writes(db, entries);
      while (!writes.next().done);
      entries = [];
      bytes = 0;
    };
    keys.forEachDatabase((db) => {
      if (core.x.coldKeys(db) === 0 && !core.x.coldIsEstimated(db)) return;
      this.write(selectBytes(db));
      keys.stored.eachCold(db, undefined, (_, entry) => {
        entries.push(entry);
        bytes += entry.key.length + entry.value.length;
        if (bytes >= BATCH_BYTES) write(db);
      }, true);
      write(db);
    });
    super.writeEnd();
  }
}
