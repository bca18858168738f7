/**
 * For each key, those who wait for it, in the order in which they came. Workers join and leave
 * several lines for every job, so leaving only marks a ticket (lazy deletion).
 */

import type { KeyInterest } from "../../keyspace/mod.ts";
import { isTextAt } from "../../base/latin1.ts";
import type { Call } from "../../framework/call.ts";

/** Empty lines are dropped when there are more than this, and more than others. */
const EMPTY_LINES_MIN = 1024;
/** The line of a longer key is dropped as soon as it is empty. */
const KEPT_KEY_BYTES_MAX = 256;
/** Tickets that have left are removed when there are so many more of them than others. */
const LEFT_TICKETS_MIN = 16;
const NO_LINES: readonly never[] = [];

/** A waiter's place in the lines of its keys. */
export interface Ticket<Waiter> {
  /** Undefined when it has left. */
  waiter: Waiter | undefined;
  /** None when it has left. A line that is here twice has the ticket twice in a row. */
  lines: readonly Line<Waiter>[];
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
    return this.tickets.flatMap(({ waiter }) => waiter ?? []);
  }

  /** The index of the first ticket that has not left. */
  skipLeft(): number {
    const { tickets } = this;
    let { head } = this;
    while (head < tickets.length && tickets[head].waiter === undefined) head++;
    return this.head = head;
  }

  compact(): void {
    this.tickets = this.tickets.slice(this.skipLeft())
      .filter(({ waiter }) => waiter !== undefined);
    this.head = 0;
  }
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
  /** The last result of `ofArguments`: the next worker mostly waits for the same keys. */
  #recent: readonly Line<Waiter>[] = [];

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

  /** The same for the keys at some arguments of a call. */
  ofArguments(call: Call, indexes: readonly number[]): readonly Line<Waiter>[] {
    const { core, db } = call;
    const recent = this.#recent;
    let isSame = recent.length === indexes.length;
    for (let i = 0; isSame && i < indexes.length; i++) {
      const start = call.argPtr(indexes[i]) >>> 0;
      isSame = recent[i].db === db &&
        isTextAt(recent[i].key, core.u8, start, call.argLength(indexes[i]));
    }
    return isSame
      ? recent
      : this.#recent = indexes.map((index) =>
        this.of(db, core.names.text(call.argPtr(index), call.argLength(index)))
      );
  }

  /** Adds a waiter at the end of some lines. */
  join(lines: readonly Line<Waiter>[], waiter: Waiter): Ticket<Waiter> {
    const ticket = { waiter, lines };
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

  leave(ticket: Ticket<Waiter>): void {
    if (ticket.waiter === undefined) return;
    ticket.waiter = undefined;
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
    this.#recent = [];
    this.#databases[line.db]!.delete(line.key);
    this.#emptyCount--;
  }
}
