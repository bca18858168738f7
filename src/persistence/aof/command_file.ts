/**
 * Bases of append-only files written as commands
 * (`aof-use-rdb-preamble no`), with a checksum at the end. A file is written
 * under another name and takes its place when all of it is on the disk.
 */

import { toBytes } from "../../base/byte_string.ts";
import type { Files } from "../../base/interfaces.ts";
import { evenPieces, joinPieces, type LazyPieces } from "../../base/pieces.ts";
import { Replacement } from "../../base/replace_file.ts";
import { commandPieces } from "../../base/resp/encoder.ts";
import type { Core } from "../../core/mod.ts";
import { OutOfMemory } from "../../keyspace/mod.ts";
import { blessedKeys } from "../snapshots/blessed.ts";
import { isWorthWriting, takePieces } from "../rdb/frame.ts";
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

/** Bytes of commands for one write. */
const COMMANDS_WRITE_BYTES = 64 * 1024;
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
  observerState(): LazyPieces;
  /** The commands that recreate the ledger of transactions, asked at the same time. */
  ledger(): Uint8Array;
  /** Those that define search indexes, likewise. */
  catalog(): Uint8Array;
}

/** A file of commands being written. Methods throw `FileError`. */
export class CommandFile implements SnapshotFile {
  readonly format = "commands";
  readonly #core: Core;

  readonly #options: CommandFileOptions;
  readonly #file: Replacement;
  /** Commands that bless keys, as it was at the point in time of the keys. */
  #blessed: Uint8Array | undefined = undefined;
  #observerState: LazyPieces = joinPieces([]);
  /** The part of the end that `finish` or `finishLater` has yet to write. */
  #rest: Iterable<Uint8Array<ArrayBuffer>> = [];
  #crc = 0;
  #bytes = 0;
  readonly #copy = new CopyBuffer();

  constructor(core: Core, files: Files, options: CommandFileOptions) {
    this.#core = core;

    this.#options = options;
    const { path, temporaryPath, syncsIncrementally } = options;
    const temporary = { path: temporaryPath };
    this.#file = new Replacement(files, path, temporary, syncsIncrementally);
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
      for (const piece of piecesOf(commands, COMMANDS_WRITE_BYTES)) {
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
    this.#counted(ptr, bytes.length);
  }

  takePending(snapshot: Snapshot, all: boolean): void {
    if (!isWorthWriting(snapshot, all)) return;
    for (let piece; (piece = snapshot.takePiece()) !== undefined;) {
      this.#file.write(this.#counted(piece.ptr, piece.length));
    }
  }

  takePendingLater(snapshot: Snapshot, all: boolean): Promise<void> {
    return takePieces(snapshot, all, this);
  }

  addLater(ptr: number, length: number): Promise<void> {
    const copy = this.#copy.of(this.#counted(ptr, length));
    return this.#file.writeInBackground(copy);
  }

  /** Adds bytes of the core to the checksum, and returns a view of them. */
  #counted(ptr: number, length: number): Uint8Array {
    this.#crc = this.#core.x.crc32c(this.#crc, ptr, length);
    this.#bytes += length;
    return this.#core.view(ptr, length);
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
    this.#observerState.release();
    yield toBytes(checksumLine({ crc: this.#crc, bytes: this.#bytes }));
  }

  finish(): void {
    this.#file.sync(this.#rest);
    this.#file.rename();
  }

  async finishLater(): Promise<void> {
    if (await this.#file.syncInBackground(this.#rest)) this.#file.rename();
  }

  discard(): void {
    this.#observerState.release();
    this.#file.discard();
  }
}
