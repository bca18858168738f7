/** The parts of an RDB file that are not keys (docs/internals/formats/rdb.md). */

import { concatenated } from "../../base/byte_string.ts";
import { evenPieces, type LazyPieces } from "../../base/pieces.ts";
import { lengthBytes } from "../../base/rdb_fields.ts";
import {
  OPCODE_AUX,
  OPCODE_EOF,
  OPCODE_FUNCTION_2,
  OPCODE_RESIZEDB,
  OPCODE_SELECTDB,
} from "../../core/mod.ts";
import {
  EMPTIED_JSON_AUX,
  type EmptiedJson,
  SIGNATURE,
  SIGNATURE_AUX,
} from "../../base/semantics.ts";
import { REDIS_VERSION } from "../../base/version.ts";
import { piecesOf } from "../snapshots/observer_state.ts";
import type { RdbForm } from "../snapshots/snapshot.ts";

/**
 * Versions of the format: what Redis 7.0 reads, which is what our files have
 * though they may hold more, and what Redis 7.4 and 8.8 write. An older Redis refuses
 * these, whatever is in the file, so that a replica shows by loading one what it knows.
 */
const VERSIONS: Readonly<Record<RdbForm, string>> = {
  "aikv": "REDIS0010",
  "redis-7.0": "REDIS0010",
  "redis-7.4": "REDIS0012",
  "redis-8.8": "REDIS0014",
  "valkey-9.0": "VALKEY080",
};

/** A place in the history of changes that masters and replicas share. */
export interface ReplicationPosition {
  /** 40 hexadecimal digits: which history it is. */
  readonly id: string;
  /** Bytes of the stream of changes up to here. */
  readonly offset: number;
  /** Database that the stream has selected; -1 where it says so again itself. */
  readonly db: number;
  /** Absent if it is not known of this history. */
  readonly emptiedJson?: EmptiedJson;
}

/** Contents of a file's header. */
export interface RdbHeader {
  /** The reader; AiKv where nothing is said. */
  readonly form?: RdbForm;
  /** Unix time. */
  readonly createdSeconds: number;
  readonly usedMemoryBytes: number;
  /** Where in the history of changes the data stand. */
  readonly replication?: ReplicationPosition;
  /** It is the base of an append-only file. */
  readonly isAofBase: boolean;
  /** The ledger of transactions; absent or empty if none is written. */
  readonly ledger?: Uint8Array;
  /** The commands that define search indexes, likewise. */
  readonly catalog?: Uint8Array;
  /** Source texts of function libraries. */
  readonly libraries: readonly Uint8Array[];
  /** Keys by database, and those of them that expire. */
  readonly databaseKeys: readonly number[];
  readonly volatileKeys: readonly number[];
}

class Bytes {
  readonly #parts: Uint8Array[] = [];

  add(...bytes: number[]): this {
    this.#parts.push(Uint8Array.from(bytes));
    return this;
  }

  string(bytes: Uint8Array): this {
    this.#parts.push(Uint8Array.from(lengthBytes(bytes.length)), bytes);
    return this;
  }

  aux(name: string, value: string | number): this {
    const encoder = new TextEncoder();
    return this.add(OPCODE_AUX).string(encoder.encode(name))
      .string(encoder.encode(String(value)));
  }

  join(): Uint8Array<ArrayBuffer> {
    return concatenated(this.#parts);
  }
}

/** Name of the AUX fields that hold the ledger of transactions. */
export const LEDGER_AUX = "txn-ledger";
/** Name of those that hold the definitions of search indexes. */
export const CATALOG_AUX = "search-catalog";
const AUX_PIECE_BYTES = 32 * 1024;

/** All that stands before the keys. */
export function headerBytes(header: RdbHeader): Uint8Array<ArrayBuffer> {
  const bytes = new Bytes()
    .add(...new TextEncoder().encode(VERSIONS[header.form ?? "aikv"]))
    .aux("redis-ver", REDIS_VERSION)
    .aux("redis-bits", 64)
    .aux("ctime", header.createdSeconds)
    .aux("used-mem", header.usedMemoryBytes);
  const { replication } = header;
  if (replication !== undefined) {
    bytes.aux("repl-stream-db", replication.db)
      .aux("repl-id", replication.id)
      .aux("repl-offset", replication.offset);
    const { emptiedJson } = replication;
    if (emptiedJson !== undefined) bytes.aux(EMPTIED_JSON_AUX, emptiedJson);
  }
  bytes.aux("aof-base", header.isAofBase ? 1 : 0);
  if (header.isAofBase) bytes.aux(SIGNATURE_AUX, SIGNATURE);
  const long = { [LEDGER_AUX]: header.ledger, [CATALOG_AUX]: header.catalog };
  for (const [name, value = new Uint8Array(0)] of Object.entries(long)) {
    for (const piece of piecesOf(value, AUX_PIECE_BYTES)) {
      bytes.add(OPCODE_AUX).string(new TextEncoder().encode(name)).string(
        piece,
      );
    }
  }
  for (const library of header.libraries) {
    bytes.add(OPCODE_FUNCTION_2).string(library);
  }
  for (const [db, keys] of header.databaseKeys.entries()) {
    if (keys === 0) continue;
    bytes.add(OPCODE_SELECTDB, ...lengthBytes(db))
      .add(OPCODE_RESIZEDB, ...lengthBytes(keys))
      .add(...lengthBytes(header.volatileKeys[db]));
  }
  return bytes.join();
}

/** Name of the AUX fields that hold the state of key observers. */
export const OBSERVER_STATE_AUX = "observer-state";
const OBSERVER_STATE_PIECE_BYTES = 32 * 1024;

/** The state of key observers as AUX fields, one for each piece. */
export function* observerStateFields(
  state: LazyPieces,
): Generator<Uint8Array<ArrayBuffer>> {
  const name = new TextEncoder().encode(OBSERVER_STATE_AUX);
  for (const piece of evenPieces(state, OBSERVER_STATE_PIECE_BYTES)) {
    yield new Bytes().add(OPCODE_AUX).string(name).string(piece).join();
  }
}

/** The bytes in front of a database's keys. */
export function selectBytes(db: number): Uint8Array<ArrayBuffer> {
  return Uint8Array.of(OPCODE_SELECTDB, ...lengthBytes(db));
}

/** The bytes behind all keys; the checksum covers them. */
export const END_BYTES = Uint8Array.of(OPCODE_EOF);

/** The checksum, lowest byte first; 0: there is none. */
export function checksumBytes(crc: bigint): Uint8Array<ArrayBuffer> {
  const bytes = new Uint8Array(8);
  new DataView(bytes.buffer).setBigUint64(0, BigInt.asUintN(64, crc), true);
  return bytes;
}
