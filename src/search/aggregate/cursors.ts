/** The cursors of a server: pipelines that wait for `FT.CURSOR READ`. */

import { SearchError } from "../model/errors.ts";

/** A query that has more rows. */
export interface Cursor<Call> {
  readonly index: { readonly isDropped: boolean };
  readonly idleMsMax: number;
  /** The memory that its pipeline holds. */
  readonly heldBytes: number;
  /** The user who opened it, and who alone may read it. */
  readonly userName: string;
  /** False if that user has lost access to keys that its rows may come from. */
  isReadable(call: Call): boolean;
  /** Replies with the next rows: `count`, or as many as last time. */
  read(call: Call, count: number | undefined): void;
  /** Frees its pipeline. */
  close(): void;
}

interface Entry<Call> {
  readonly cursor: Cursor<Call>;
  /** Undefined while the cursor is being read. */
  expiryMs: number | undefined;
}

/** A cursor is either idle or taken. Only an idle one can be found, or expire. */
export class Cursors<Call> {
  readonly #entries = new Map<number, Entry<Call>>();

  /** The open cursors of an index, or of all. */
  count(index?: object): number {
    if (index === undefined) return this.#entries.size;
    return [...this.#entries.values()]
      .filter(({ cursor }) => cursor.index === index).length;
  }

  get idleCount(): number {
    return [...this.#entries.values()]
      .filter(({ expiryMs }) => expiryMs !== undefined).length;
  }

  /** Adds a cursor as taken, and returns its id. Throws `SearchError` at the limit. */
  add(cursor: Cursor<Call>, random: () => number, countMax: number): number {
    if (this.count(cursor.index) >= countMax) {
      throw new SearchError(
        `INDEX_CURSOR_LIMIT of ${countMax} has been reached for an index`,
      );
    }
    let id = 1 + Math.floor(random() * 2 ** 30);
    while (this.#entries.has(id)) id++;
    this.#entries.set(id, { cursor, expiryMs: undefined });
    return id;
  }

  /** The idle cursor with this id. */
  find(id: number): Cursor<Call> | undefined {
    const entry = this.#entries.get(id);
    return entry?.expiryMs === undefined ? undefined : entry.cursor;
  }

  take(id: number): void {
    this.#entries.get(id)!.expiryMs = undefined;
  }

  /** Makes a taken cursor idle. */
  putBack(id: number, nowMs: number): void {
    const entry = this.#entries.get(id)!;
    entry.expiryMs = nowMs + entry.cursor.idleMsMax;
  }

  delete(id: number): void {
    this.#entries.get(id)?.cursor.close();
    this.#entries.delete(id);
  }

  /** Deletes the idle cursor that holds the most memory; false if none is idle. */
  deleteLargest(): boolean {
    const [largest] = [...this.#entries]
      .filter(([, { expiryMs }]) => expiryMs !== undefined)
      .sort(([, a], [, b]) => b.cursor.heldBytes - a.cursor.heldBytes);
    if (largest !== undefined) this.delete(largest[0]);
    return largest !== undefined;
  }

  /** Deletes the cursors that have been idle too long, or whose index is gone. */
  expire(nowMs: number): void {
    for (const [id, { cursor, expiryMs }] of this.#entries) {
      if (expiryMs === undefined) continue;
      if (expiryMs <= nowMs || cursor.index.isDropped) this.delete(id);
    }
  }
}
