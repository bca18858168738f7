/**
 * The times at which an index must read keys again, because they or their indexed fields
 * expire. They are apart from the documents, because a key that does not fit the index may
 * come to fit when a field expires.
 *
 * The queue is an index itself, so it is paged and saved like one. A key's only tag is its
 * time as a big-endian f64, which makes the order of the tags that of the times.
 */

import { fromBytes, toBytes } from "../../base/byte_string.ts";
import type { PieceReader } from "../../base/pieces.ts";
import { Index, type Pool } from "../engine/mod.ts";
import { anyTagOf, documentOfTags, PLAIN_TAGS } from "../model/plain_tags.ts";
import type { Work } from "../../base/work.ts";

/** The times that one query asks for, and the keys that are visited between two yields. */
const STEP_TIMES = 256;
const STEP_KEYS = 64;
const TIME_BYTES = new Uint8Array(8);
const TIME_VIEW = new DataView(TIME_BYTES.buffer);

function tagOf(ms: number): string {
  TIME_VIEW.setFloat64(0, ms);
  return fromBytes(TIME_BYTES);
}

function timeOf(bytes: Uint8Array): number {
  TIME_BYTES.set(bytes.subarray(0, TIME_BYTES.length));
  return TIME_VIEW.getFloat64(0);
}

/** A priority queue of keys by time. Its methods throw as those of an index do. */
export class ExpiryQueue {
  /** Undefined until it has a key. */
  index: Index | undefined = undefined;
  readonly #pool: Pool;
  /** No key has an earlier time. */
  #earliestMs = Infinity;
  /** For each running search for the earliest time, the earliest that has been set since it began. */
  readonly #searches = new Set<{ setMs: number }>();

  constructor(pool: Pool) {
    this.#pool = pool;
  }

  #open(): Index {
    return this.index ??= new Index(this.#pool, { fields: [PLAIN_TAGS] });
  }

  /** Empties the queue and frees its memory. */
  clear(): void {
    this.index?.free();
    this.index = undefined;
    this.#earliestMs = Infinity;
  }

  has(key: string): boolean {
    return this.index?.has(key) === true;
  }

  /** `Infinity` removes the key. */
  set(key: string, dueMs: number): void {
    if (dueMs === Infinity) return void this.index?.remove(key);
    const index = this.#open();
    this.#earliestMs = Math.min(this.#earliestMs, dueMs);
    for (const each of this.#searches) each.setMs = Math.min(each.setMs, dueMs);
    index.put(key, documentOfTags([tagOf(dueMs)]));
  }

  /** False only if no key has a time before `nowMs`. O(1). */
  mayBeDue(nowMs: number): boolean {
    return this.#earliestMs < nowMs;
  }

  /** Visits the keys whose time is before `nowMs`. A key stays until it is `set`. */
  *eachDue(nowMs: number, visit: (key: string) => void): Work<void> {
    if (!this.mayBeDue(nowMs)) return;
    const index = this.index!;
    yield* this.#findEarliest(index);
    const end = tagOf(nowMs);
    for (let start = tagOf(this.#earliestMs); start < end;) {
      const range = { start, end, countMax: STEP_TIMES };
      const tags = yield* index.tagValues(PLAIN_TAGS, range);
      if (tags.length === 0) return;
      yield* eachWith(index, tags, visit);
      start = `${tags.at(-1)}\0`;
    }
  }

  *#findEarliest(index: Index): Work<void> {
    const search = { setMs: Infinity };
    this.#searches.add(search);
    try {
      const range = { start: tagOf(this.#earliestMs), countMax: 1 };
      const [tag = tagOf(Infinity)] = yield* index.tagValues(PLAIN_TAGS, range);
      this.#earliestMs = Math.min(search.setMs, timeOf(toBytes(tag)));
    } finally {
      this.#searches.delete(search);
    }
  }

  /** Loads the state of its index; false if that is unusable. */
  load(reader: PieceReader): boolean {
    const index = this.#open();
    this.#earliestMs = 0;
    return index.load(reader);
  }
}

function* eachWith(
  index: Index,
  tags: readonly string[],
  visit: (key: string) => void,
): Work<void> {
  const matches = index.matches(
    { root: anyTagOf(tags) },
    { scorer: undefined },
  );
  try {
    for (let hits; (hits = yield* matches.next()).length > 0;) {
      for (const [at, { key }] of hits.entries()) {
        visit(key);
        if ((at + 1) % STEP_KEYS === 0) yield;
      }
    }
  } finally {
    matches.close();
  }
}
