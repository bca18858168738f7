/**
 * Writing RDB files. A file is written beside the place where it is to be, and
 * takes that place when all of it is on the disk.
 */

import type { Files } from "../../base/interfaces.ts";
import { Replacement } from "../../base/replace_file.ts";
import type { Core } from "../../core/mod.ts";
import { CopyBuffer } from "../snapshots/copy_buffer.ts";
import type { RdbForm, Snapshot } from "../snapshots/snapshot.ts";
import {
  type FrameOptions,
  isWorthWriting,
  type KeyCounts,
  RdbFrame,
  type RecordOutput,
  takePieces,
} from "./frame.ts";
import type { SnapshotFile } from "./save.ts";

/** Tells the log that the RDB file is being replaced. */
export interface ReplacementNotes {
  /** The new file is complete, under its temporary name. */
  announce(temporaryPath: string): void;
  /** `announce` while the process goes on. */
  announceLater(temporaryPath: string): Promise<void>;
  /** It has its place on the disk. */
  confirm(): void;
}

/** Dependencies of an RDB file under way. */
export interface RdbFileOptions extends FrameOptions {
  /** Where it is to be in the end, in the current directory. */
  readonly path: string;
  /** Name of the file until it is whole. */
  readonly temporaryPath: string;
  /** `rdb-save-incremental-fsync` */
  readonly syncsIncrementally: boolean;
  readonly notes?: ReplacementNotes;
}

/** Name of a file on its way in the current directory: of a process, and its number there. */
export function temporaryName(
  processId: number,
  number: number | `${"sync" | "received"}-${number}`,
): string {
  return `temp-${processId}-${number}.rdb`;
}

const TEMPORARY_NAME = /^temp-\d+-((sync|received)-)?\d+\.rdb$/;

/**
 * Removes files that killed processes have left half written: they take up room,
 * for ever. Those of living ones, which may share the directory, are locked.
 */
export function removeAbandoned(files: Files): void {
  for (const name of files.readDirectory(".")) {
    if (!TEMPORARY_NAME.test(name)) continue;
    try {
      const file = files.open(name, { mode: "append" });
      try {
        if (file.tryLock()) files.remove(name);
      } finally {
        file.close();
      }
    } catch {
      // It may be gone, or somebody else's.
    }
  }
}

/** An RDB file being written. Methods throw `FileError`. */
export class RdbFile implements SnapshotFile, RecordOutput {
  readonly format = "rdb";
  readonly form: RdbForm;
  readonly #core: Core;
  readonly #files: Files;
  readonly #file: Replacement;
  readonly #frame: RdbFrame;
  readonly #copy = new CopyBuffer();
  readonly #options: RdbFileOptions;
  #isDiscarded = false;
  /** The part of the end that is not written yet. */
  #rest: Iterable<Uint8Array<ArrayBuffer>> = [];

  /** Creates the temporary file. */
  constructor(core: Core, files: Files, options: RdbFileOptions) {
    this.#core = core;
    this.#files = files;
    this.#options = options;
    this.#frame = new RdbFrame(core, options);
    this.form = options.form;
    const { path, temporaryPath, syncsIncrementally } = options;
    this.#file = new Replacement(
      files,
      path,
      { path: temporaryPath },
      syncsIncrementally,
    );
    try {
      this.#file.tryLock();
    } catch {
      // Where files cannot be locked, nobody takes it for abandoned.
    }
  }

  fix(): void {
    this.#frame.fix();
  }

  writeHeader(counts: KeyCounts, libraries?: readonly Uint8Array[]): void {
    this.#file.write(this.#frame.header(counts, libraries));
  }

  write(bytes: Uint8Array<ArrayBuffer>): void {
    this.#file.write(this.#frame.own(bytes));
  }

  /** Writes what the snapshot has pending; a little is left for later unless `all` is wanted. */
  takePending(snapshot: Snapshot, all: boolean): void {
    if (!isWorthWriting(snapshot, all)) return;
    for (let piece; (piece = snapshot.takePiece()) !== undefined;) {
      this.add(piece.ptr, piece.length);
    }
  }

  /** `takePending` while the process goes on. */
  takePendingLater(snapshot: Snapshot, all: boolean): Promise<void> {
    return takePieces(snapshot, all, this);
  }

  /** Writes records that stand in the core. */
  add(ptr: number, length: number): void {
    this.#frame.sum(ptr, length);
    this.#file.write(this.#core.view(ptr, length));
  }

  async addLater(ptr: number, length: number): Promise<void> {
    this.#frame.sum(ptr, length);
    await this.#file.writeInBackground(
      this.#copy.of(this.#core.view(ptr, length)),
    );
  }

  /** Writes the end of the file. Of a long one, `finish` or `finishLater` writes the rest. */
  writeEnd(): void {
    const end = this.#rest = this.#frame.end();
    this.#file.write(end.next().value!);
  }

  /** Returns when the file is on the disk and where it is to be. */
  finish(): void {
    const { notes, temporaryPath } = this.#options;
    this.#file.sync(this.#rest);
    notes?.announce(temporaryPath);
    this.#file.rename();
    this.#files.syncDirectory(".");
    notes?.confirm();
  }

  /** `finish` while the process goes on; nothing more happens once it was discarded. */
  async finishLater(): Promise<void> {
    const { notes, temporaryPath } = this.#options;
    if (!await this.#file.syncInBackground(this.#rest)) return;
    await notes?.announceLater(temporaryPath);
    if (this.#isDiscarded) return;
    await this.#file.renameInBackground();
    await this.#files.syncDirectoryInBackground(".");
    if (!this.#isDiscarded) notes?.confirm();
  }

  discard(): void {
    this.#isDiscarded = true;
    this.#frame.release();
    this.#file.discard();
  }
}
