/**
 * The host's side of the change log (asm/keyspace/change_log.ts,
 * docs/internals/decisions/0060-key-observers.md). It decodes the records, and passes
 * changed keys and keyspace events to their listeners.
 */

import {
  CHANGE_EVENT_CLASS,
  CHANGE_FIELDS_LENGTH,
  CHANGE_IS_UNDONE,
  CHANGE_KEY,
  CHANGE_KEY_LENGTH,
  CHANGE_NAME_LENGTH,
  type Core,
  READER_EVENTS,
  READER_KEYS,
} from "../core/mod.ts";
import { EVENT_CLASSES, type EventClass } from "./type_traits.ts";
import { KeyInterest } from "./key_interest.ts";

/** Bytes of the length before each field of an event. */
const LENGTH_BYTES = 4;

/** The fields of an event that names none. */
export const NO_FIELDS: readonly string[] = [];

/** Hears which keys have changed. */
export interface KeyListener {
  /** It counts the keys that it cares about in `ChangeLog.interest`. Otherwise it hears of all. */
  readonly isSelective?: boolean;
  /** A key, a byte string, has changed, or has been removed. */
  keyChanged(db: number, key: string): void;
  /** Some changes went unrecorded: anything may have changed. */
  everythingChanged(): void;
  /** Everything in a database is about to be removed or swapped. */
  databaseChanged?(db: number): void;
  /** Keys are another node's now: nobody here hears what happens to them, missing ones included. */
  keysLeft?(hasLeft: (key: string) => boolean): void;
}

/** Takes a keyspace event. `fields` are those of a hash with which it happened, if they are known and wanted. */
export type EventHandler = (
  eventClass: EventClass,
  event: string,
  db: number,
  key: string,
  fields: readonly string[],
) => void;

/** The log, the record that was read last, and the listeners to changed keys. */
export class ChangeLog {
  readonly interest: KeyInterest;
  /** While it is set, changed keys stay in the log, because a script that may fail is running. */
  isHeld = false;
  readonly #core: Core;
  readonly #onEvent: EventHandler;
  /** It is replaced when it changes, because a listener may leave during a drain. */
  #listeners: readonly KeyListener[] = [];
  /** Whether listening began while the log was held, so that it lacks some of the script's changes. */
  #hasMissed = false;
  /** An event for which the log had no memory. */
  #unlogged: Parameters<EventHandler> | undefined = undefined;
  /** The address of the record that was read last. */
  #record = 0;

  constructor(core: Core, onEvent: EventHandler) {
    this.#core = core;
    this.#onEvent = onEvent;
    this.interest = new KeyInterest(core);
  }

  // ----------------------------------------------------------------- records

  /** Reads the next record of a READER_*, which is valid until something is recorded; false if there is none. */
  next(reader: number): boolean {
    this.#record = this.#core.x.changeLogNext(reader) >>> 0;
    return this.#record !== 0;
  }

  /** The record's database, or for the observers its subscription. */
  get owner(): number {
    return this.#core.load32(this.#record);
  }

  get keyPtr(): number {
    return this.#record + CHANGE_KEY;
  }

  get keyLength(): number {
    return this.#core.load32(this.#record + CHANGE_KEY_LENGTH);
  }

  /** Whether the record's change was rolled back. */
  get isUndone(): boolean {
    return this.#core.u8[this.#record + CHANGE_IS_UNDONE] !== 0;
  }

  // ------------------------------------------------------------ changed keys

  /** Whether anybody listens to changed keys. */
  get isActive(): boolean {
    return this.#listeners.length > 0;
  }

  add(listener: KeyListener): void {
    const others = this.#listeners;
    if (others.includes(listener)) return;
    this.#listeners = others.length === 0 ? [listener] : [...others, listener];
    if (!listener.isSelective) this.interest.countPrefix("", 1);
    if (others.length > 0) return;
    this.#hasMissed = this.isHeld;
    this.#core.x.changeLogListen(READER_KEYS, 1);
  }

  remove(listener: KeyListener): void {
    if (!this.#listeners.includes(listener)) return;
    this.#listeners = this.#listeners.filter((one) => one !== listener);
    if (!listener.isSelective) this.interest.countPrefix("", -1);
    if (this.isActive) return;
    this.#core.x.changeLogListen(READER_KEYS, 0);
    this.forget();
  }

  /** Reports the keys that have changed since the last call. */
  drain(): void {
    if (this.isHeld || !this.isActive) return;
    const core = this.#core;
    if (!this.#hasMissed && !core.x.changeLogIsPending(READER_KEYS)) return;
    const isLost = this.#hasMissed || core.x.changeLogHasLostKeys() !== 0;
    const changes = this.#readKeys();
    // This comes first, because listeners may stop listening, and change keys.
    this.forget();
    for (const listener of this.#listeners) {
      if (isLost) listener.everythingChanged();
      for (const { db, key } of changes) listener.keyChanged(db, key);
    }
  }

  #readKeys(): { db: number; key: string }[] {
    // An empty array would grow to 17 elements for the one change that most commands make.
    if (!this.next(READER_KEYS)) return [];
    const changes = [this.#changedKey];
    while (this.next(READER_KEYS)) changes.push(this.#changedKey);
    return changes;
  }

  get #changedKey(): { db: number; key: string } {
    const key = this.#core.names.text(this.keyPtr, this.keyLength);
    return { db: this.owner, key };
  }

  /** Makes changes that are not reported to these listeners. */
  unheard<T>(change: () => T): T {
    if (!this.isActive) return change();
    this.#core.x.changeLogListen(READER_KEYS, 0);
    try {
      return change();
    } finally {
      this.#core.x.changeLogListen(READER_KEYS, 1);
    }
  }

  /** Drops the changed keys that have not been reported. */
  forget(): void {
    this.#hasMissed = false;
    this.#core.x.changeLogRelease(READER_KEYS);
  }

  /** Reports that everything in a database is about to go. */
  databaseChanged(db: number): void {
    for (const listener of this.#listeners) listener.databaseChanged?.(db);
  }

  /** Reports that keys are another node's now. */
  keysLeft(hasLeft: (key: string) => boolean): void {
    for (const listener of this.#listeners) listener.keysLeft?.(hasLeft);
  }

  // ------------------------------------------------------------------ events

  /** Records a keyspace event. `drainEvents` or `forgetEvents` must follow before the next. */
  recordEvent(
    eventClass: EventClass,
    event: string,
    db: number,
    keyPtr: number,
    keyLength: number,
    fields: readonly string[],
  ): void {
    const core = this.#core;
    let fieldsLength = 0;
    for (const field of fields) fieldsLength += LENGTH_BYTES + field.length;
    const classIndex = EVENT_CLASSES.indexOf(eventClass);
    const name = core.x.changeLogEvent(
      db,
      keyPtr,
      keyLength,
      classIndex,
      0,
      event.length,
      fieldsLength,
    );
    if (name === 0) {
      const key = core.text(keyPtr, keyLength);
      this.#unlogged = [eventClass, event, db, key, fields];
      return;
    }
    let at = core.writeText(name, event);
    for (const field of fields) {
      core.dataView.setUint32(at, field.length, true);
      at = core.writeText(at + LENGTH_BYTES, field);
    }
  }

  /** Reports the events that have been recorded. */
  drainEvents(): void {
    const core = this.#core;
    while (this.next(READER_EVENTS)) {
      const { keyPtr, keyLength } = this;
      const nameLength = core.u8[this.#record + CHANGE_NAME_LENGTH];
      this.#onEvent(
        EVENT_CLASSES[core.u8[this.#record + CHANGE_EVENT_CLASS]],
        core.names.text(keyPtr + keyLength, nameLength),
        this.owner,
        core.text(keyPtr, keyLength),
        this.#fieldsAt(keyPtr + keyLength + nameLength),
      );
    }
    const unlogged = this.#unlogged;
    this.forgetEvents();
    if (unlogged !== undefined) this.#onEvent(...unlogged);
  }

  #fieldsAt(start: number): readonly string[] {
    const core = this.#core;
    const end = start + core.load32(this.#record + CHANGE_FIELDS_LENGTH);
    if (end === start) return NO_FIELDS;
    const fields: string[] = [];
    for (let at = start; at < end;) {
      const length = core.dataView.getUint32(at, true);
      fields.push(core.text(at + LENGTH_BYTES, length));
      at += LENGTH_BYTES + length;
    }
    return fields;
  }

  /** Drops the events that have not been reported. */
  forgetEvents(): void {
    this.#unlogged = undefined;
    this.#core.x.changeLogRelease(READER_EVENTS);
  }
}
