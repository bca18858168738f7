/**
 * The writes of a transaction in one shard, which are not applied yet. A later command must
 * see the earlier effects on its slots, so those are replayed before its trial. Entries are
 * grouped by union-find over their slots, which spares it the effects on other slots.
 */

import type { EventClass } from "../../keyspace/mod.ts";

/** A message that waits for the end of its transaction. */
export interface HeldMessage {
  /** Undefined unless it is a keyspace notification. */
  readonly eventClass: EventClass | undefined;
  deliver(): void;
}

/** The outcome of one command's trial. */
export interface RedoEntry {
  readonly round: number;
  /** None: it concerns all slots. */
  readonly slots: readonly number[];
  /** RESP commands that begin with SELECT; empty if nothing changed. */
  readonly effects: string;
  /** The messages that it has published, notifications included. */
  readonly messages: readonly HeldMessage[];
}

const ENTRY_MS = 3e-3;
const BYTE_MS = 2e-6;

/** Slots whose effects depend on each other, with those effects in order. */
interface Group {
  readonly slots: number[];
  effects: string;
}

/** The effects and messages of a branch's commands, in order. */
export class RedoLog {
  #entries: RedoEntry[] = [];
  #effects = "";
  /** Made when a second round needs it; most transactions have one. */
  #groups: Map<number, Group> | undefined = undefined;
  #hasWholeEntry = false;

  /** All effects, in order. */
  get effects(): string {
    return this.#effects;
  }

  get isEmpty(): boolean {
    return this.#entries.length === 0;
  }

  /** An estimate of the time that replaying all effects takes. */
  get replayMs(): number {
    return this.#entries.length * ENTRY_MS + this.#effects.length * BYTE_MS;
  }

  add(entry: RedoEntry): void {
    this.#entries.push(entry);
    this.#effects += entry.effects;
    this.#hasWholeEntry ||= entry.slots.length === 0 && entry.effects !== "";
    if (this.#groups !== undefined) group(this.#groups, entry);
  }

  /** Forgets the entries of a round and of all later ones. */
  rollBackTo(round: number): void {
    const kept = this.#entries.filter((entry) => entry.round < round);
    this.#entries = [];
    this.#effects = "";
    this.#groups = undefined;
    this.#hasWholeEntry = false;
    for (const entry of kept) this.add(entry);
  }

  /** The effects that commands on these slots must see. */
  effectsFor(
    commands: readonly { readonly slots: readonly number[] }[],
  ): string {
    const isWhole = this.#hasWholeEntry ||
      commands.some(({ slots }) => slots.length === 0);
    if (isWhole || this.#effects === "") return this.#effects;
    if (this.#groups === undefined) {
      this.#groups = new Map();
      for (const entry of this.#entries) group(this.#groups, entry);
    }
    const needed = new Set<Group | undefined>();
    for (const { slots } of commands) {
      for (const slot of slots) needed.add(this.#groups.get(slot));
    }
    let effects = "";
    for (const one of needed) effects += one?.effects ?? "";
    return effects;
  }

  /** Delivers the messages, in order, or only the notifications of one class. */
  deliver(only?: EventClass): void {
    for (const { messages } of this.#entries) {
      for (const { eventClass, deliver } of messages) {
        if (only === undefined || eventClass === only) deliver();
      }
    }
  }
}

/** Groups are independent, so their effects may be joined in either order. */
function group(
  groups: Map<number, Group>,
  { slots, effects }: RedoEntry,
): void {
  if (effects === "") return;
  let joined: Group = { slots: [], effects: "" };
  for (const slot of slots) {
    let other = groups.get(slot) ?? { slots: [slot], effects: "" };
    if (other === joined) continue;
    groups.set(slot, other);
    if (other.slots.length > joined.slots.length) {
      [joined, other] = [other, joined];
    }
    for (const one of other.slots) {
      joined.slots.push(one);
      groups.set(one, joined);
    }
    joined.effects += other.effects;
  }
  joined.effects += effects;
}
