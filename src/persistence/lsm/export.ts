/**
 * All data as an RDB file, or those of some slots as commands, from the store: between
 * turns, of a checkpoint made for it; or at once, of what is in memory and what is not.
 */

import type { Clock } from "../../base/interfaces.ts";
import type { Core } from "../../core/mod.ts";
import type { TypeTable } from "../../keyspace/mod.ts";
import { selectBytes } from "../rdb/bytes.ts";
import type { RdbFile } from "../rdb/file.ts";
import type { RecordOutput } from "../rdb/frame.ts";
import type { SnapshotFile } from "../rdb/save.ts";
import {
  countKeys,
  type Snapshot,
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
interface WholeFileParts
  extends Pick<ExportParts, "core" | "types" | "keys" | "access"> {
  readonly file: RdbFile;
}

/** BGSAVE: waits for a checkpoint, then writes what the store has of that moment. */
export class BackgroundExport {
  /** Resolves when the file is in its place; rejects with `FileError`, `OutOfMemory` or `SnapshotAborted`. */
  readonly done: Promise<void>;
  keysTotal = 0;
  keysDone = 0;
  /** Nothing is serialised early. */
  readonly keptBytes = 0;
  readonly #parts: ExportParts;
  #settle!: { resolve: () => void; reject: (error: unknown) => void };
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
    this.done = new Promise((resolve, reject) => {
      this.#settle = { resolve, reject };
    });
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
      await this.#giveWay(0);
      if (this.#isOver) return false;
    }
    this.keysDone += entries.length;
    if (delay > 0) await this.#giveWay(delay * entries.length / 1000);
    return hasMore && !this.#isOver;
  }

  #giveWay(waitMs: number): Promise<void> {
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
export class WholeFile implements SnapshotFile {
  readonly format = "rdb";
  readonly #parts: WholeFileParts;

  constructor(parts: WholeFileParts) {
    this.#parts = parts;
  }

  writeHeader(snapshot: Snapshot): void {
    this.#parts.file.writeHeader(snapshot);
  }

  takePending(snapshot: Snapshot, all: boolean): void {
    this.#parts.file.takePending(snapshot, all);
  }

  takePendingLater(snapshot: Snapshot, all: boolean): Promise<void> {
    return this.#parts.file.takePendingLater(snapshot, all);
  }

  add(ptr: number, length: number): void {
    this.#parts.file.add(ptr, length);
  }

  writeEnd(): void {
    const { core, keys, file } = this.#parts;
    let entries: Entry[] = [];
    let bytes = 0;
    const writer = new EntryWriter({
      ...this.#parts,
      form: file.form,
      reader: 0,
      misses: undefined,
      write: (ptr, length) => file.add(ptr, length),
    });
    const write = (db: number) => {
      const writes = writer.writes(db, entries);
      while (!writes.next().done);
      entries = [];
      bytes = 0;
    };
    keys.forEachDatabase((db) => {
      if (core.x.coldKeys(db) === 0 && !core.x.coldIsEstimated(db)) return;
      file.write(selectBytes(db));
      keys.stored.eachCold(db, undefined, (_, entry) => {
        entries.push(entry);
        bytes += entry.key.length + entry.value.length;
        if (bytes >= BATCH_BYTES) write(db);
      }, true);
      write(db);
    });
    file.writeEnd();
  }

  finish(): void {
    this.#parts.file.finish();
  }

  finishLater(): Promise<void> {
    return this.#parts.file.finishLater();
  }

  discard(): void {
    this.#parts.file.discard();
  }
}
