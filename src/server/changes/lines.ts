/**
 * For each key, those who wait for it, in the order in which they came. A line is a doubly
 * linked list, since workers join and leave several lines for every job.
 */

import type { KeyInterest } from "../../keyspace/mod.ts";

/** Those who wait for one key. */
export class Line<Waiter> {
  first: Place<Waiter> | undefined = undefined;
  last: Place<Waiter> | undefined = undefined;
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

/** A waiter's place in a line. It keeps `next` when it is left, so that a walk can go on. */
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

/** The lines that are not empty. */
export class Lines<Waiter> {
  count = 0;
  readonly #interest: KeyInterest;
  /** By database and key. */
  readonly #databases: (Map<string, Line<Waiter>> | undefined)[] = [];
  #tickets = 0;

  constructor(interest: KeyInterest) {
    this.#interest = interest;
  }

  find(db: number, key: string): Line<Waiter> | undefined {
    return this.#databases[db]?.get(key);
  }

  all(): Line<Waiter>[] {
    return this.#databases.flatMap((lines) => [...lines?.values() ?? []]);
  }

  /** Adds a waiter at the end of a key's line, unless it is there already. */
  join(db: number, key: string, waiter: Waiter): Place<Waiter> {
    const line = this.find(db, key) ?? this.#open(db, key);
    const { last } = line;
    if (last?.waiter === waiter) return last;
    const place = new Place(line, waiter, this.#tickets++, last);
    if (last === undefined) line.first = place;
    else last.next = place;
    return line.last = place;
  }

  #open(db: number, key: string): Line<Waiter> {
    const line = new Line<Waiter>(db, key);
    (this.#databases[db] ??= new Map()).set(key, line);
    this.#interest.countKey(key, 1);
    this.count++;
    return line;
  }

  leave(place: Place<Waiter>): void {
    if (place.isLeft) return;
    place.isLeft = true;
    const { line, next, previous } = place;
    if (previous === undefined) line.first = next;
    else previous.next = next;
    if (next === undefined) line.last = previous;
    else next.previous = previous;
    if (line.first !== undefined) return;
    this.#databases[line.db]!.delete(line.key);
    this.#interest.countKey(line.key, -1);
    this.count--;
  }
}
