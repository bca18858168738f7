/**
 * All data as an RDB file, or those of some slots as commands, from the store: between
 * turns, of a checkpoint made for it; or at once, of what is in memory and what is not.
 */

import { toText } from "../../base/byte_string.ts";
import type { Clock } from "../../base/interfaces.ts";
import type { Core } from "../../core/mod.ts";
import { OutOfMemory, type TypeTable } from "../../keyspace/mod.ts";
import { selectBytes } from "../rdb/bytes.ts";
import type { RdbFile } from "../rdb/file.ts";
import type { RecordOutput } from "../rdb/frame.ts";
import { problemText } from "../rdb/problems.ts";
import type { SnapshotFile } from "../rdb/save.ts";
import {
  countKeys,
  FORMS,
  type RdbForm,
  type Snapshot,
  SnapshotAborted,
  type SnapshotAccess,
} from "../snapshots/snapshot.ts";
import type { CheckpointWaiter, KeyStore } from "./key_store.ts";
import type { Mark } from "./mark.ts";
import type { Entry, Scan } from "./scan.ts";
import { NAME_AT, slotRange, spaceRange } from "./spaces.ts";
import { UnfitKey } from "../snapshots/unfit_keys.ts";

/** Bytes of entries that are made records of at once. */
const BATCH_BYTES = 64 * 1024;

const ACCESS: Readonly<Record<SnapshotAccess, number>> = {
  none: 0,
  idle: 1,
  frequency: 2,
};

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

/**
 * Makes records of entries of a database for a reader; `write` is given where they
 * stand in the core. Throws `UnfitKey` and `OutOfMemory`.
 */
function withRecords<T>(
  { core, types, access }: Pick<ExportParts, "core" | "types" | "access">,
  { form, db }: { readonly form: RdbForm; readonly db: number },
  entries: readonly Entry[],
  write: (ptr: number, length: number) => T,
): T {
  const add = (...place: Place) => {
    const isFit = core.x.storedRecord(ACCESS[access], FORMS[form], ...place);
    if (isFit !== 0) return;
    const type = types.ofTag(core.x.storedType(place[2]));
    throw new UnfitKey(db, core.text(place[0], place[1]), type);
  };
  return withEach(core, entries, add, write);
}

/** The same with commands. Throws `OutOfMemory`, and if a value is not sound. */
function withCommands<T>(
  core: Core,
  db: number,
  entries: readonly Entry[],
  write: (ptr: number, length: number) => T,
): T {
  const { x } = core;
  x.snapshotUnselect();
  const add = (...place: Place) => {
    if (x.storedCommands(db, ...place) !== 0) return;
    const problem = x.rdbProblem();
    if (problem === 0) throw new OutOfMemory();
    const name = toText(core.text(place[0], place[1]));
    throw new Error(`the key '${name}' is corrupt: ${problemText(problem)}`);
  };
  return withEach(core, entries, add, write);
}

/** A name and its value as they stand in the core, each with its length. */
type Place = [name: number, length: number, value: number, bytes: number];

function withEach<T>(
  core: Core,
  entries: readonly Entry[],
  add: (...place: Place) => void,
  write: (ptr: number, length: number) => T,
): T {
  const { x } = core;
  x.storedRecordsBegin();
  try {
    for (const { key, value } of entries) {
      const ptr = core.scratch(key.length + value.length) >>> 0;
      if (ptr === 0) throw new OutOfMemory();
      core.u8.set(key, ptr);
      core.u8.set(value, ptr + key.length);
      const name = ptr + NAME_AT;
      add(name, key.length - NAME_AT, ptr + key.length, value.length);
    }
    const length = x.storedRecordsLength();
    if (length < 0) throw new OutOfMemory();
    return write(x.storedRecordsData(), length);
  } finally {
    x.storedRecordsEnd();
  }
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
    this.#scan = this.#parts.keys.store.scan();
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
    const { core, file, keyDelayMicroseconds } = this.#parts;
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
    const write = (ptr: number, length: number) => file.addLater(ptr, length);
    await ("form" in file
      ? withRecords(this.#parts, { form: file.form, db }, entries, write)
      : withCommands(core, db, entries, write));
    this.keysDone += entries.length;
    await this.#giveWay(delay * entries.length / 1000);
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

  writeEnd(): void {
    const { core, keys, file } = this.#parts;
    let entries: Entry[] = [];
    let bytes = 0;
    const write = (db: number) => {
      withRecords(
        this.#parts,
        { form: file.form, db },
        entries,
        (ptr, length) => file.add(ptr, length),
      );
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
