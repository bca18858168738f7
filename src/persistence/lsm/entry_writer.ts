/** Entries of the store as the records of an RDB, or as the commands that recreate them. */

import { toText } from "../../base/byte_string.ts";
import {
  type Core,
  PROBLEM_MEMORY,
  problemText,
  VALUE_PAGED,
} from "../../core/mod.ts";
import { OutOfMemory, type TypeTable } from "../../keyspace/mod.ts";
import {
  ACCESS,
  FORMS,
  type RdbForm,
  type SnapshotAccess,
} from "../snapshots/snapshot.ts";
import { UnfitKey } from "../snapshots/unfit_keys.ts";
import type { PageMisses } from "./page_misses.ts";
import type { Entry } from "./scan.ts";
import { NAME_AT } from "./spaces.ts";

/** Bytes of entries, or of a paged value, that are written at once. */
export const BATCH_BYTES = 64 * 1024;

/** Dependencies of an entry writer. */
export interface EntryWriterParts<Result> {
  readonly core: Core;
  readonly types: TypeTable;
  readonly access: SnapshotAccess;
  /** The reader of the RDB; undefined for commands. */
  readonly form: RdbForm | undefined;
  /** The number of the page reader for the version of the store that the entries are of. */
  readonly reader: number;
  /** Hears of that reader's misses; undefined if reads may block. */
  readonly misses: PageMisses | undefined;
  /** Takes bytes that stand in the core until it returns. */
  write(ptr: number, length: number): Result;
}

/** A name and its value as they stand in the core, each with its length. */
type Place = [name: number, length: number, value: number, bytes: number];

/** Puts an entry's name and value into the scratch area. Throws `OutOfMemory`. */
export function putEntry(core: Core, { key, value }: Entry): Place {
  const length = key.length - NAME_AT;
  const ptr = core.scratch(length + value.length) >>> 0;
  if (ptr === 0) throw new OutOfMemory();
  core.u8.set(key.subarray(NAME_AT), ptr);
  core.u8.set(value, ptr + length);
  return [ptr, length, ptr + length, value.length];
}

/** Serializes entries in batches, and paged values piece by piece. */
export class EntryWriter<Result> {
  readonly #parts: EntryWriterParts<Result>;

  constructor(parts: EntryWriterParts<Result>) {
    this.#parts = parts;
  }

  /**
   * Writes entries of a database, and yields the result of each `write`, and each read to
   * wait for. A caller that stops early must call `return`. Throws `UnfitKey`,
   * `OutOfMemory`, `StoreUnreadable`, and if a value is corrupt.
   */
  *writes(
    db: number,
    entries: readonly Entry[],
  ): Generator<Result | Promise<void>, void> {
    yield this.#batch(() => {
      for (const entry of entries) if (!isPaged(entry)) this.#add(db, entry);
    });
    for (const entry of entries) {
      if (isPaged(entry)) yield* this.#pieces(db, entry);
    }
  }

  #add(db: number, entry: Entry): void {
    const { core: { x }, access, form } = this.#parts;
    const place = putEntry(this.#parts.core, entry);
    if (form === undefined) {
      if (x.storedCommands(db, ...place) === 0) throw this.#corrupt(entry);
    } else if (x.storedRecord(ACCESS[access], FORMS[form], ...place) === 0) {
      throw this.#unfit(db, entry);
    }
  }

  *#pieces(db: number, entry: Entry): Generator<Result | Promise<void>, void> {
    const { core: { x }, access, form, reader, misses } = this.#parts;
    const view = x.storedViewOpen(reader, ...putEntry(this.#parts.core, entry));
    if (view === 0) throw this.#corrupt(entry);
    try {
      let isFirst = true;
      let hasMore = true;
      let written!: Result;
      const writePiece = (): void => {
        written = this.#batch(() => {
          if (
            isFirst && form !== undefined &&
            x.storedViewRecord(view, ACCESS[access], FORMS[form]) === 0
          ) throw this.#unfit(db, entry);
          try {
            hasMore = x.storedViewWrite(view, db, BATCH_BYTES) !== 0;
          } finally {
            x.storedViewLeave(view);
          }
        });
        isFirst = false;
      };
      while (hasMore) {
        if (misses === undefined) writePiece();
        yield misses?.attempt(writePiece) ?? written;
      }
    } finally {
      x.storedViewClose(view);
    }
  }

  /** Writes what `fill` adds to the core's output, and removes it from there. */
  #batch(fill: () => void): Result {
    const { core: { x }, form, write } = this.#parts;
    if (form === undefined) x.snapshotUnselect();
    x.storedRecordsBegin();
    try {
      fill();
      const length = x.storedRecordsLength();
      if (length < 0) throw new OutOfMemory();
      return write(x.storedRecordsData(), length);
    } finally {
      x.storedRecordsEnd();
    }
  }

  #unfit(db: number, entry: Entry): UnfitKey {
    const { core, types } = this.#parts;
    const [name, length, value] = putEntry(this.#parts.core, entry);
    const type = types.ofTag(core.x.storedType(value));
    return new UnfitKey(db, core.text(name, length), type);
  }

  #corrupt(entry: Entry): Error {
    const { core } = this.#parts;
    const problem = core.x.rdbProblem();
    if (problem === 0 || problem === PROBLEM_MEMORY) return new OutOfMemory();
    const [ptr, length] = putEntry(this.#parts.core, entry);
    const name = toText(core.text(ptr, length));
    return new Error(`the key '${name}' is corrupt: ${problemText(problem)}`);
  }
}

function isPaged({ value }: Entry): boolean {
  return (value[1] & VALUE_PAGED) !== 0;
}
