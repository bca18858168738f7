/** The replication stream and the LSM store, as `aikv-backup` reads them. */

import type { StoreFile } from "../../persistence/mod.ts";
import type { Client } from "../client.ts";

/** A place in the replication stream. */
export interface ArchivePosition {
  /** The replication ID. */
  readonly id: string;
  readonly offset: number;
  /** Unix time in milliseconds. */
  readonly timeMs: number;
}

/** The slots of a shard from a time on, each as ranges such as `0-99,200`. */
export interface SlotChange {
  readonly timeMs: number;
  /** The end of the stream at that time. */
  readonly offset: number;
  readonly owned: string;
  /** Slots that are being migrated here key by key. */
  readonly importing: string;
  /** Slots that no shard owns. */
  readonly unassigned: string;
}

/** A part of the stream. */
export interface ArchiveRead {
  /** Its end, and the latest time whose writes are all before that. */
  readonly end: ArchivePosition;
  readonly remainingBytes: number;
  readonly pieces: readonly Uint8Array[];
  /** Pairs of a time and the offset that the stream had reached by then. */
  readonly marks: readonly number[];
  /** The slots at its start, and their changes; empty outside a cluster. */
  readonly slots: readonly SlotChange[];
}

/** A checkpoint of the LSM store. */
export interface ArchiveCheckpoint {
  readonly position: ArchivePosition;
  readonly files: readonly StoreFile[];
}

/** Metrics of backups. */
export interface ArchiveFigures {
  readonly holds: number;
  /** Bytes of the stream that are kept because they are not archived yet. */
  readonly heldBytes: number;
  /** The latest time that can be restored; undefined until a program reports one. */
  readonly lastBackup:
    | { readonly ageMs: number; readonly isContinuous: boolean }
    | undefined;
}

/** The operations of the `ARCHIVE` command. `name` identifies an archive. */
export interface ArchiveControl {
  /** The clock of the time index. */
  readonly nowMs: number;
  readonly figures: ArchiveFigures;
  /** Holds the stream from its end on; undefined if there are too many holds. */
  begin(name: string): ArchivePosition | undefined;
  /** Holds the stream from an offset on; false if there are too many holds. */
  hold(name: string, offset: number): boolean;
  release(name: string): void;
  /** The stream after a position, or the reason why it cannot be continued there. */
  read(position: ArchivePosition): ArchiveRead | string;
  /** Records the latest time that can be restored. */
  report(timeMs: number, isContinuous: boolean): void;
  /** The client's checkpoint, which the first call starts; undefined until it is complete. Throws. */
  checkpoint(client: Client): ArchiveCheckpoint | undefined;
  /** A piece of a file of that checkpoint; undefined while it is being read. Throws. */
  readFile(
    client: Client,
    name: string,
    offset: number,
  ): Uint8Array | undefined;
}
