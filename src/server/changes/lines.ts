/**
 * For each key, those who wait for it, in the order in which they came. A line is a doubly
 * linked list, since workers join and leave several lines for every job.
 */

import type { KeyInterest } from "../../keyspace/mod.ts";

/** Empty lines are dropped when there are more than this, and more than others. */
const EMPTY_LINES_MIN = 1024;
/** The line of a longer key is dropped as soon as it is empty. */
const KEPT_KEY_BYTES_MAX = 256;

/** Those who wait for one key. */
export class Line<Waiter> {
  first: Place<Waiter> | undefined = undefined;
  last: Place<Waiter> | undefined = undefined;
  /** The place that a walk through the line visits next. It moves on if that is left. */
  cursor: Place<Waiter> | undefined = undefined;
  /** It is queued to be served. */
  isReady = false;
  /** The key has changed since the line was last served. */
  hasChanged = false;

  constructor(readonly db: number, readonly key: string) {}

  /** The waiters, as a copy. */
  get waiters(): Waiter[] {
    const waiters: Waiter[] = [];
    for (let place = this.first; place !== undefined; place = place.next) {
      waiters.push(place.waiter);
    }
    return waiters;
  }
}

/** A waiter's place in a line. */
export class Place<Waiter> {
  next: Place<Waiter> | undefined = undefined;
  isLeft = false;

  /** @param ticket greater for those who came later */
  constructor(
    readonly line: Line<Waiter>,
    readonly waiter: Waiter,
    readonly ticket: number,
    public previous: Place<Waiter> | undefined,
  ) {}
}

/**
 * All lines. An empty one is kept for the next worker: a `Map` whose entries come and go
 * leaves a chain of obsolete tables, which makes V8 promote all that they have held.
 */
export class Lines<Waiter> {
  /** The lines that are not empty. */
  count = 0;
  #emptyCount = 0;
  readonly #interest: KeyInterest;
  /** By database and key. */
  readonly #databases: (Map<string, Line<Waiter>> | undefined)[] = [];
  #tickets = 0;

  constructor(interest: KeyInterest) {
    this.#interest = interest;
  }

  /** The line of a key, unless nobody waits for it. */
  find(db: number, key: string): Line<Waiter> | undefined {
    const line = this.#databases[db]?.get(key);
    return line?.first === undefined ? undefined : line;
  }

  /** Those that are not empty. */
  all(): Line<Waiter>[] {
    return this.#databases.flatMap((lines) => [...lines?.values() ?? []])
      .filter(({ first }) => first !== undefined);
  }

  /** Adds a waiter at the end of a key's line, unless it is there already. */
  join(db: number, key: string, waiter: Waiter): Place<Waiter> {
    const line = this.#databases[db]?.get(key) ?? this.#add(db, key);
    const { last } = line;
    if (last?.waiter === waiter) return last;
    const place = new Place(line, waiter, this.#tickets++, last);
    if (last !== undefined) last.next = place;
    else {
      line.first = place;
      this.#countLine(line, 1);
    }
    return line.last = place;
  }

  #add(db: number, key: string): Line<Waiter> {
    const line = new Line<Waiter>(db, key);
    (this.#databases[db] ??= new Map()).set(key, line);
    this.#emptyCount++;
    return line;
  }

  #countLine({ key }: Line<Waiter>, sign: 1 | -1): void {
    this.#interest.countKey(key, sign);
    this.count += sign;
    this.#emptyCount -= sign;
  }

  leave(place: Place<Waiter>): void {
    if (place.isLeft) return;
    place.isLeft = true;
    const { line, next, previous } = place;
    // A dead place that has been promoted would keep all later ones from being collected young.
    place.next = place.previous = undefined;
    if (line.cursor === place) line.cursor = next;
    if (previous === undefined) line.first = next;
    else previous.next = next;
    if (next === undefined) line.last = previous;
    else next.previous = previous;
    if (line.first !== undefined) return;
    this.#countLine(line, -1);
    if (line.key.length > KEPT_KEY_BYTES_MAX) this.#drop(line);
    if (this.#emptyCount > Math.max(EMPTY_LINES_MIN, this.count)) this.#sweep();
  }

  #sweep(): void {
    for (const lines of this.#databases) {
      for (const line of lines?.values() ?? []) {
        if (line.first === undefined) this.#drop(line);
      }
    }
  }

  #drop({ db, key }: Line<Waiter>): void {
    this.#databases[db]!.delete(key);
    this.#emptyCount--;
  }
}
