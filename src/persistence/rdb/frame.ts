/**
 * Parts of an RDB that are the same wherever it goes: its header, its end, and
 * the checksum over all of it.
 */

import { concatenated } from "../../base/byte_string.ts";
import { joinPieces, type LazyPieces } from "../../base/pieces.ts";
import type { Core } from "../../core/mod.ts";
import { blessedKeys } from "../snapshots/blessed.ts";
import { piecesOf } from "../snapshots/observer_state.ts";
import type { RdbForm, Snapshot } from "../snapshots/snapshot.ts";
import {
  checksumBytes,
  END_BYTES,
  headerBytes,
  observerStateFields,
  type RdbHeader,
  type ReplicationPosition,
} from "./bytes.ts";

/** Pending bytes that are worth a write. */
const WRITE_BYTES_MIN = 64 * 1024;
/** Fields of the state of key observers for one write. */
const END_PARTS_MAX = 8;

/** Keys there are in each database, and those of them that expire. */
export type KeyCounts = Pick<RdbHeader, "databaseKeys" | "volatileKeys">;

/** Options of every RDB that is written. */
export interface FrameOptions {
  readonly form: RdbForm;
  /** `rdbchecksum` */
  readonly hasChecksum: boolean;
  readonly header: Omit<
    RdbHeader,
    keyof KeyCounts | "form" | "replication" | "ledger" | "catalog"
  >;
  /** Asked once, at the point in time that the data are of. */
  position(): ReplicationPosition | undefined;
  /** The state of key observers, asked at the same time; absent if none is written. */
  readonly observerState?: () => LazyPieces;
  /** The ledger of transactions, likewise. */
  readonly ledger?: () => Uint8Array;
  /** The definitions of search indexes, likewise. */
  readonly catalog?: () => Uint8Array;
}

/** Destination of records that come from the LSM store. */
export interface RecordOutput {
  readonly form: RdbForm;
  /** The data are of this moment; else they are of that of `writeHeader`. */
  fix(): void;
  /** With libraries, these are written instead of those in the options. */
  writeHeader(counts: KeyCounts, libraries?: readonly Uint8Array[]): void;
  /** Writes a few bytes of our own making. */
  write(bytes: Uint8Array<ArrayBuffer>): void;
  /**
   * Writes records that stand in the core while the process goes on; they may go
   * at once. Not to be called again before it has resolved.
   */
  addLater(ptr: number, length: number): Promise<void>;
  writeEnd(): void;
  /** Resolves when all of it is where it is to be. */
  finishLater(): Promise<void>;
  /** Gives it up. */
  discard(): void;
}

/** Whether a snapshot has enough pending for a write, or all of it is wanted. */
export function isWorthWriting(snapshot: Snapshot, all: boolean): boolean {
  return snapshot.pendingBytes >= (all ? 1 : WRITE_BYTES_MIN);
}

/**
 * Writes what a snapshot has pending, a piece at a time: while the output is slow,
 * keys that change add to it. A snapshot that is closed meanwhile has nothing more.
 */
export async function takePieces(
  snapshot: Snapshot,
  all: boolean,
  output: Pick<RecordOutput, "addLater">,
): Promise<void> {
  while (isWorthWriting(snapshot, all)) {
    const piece = snapshot.takePiece();
    if (piece === undefined) return;
    await output.addLater(piece.ptr, piece.length);
  }
}

/** Facts of the point in time that the data are of. */
interface FixedMoment {
  readonly position: ReplicationPosition | undefined;
  readonly blessed: Uint8Array<ArrayBuffer>;
  readonly observerState: LazyPieces;
  readonly ledger: Uint8Array | undefined;
  readonly catalog: Uint8Array | undefined;
}

/** Makes the header and the end of one RDB. Bytes count for the checksum in the order of the calls. */
export class RdbFrame {
  readonly #core: Core;
  readonly #options: FrameOptions;
  #crc = 0n;
  #fixed: FixedMoment | undefined = undefined;

  constructor(core: Core, options: FrameOptions) {
    this.#core = core;
    this.#options = options;
  }

  /** See {@linkcode RecordOutput.fix}. */
  fix(): void {
    this.#fixed = {
      position: this.#options.position(),
      blessed: blessedKeys(this.#core, "rdb"),
      ledger: this.#options.ledger?.(),
      catalog: this.#options.catalog?.(),
      observerState: this.#options.observerState?.() ?? joinPieces([]),
    };
  }

  header(
    { databaseKeys, volatileKeys }: KeyCounts,
    libraries = this.#options.header.libraries,
  ): Uint8Array<ArrayBuffer> {
    if (this.#fixed === undefined) this.fix();
    return this.own(headerBytes({
      form: this.#options.form,
      ...this.#options.header,
      databaseKeys,
      volatileKeys,
      libraries,
      replication: this.#fixed?.position,
      ledger: this.#fixed?.ledger,
      catalog: this.#fixed?.catalog,
    }));
  }

  /** Counts bytes that do not stand in the core, and returns them. */
  own(bytes: Uint8Array<ArrayBuffer>): Uint8Array<ArrayBuffer> {
    for (const piece of piecesOf(bytes, WRITE_BYTES_MIN)) {
      this.sum(this.#core.putBytes(piece), piece.length);
    }
    return bytes;
  }

  /** Counts bytes that stand in the core. */
  sum(ptr: number, length: number): void {
    if (!this.#options.hasChecksum) return;
    this.#crc = this.#core.x.crc64(this.#crc, ptr, length);
  }

  /** Frees what it holds for `end`. */
  release(): void {
    this.#fixed?.observerState.release();
  }

  /** The last bytes, in pieces that count for the checksum as they are taken. */
  *end(): Generator<Uint8Array<ArrayBuffer>> {
    const { blessed, observerState } = this.#fixed!;
    let parts = [blessed];
    for (const field of observerStateFields(observerState)) {
      if (parts.push(field) < END_PARTS_MAX) continue;
      yield this.own(concatenated(parts));
      parts = [];
    }
    this.release();
    const last = this.own(concatenated([...parts, END_BYTES]));
    const checksum = checksumBytes(this.#options.hasChecksum ? this.#crc : 0n);
    yield concatenated([last, checksum]);
  }
}
