/**
 * For each key, those who wait for it, in the order in which they came. Workers join and leave
 * several lines for every job. So those who come one after the other for the same keys share
 * a ticket, and a ticket that ends is only marked (lazy deletion).
 */

import type { KeyInterest } from "../../keyspace/mod.ts";

/** Empty lines are dropped when there are more than this, and more than others. */
const EMPTY_LINES_MIN = 1024;
/** The line of a longer key is dropped as soon as it is empty. */
const KEPT_KEY_BYTES_MAX = 256;
/** Tickets that have left are removed when there are so many more of them than others. */
const LEFT_TICKETS_MIN = 16;
const NO_LINES: readonly never[] = [];

/** The position of one or more waiters in the lines of their keys. */
export interface Ticket<Waiter> {
  /** The ends of a doubly linked list; undefined while it is empty. */
  first: Place<Waiter> | undefined;
  last: Place<Waiter> | undefined;
  /** None when the ticket has left them. A line that is here twice has the ticket twice in a row. */
  lines: readonly Line<Waiter>[];
}

/** A waiter's place on a ticket. */
export interface Place<Waiter> {
  /** Undefined when it has left. `next` then stays, so that a walk can go on from here. */
  waiter: Waiter | undefined;
  readonly ticket: Ticket<Waiter>;
  previous: Place<Waiter> | undefined;
  next: Place<Waiter> | undefined;
}

/** Those who wait for one key. */
export class Line<Waiter> {
  /** Only appended to, or replaced. */
  tickets: Ticket<Waiter>[] = [];
  /** All tickets before this index have left. */
  head = 0;
  /** The tickets that have not left. */
  count = 0;
  /** Since it was last empty, it has had a waiter that may want to run although the key is absent. */
  wantsAbsence = false;
  /** It is queued to be served. */
  isReady = false;
  /** The key has changed since the line was last served. */
  hasChanged = false;

  constructor(readonly db: number, readonly key: string) {}

  /** The waiters, as a copy. */
  get waiters(): Waiter[] {
    const waiters: Waiter[] = [];
    for (const { first } of this.tickets) {
      for (let at = first; at; at = at.next) waiters.push(at.waiter!);
    }
    return waiters;
  }

  /** The index of the first ticket that has not left. */
  skipLeft(): number {
    const { tickets } = this;
    let { head } = this;
    while (head < tickets.length && tickets[head].lines === NO_LINES) head++;
    return this.head = head;
  }

  compact(): void {
    this.tickets = this.tickets.slice(this.skipLeft())
      .filter(({ lines }) => lines !== NO_LINES);
    this.head = 0;
  }
}

/**
 * All lines. An empty one is kept for the next worker: a `Map` whose entries come and go
 * leaves a chain of obsolete tables, which makes V8 promote all that they have held.
 */
export class Lines<Waiter> {
  /** The lines that have tickets. */
  count = 0;
  #emptyCount = 0;
  readonly #interest: KeyInterest;
  /** By database and key. */
  readonly #databases: (Map<string, Line<Waiter>> | undefined)[] = [];
  /** The ticket that was issued last. It stays in its lines without waiters, until `trim`. */
  #newest: Ticket<Waiter> | undefined = undefined;

  constructor(interest: KeyInterest) {
    this.#interest = interest;
  }

  /** The line of a key, unless nobody waits for it. */
  find(db: number, key: string): Line<Waiter> | undefined {
    const line = this.#databases[db]?.get(key);
    return line?.count ? line : undefined;
  }

  /** Those that are not empty. */
  all(): Line<Waiter>[] {
    return this.#databases.flatMap((lines) => [...lines?.values() ?? []])
      .filter(({ count }) => count > 0);
  }

  /** The line of a key, to be joined at once. */
  of(db: number, key: string): Line<Waiter> {
    const lines = this.#databases[db] ??= new Map<string, Line<Waiter>>();
    let line = lines.get(key);
    if (line !== undefined) return line;
    lines.set(key, line = new Line(db, key));
    this.#emptyCount++;
    return line;
  }

  /** The lines of the newest ticket. */
  get newest(): readonly Line<Waiter>[] {
    return this.#newest?.lines ?? NO_LINES;
  }

  /** Adds a waiter at the end of some lines. With `newest` itself, that takes constant time. */
  join(lines: readonly Line<Waiter>[], waiter: Waiter): Place<Waiter> {
    if (lines !== this.newest) {
      const issued = this.#issue(lines);
      this.trim();
      this.#newest = issued;
    }
    const ticket = this.#newest!;
    const place = { waiter, ticket, previous: ticket.last, next: undefined };
    if (ticket.last === undefined) ticket.first = place;
    else ticket.last.next = place;
    return ticket.last = place;
  }

  #issue(lines: readonly Line<Waiter>[]): Ticket<Waiter> {
    const ticket = { first: undefined, last: undefined, lines };
    for (let i = 0; i < lines.length; i++) {
      const line = lines[i];
      line.tickets.push(ticket);
      if (line.count++ === 0) this.#countLine(line, 1);
    }
    return ticket;
  }

  #countLine({ key }: Line<Waiter>, sign: 1 | -1): void {
    this.#interest.countKey(key, sign);
    this.count += sign;
    this.#emptyCount -= sign;
  }

  leave(place: Place<Waiter>): void {
    if (place.waiter === undefined) return;
    const { ticket, previous, next } = place;
    place.waiter = place.previous = undefined;
    if (previous === undefined) ticket.first = next;
    else previous.next = next;
    if (next === undefined) ticket.last = previous;
    else next.previous = previous;
    const isEmpty = ticket.first === undefined;
    if (isEmpty && ticket !== this.#newest) this.#retire(ticket);
  }

  /** Takes the newest ticket out of its lines if it has no waiters. */
  trim(): void {
    const ticket = this.#newest;
    if (ticket === undefined || ticket.first !== undefined) return;
    this.#newest = undefined;
    this.#retire(ticket);
  }

  #retire(ticket: Ticket<Waiter>): void {
    const { lines } = ticket;
    // The ticket may stay in the line of a short key, and must not keep the long ones alive.
    ticket.lines = NO_LINES;
    for (let i = 0; i < lines.length; i++) {
      const line = lines[i];
      if (line.tickets.length > 2 * --line.count + LEFT_TICKETS_MIN) {
        line.compact();
      }
      if (line.count > 0) continue;
      line.wantsAbsence = false;
      this.#countLine(line, -1);
      if (line.key.length > KEPT_KEY_BYTES_MAX) this.#drop(line);
    }
    if (this.#emptyCount > Math.max(EMPTY_LINES_MIN, this.count)) this.#sweep();
  }

  #sweep(): void {
    for (const lines of this.#databases) {
      for (const line of lines?.values() ?? []) {
        if (line.count === 0) this.#drop(line);
      }
    }
  }

  #drop(line: Line<Waiter>): void {
    this.#databases[line.db]!.delete(line.key);
    this.#emptyCount--;
  }
}
