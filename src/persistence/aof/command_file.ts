/**
 * Bases of append-only files written as commands
 * (`aof-use-rdb-preamble no`), with a checksum at the end. A file is written
 * under another name and takes its place when all of it is on the disk.
 */

import { toBytes } from "../../base/byte_string.ts";
import type { Files, OpenFile } from "../../base/interfaces.ts";
import { evenPieces, type Pieces } from "../../base/pieces.ts";
import { commandPieces } from "../../base/resp/encoder.ts";
import type { Core } from "../../core/mod.ts";
import { OutOfMemory } from "../../keyspace/mod.ts";
import { blessedKeys } from "../snapshots/blessed.ts";
import type { SnapshotFile } from "../rdb/save.ts";
import { CopyBuffer } from "../snapshots/copy_buffer.ts";
import { piecesOf } from "../snapshots/observer_state.ts";
import type { Snapshot } from "../snapshots/snapshot.ts";
import {
  checksumLine,
  SIGNATURE_LINE,
  stateLines,
  timestampLine,
} from "./annotation.ts";

/** Written bytes after which the disk is told to begin. */
const SYNC_BYTES = 4 * 1024 * 1024;
/** Pending bytes that are worth a write. */
const WRITE_BYTES_MIN = 64 * 1024;
/** Bytes of the state of key observers for one write. */
const STATE_WRITE_BYTES = 45_000;

/** Dependencies of a file of commands under way. */
export interface CommandFileOptions {
  readonly path: string;
  readonly temporaryPath: string;
  /** `aof-rewrite-incremental-fsync` */
  readonly syncsIncrementally: boolean;
  /** Unix time to begin with (`aof-timestamp-enabled`). */
  readonly stampSeconds: number | undefined;
  /** Code of libraries of functions. */
  readonly libraries: readonly Uint8Array[];
  /** The state of key observers, asked at the point in time of the keys. */
  observerState(): Pieces;
  /** The commands that recreate the ledger of transactions, asked at the same time. */
  ledger(): Uint8Array;
  /** Those that define search indexes, likewise. */
  catalog(): Uint8Array;
}

/** See the top of the file. */
export class CommandFile implements SnapshotFile {
  readonly format = "commands";
  readonly #core: Core;
  readonly #files: Files;
  readonly #options: CommandFileOptions;
  readonly #file: OpenFile;
  /** Commands that bless keys, as it was at the point in time of the keys. */
  #blessed: Uint8Array | undefined = undefined;
  #observerState: Pieces = [];
  /** The part of the end that `finish` or `finishLater` has yet to write. */
  #rest: Iterable<Uint8Array<ArrayBuffer>> = [];
  #crc = 0;
  #bytes = 0;
  readonly #copy = new CopyBuffer();
  #unsyncedBytes = 0;
  #syncing: Promise<void> | undefined = undefined;
  #syncError: unknown = undefined;
  #isClosed = false;

  constructor(core: Core, files: Files, options: CommandFileOptions) {
    this.#core = core;
    this.#files = files;
    this.#options = options;
    this.#file = files.open(options.temporaryPath, {
      mode: "truncate",
      permissions: 0o644,
    });
  }

  writeHeader(): void {
    this.#blessed = blessedKeys(this.#core, "commands");
    this.#observerState = this.#options.observerState();
    const { libraries, stampSeconds } = this.#options;
    if (stampSeconds !== undefined) {
      this.#write(toBytes(timestampLine(stampSeconds)));
    }
    this.#write(toBytes(SIGNATURE_LINE));
    for (const code of libraries) {
      for (const bytes of commandPieces(["FUNCTION", "LOAD", code])) {
        this.#write(bytes);
      }
    }
    for (const commands of [this.#options.ledger(), this.#options.catalog()]) {
      for (const piece of piecesOf(commands, WRITE_BYTES_MIN)) {
        this.#write(piece);
      }
    }
  }

  #write(bytes: Uint8Array): void {
    this.#count(bytes);
    this.#file.write(bytes);
  }

  #count(bytes: Uint8Array): void {
    const core = this.#core;
    const ptr = core.putBytes(bytes);
    if (ptr === 0) throw new OutOfMemory();
    this.#crc = core.x.crc32c(this.#crc, ptr, bytes.length);
    this.#bytes += bytes.length;
  }

  takePending(snapshot: Snapshot, all: boolean): void {
    const bytes = snapshot.pendingBytes;
    if (bytes === 0 || (!all && bytes < WRITE_BYTES_MIN)) return;
    this.#crc = snapshot.pendingCrc32c(this.#crc);
    this.#bytes += bytes;
    this.#file.write(snapshot.pending());
    snapshot.drop();
    this.#noteWritten(bytes);
  }

  async takePendingLater(snapshot: Snapshot, all: boolean): Promise<void> {
    const bytes = snapshot.pendingBytes;
    if (bytes === 0 || (!all && bytes < WRITE_BYTES_MIN)) return;
    this.#crc = snapshot.pendingCrc32c(this.#crc);
    this.#bytes += bytes;
    const copy = this.#copy.of(snapshot.pending());
    snapshot.drop();
    await this.#file.writeInBackground(copy);
    this.#noteWritten(bytes);
  }

  #noteWritten(bytes: number): void {
    this.#unsyncedBytes += bytes;
    if (this.#options.syncsIncrementally && !this.#isClosed) this.#syncSome();
  }

  /** Has the disk take what is written, one request at a time. */
  #syncSome(): void {
    if (this.#syncError !== undefined) throw this.#syncError;
    if (this.#syncing !== undefined || this.#unsyncedBytes < SYNC_BYTES) return;
    this.#unsyncedBytes = 0;
    this.#syncing = this.#file.syncInBackground().then(
      () => void (this.#syncing = undefined),
      (error) => {
        this.#syncing = undefined;
        this.#syncError = error;
      },
    );
  }

  writeEnd(): void {
    if (this.#blessed!.length > 0) this.#write(this.#blessed!);
    const end = this.#rest = this.#endLines();
    this.#file.write(end.next().value!);
  }

  /** The state of key observers and the checksum, counted as they are taken. */
  *#endLines(): Generator<Uint8Array<ArrayBuffer>> {
    for (const part of evenPieces(this.#observerState, STATE_WRITE_BYTES)) {
      const lines = toBytes(stateLines(part));
      this.#count(lines);
      yield lines;
    }
    yield toBytes(checksumLine({ crc: this.#crc, bytes: this.#bytes }));
  }

  finish(): void {
    for (const bytes of this.#rest) this.#file.write(bytes);
    this.#file.sync();
    this.#moveIntoPlace();
  }

  async finishLater(): Promise<void> {
    for (const bytes of this.#rest) {
      await this.#file.writeInBackground(bytes);
      if (this.#isClosed) return;
      this.#noteWritten(bytes.length);
    }
    await this.#syncing;
    if (this.#syncError !== undefined) throw this.#syncError;
    await this.#file.syncInBackground();
    if (!this.#isClosed) this.#moveIntoPlace();
  }

  #moveIntoPlace(): void {
    this.#close();
    this.#files.rename(this.#options.temporaryPath, this.#options.path);
  }

  #close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#file.close();
  }

  discard(): void {
    try {
      this.#close();
      this.#files.remove(this.#options.temporaryPath);
    } catch {
      // A file that cannot be removed now is overwritten next time.
    }
  }
}
