/**
 * An inverted index from labels to the series of one database.
 *
 * A posting list holds the series that have one label. A query takes its candidates
 * from the lists of its most selective matcher, and tests the others against each
 * candidate's labels. Invariant: no list and no map of values is empty.
 */

import { strict as assert } from "node:assert";
import { filtered, sorted, type Work } from "../../../base/work.ts";
import { OutOfMemory } from "../../../keyspace/mod.ts";
import type { Label } from "../label.ts";
import { isMatch, isSelective, type Matcher } from "./filter.ts";
import { byKey, type IndexedSeries } from "./finder.ts";
import { INDEXED_LABELS_MAX } from "./limits.ts";

/** Upper estimates of V8's heap for a series, and for a label with a list of its own. */
const SERIES_BYTES = 256;
const LABEL_BYTES = 512;

interface PostingList {
  /** The one copy of the label that all members share. */
  readonly label: Label;
  readonly members: Set<IndexedSeries>;
}

function bytesOf(key: string, labels: readonly Label[]): number {
  let bytes = SERIES_BYTES + key.length;
  for (const [name, value] of labels) {
    bytes += LABEL_BYTES + name.length + value.length;
  }
  return bytes;
}

function membersOf(lists: readonly PostingList[]): IndexedSeries[] {
  if (lists.length === 1) return [...lists[0].members];
  const all: IndexedSeries[] = [];
  for (const { members } of lists) for (const one of members) all.push(one);
  return all;
}

/** The labels of the series in one database. */
export class LabelIndex {
  readonly #series = new Map<string, IndexedSeries>();
  /** By the label's name, and then by its value. */
  readonly #lists = new Map<string, Map<string, PostingList>>();
  readonly #takeHeap: (bytes: number) => boolean;
  readonly #onResize: (change: number) => void;
  #labelCount = 0;
  #bytes = 0;

  /** `takeHeap` returns whether V8's heap has room for so many bytes. `onResize` hears of the bytes that the index gains or loses. */
  constructor(
    takeHeap: (bytes: number) => boolean,
    onResize: (change: number) => void = () => {},
  ) {
    this.#onResize = onResize;
    this.#takeHeap = takeHeap;
  }

  /** Adds or replaces a series. Throws `OutOfMemory`, and then lacks the series. */
  set(key: string, labels: readonly Label[], mayExpire: boolean): void {
    this.delete(key);
    if (labels.length === 0) return;
    const bytes = bytesOf(key, labels);
    if (
      this.#labelCount + labels.length > INDEXED_LABELS_MAX ||
      !this.#takeHeap(bytes)
    ) {
      throw new OutOfMemory();
    }
    const lists = labels.map((label) => this.#listOf(label));
    const series = { key, labels: lists.map(({ label }) => label), mayExpire };
    for (const { members } of lists) members.add(series);
    this.#series.set(key, series);
    this.#labelCount += labels.length;
    this.#resize(bytes);
  }

  #resize(change: number): void {
    this.#bytes += change;
    this.#onResize(change);
  }

  #listOf(label: Label): PostingList {
    const [name, value] = label;
    let byValue = this.#lists.get(name);
    if (byValue === undefined) this.#lists.set(name, byValue = new Map());
    let list = byValue.get(value);
    if (list === undefined) {
      byValue.set(value, list = { label, members: new Set() });
    }
    return list;
  }

  delete(key: string): void {
    const series = this.#series.get(key);
    if (series === undefined) return;
    this.#series.delete(key);
    this.#labelCount -= series.labels.length;
    this.#resize(-bytesOf(key, series.labels));
    for (const [name, value] of series.labels) {
      // The list is gone if the series has the same label twice.
      const byValue = this.#lists.get(name);
      const members = byValue?.get(value)?.members;
      if (!members?.delete(series) || members.size > 0) continue;
      byValue!.delete(value);
      if (byValue!.size === 0) this.#lists.delete(name);
    }
  }

  clear(): void {
    this.#series.clear();
    this.#lists.clear();
    this.#labelCount = 0;
    this.#resize(-this.#bytes);
  }

  /** The series that satisfy all matchers now, ordered by key. Without matchers, all that have a label. */
  *find(filter: readonly Matcher[]): Work<IndexedSeries[]> {
    const candidates = filter.length === 0
      ? [...this.#series.values()]
      : membersOf(this.#shortestLists(filter));
    const found = yield* filtered(
      candidates,
      ({ labels }) => filter.every((matcher) => isMatch(labels, matcher)),
    );
    // A series with two values for one name can be in two of the lists.
    let last: IndexedSeries | undefined;
    return yield* filtered(
      yield* sorted(found, byKey),
      (series) => last !== (last = series),
    );
  }

  /** The lists of the selective matcher that has the fewest candidates. */
  #shortestLists(filter: readonly Matcher[]): PostingList[] {
    let shortest: PostingList[] | undefined;
    let fewest = Infinity;
    for (const { name, values } of filter.filter(isSelective)) {
      const byValue = this.#lists.get(name);
      const lists = [...values!].flatMap((value) => byValue?.get(value) ?? []);
      const count = lists.reduce((sum, { members }) => sum + members.size, 0);
      if (count < fewest) [shortest, fewest] = [lists, count];
    }
    assert(shortest !== undefined, "a filter without a selective matcher");
    return shortest;
  }
}
