/**
 * The server's notes in each checkpoint in the store's manifest: where its
 * log goes on, and which space each database has. JSON, in ASCII.
 */

import { decodeText } from "../../base/byte_string.ts";
import type { ReplicationPosition } from "../rdb/bytes.ts";
import { LsmUnusable } from "./errors.ts";

/** A database as it was when the checkpoint began. */
export interface StoredDatabase {
  readonly database: number;
  /** Its space in the store: the first number of its keys. */
  readonly space: number;
  readonly keys: number;
  /** Of these, those that expire. */
  readonly volatileKeys: number;
  /** Keys were deleted that could not be read, so the counts may be too low. */
  readonly isEstimated?: boolean;
}

/** Where the ledger of transactions is in the store (stored_ledger.ts). */
export interface LedgerPlace {
  /** The epoch of the batch that wrote it. */
  readonly epoch: number;
  readonly pieces: number;
}

export interface Mark {
  /** Seed of the order of keys: 16 hexadecimal digits. */
  readonly seed: string;
  /** Number of the first file of the log that is not in the store. */
  readonly log: number;
  readonly databases: readonly StoredDatabase[];
  /** The first space that no database has had. */
  readonly nextSpace: number;
  /** The first ID that no paged value has had; absent if there has been none. */
  readonly nextPagedId?: number;
  /** Spaces of databases that were emptied, perhaps not dropped yet. */
  readonly abandoned: readonly number[];
  /** Data are being taken over from a file: what is there is not all. */
  readonly isImporting: boolean;
  /** Set if the expiry index needs no sweep for stale entries (expiry_index.ts). */
  readonly isIndexExact?: boolean;
  /** The replication position of these data. The log that follows may be empty. */
  readonly position?: ReplicationPosition;
  /** Absent if the ledger is empty. */
  readonly ledger?: LedgerPlace;
}

export function encodeMark(mark: Mark): Uint8Array<ArrayBuffer> {
  return new TextEncoder().encode(JSON.stringify(mark));
}

/** Undefined where there is none yet. Throws `LsmUnusable`. */
export function decodeMark(bytes: Uint8Array): Mark | undefined {
  if (bytes.length === 0) return undefined;
  try {
    const mark = JSON.parse(decodeText(bytes) ?? "") as Mark;
    if (/^[0-9a-f]{16}$/.test(mark.seed) && Number.isInteger(mark.log)) {
      return mark;
    }
  } catch {
    // Said below.
  }
  throw new LsmUnusable("its manifest has invalid checkpoint metadata");
}
