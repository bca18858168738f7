/**
 * The log of touched keys. While anybody listens, the core logs the keys that
 * change (asm/keyspace/touched.ts); after each command the log is drained, and
 * everybody who listens is told.
 */

import type { Core } from "../../core/mod.ts";

/** Hears which keys have changed. */
export interface TouchedListener {
  /** A key, a byte string, has changed, or has been removed. */
  touched(db: number, key: string): void;
  /** Some changes went unrecorded: anything may have changed. */
  everythingTouched(): void;
  /** Everything in a database is about to be removed or swapped. */
  databaseTouched?(db: number): void;
  /** Keys are another node's now: nobody here hears what happens to them, missing ones included. */
  keysLeft?(hasLeft: (key: string) => boolean): void;
}

/** The log, and who listens to it. */
export class TouchedKeys {
  readonly #core: Core;
  readonly #onChange: () => void;
  /** Replaced when it changes: a listener may leave while all are told. */
  #listeners: readonly TouchedListener[] = [];
  /** While set, nobody is told: a script that may fail is running. */
  isHeld = false;
  /** Listening began meanwhile, so not all of its changes have been logged. */
  #hasMissed = false;

  /** `onChange` is told when there begin or cease to be listeners. */
  constructor(core: Core, onChange: () => void) {
    this.#core = core;
    this.#onChange = onChange;
  }

  /** Whether anybody listens. */
  get isActive(): boolean {
    return this.#listeners.length > 0;
  }

  add(listener: TouchedListener): void {
    const others = this.#listeners;
    if (others.includes(listener)) return;
    this.#listeners = others.length === 0 ? [listener] : [...others, listener];
    if (others.length > 0) return;
    this.#hasMissed = this.isHeld;
    this.#core.x.touchedListen(1);
    this.#onChange();
  }

  remove(listener: TouchedListener): void {
    if (!this.#listeners.includes(listener)) return;
    this.#listeners = this.#listeners.filter((one) => one !== listener);
    if (this.isActive) return;
    this.#core.x.touchedListen(0);
    this.#core.x.touchedReset();
    this.#onChange();
  }

  /** Tells the listeners what has changed since the last call. */
  drain(): void {
    if (this.isHeld || !this.isActive) return;
    const core = this.#core;
    const length = core.x.touchedLength();
    const isLost = core.x.touchedLost() !== 0 || this.#hasMissed;
    this.#hasMissed = false;
    if (!isLost && length === 0) return;
    const changes: { db: number; key: string }[] = [];
    const start = core.x.touchedData() >>> 0;
    for (let at = start; at < start + length;) {
      const db = core.load32(at);
      const keyLength = core.load32(at + 4);
      changes.push({ db, key: core.text(at + 8, keyLength) });
      at += 8 + ((keyLength + 3) & ~3);
    }
    // Before anybody is told: listeners may stop listening, and change keys.
    core.x.touchedReset();
    for (const listener of this.#listeners) {
      if (isLost) listener.everythingTouched();
      for (const { db, key } of changes) listener.touched(db, key);
    }
  }

  /** Makes changes that nobody is told of. */
  unheard<T>(change: () => T): T {
    if (!this.isActive) return change();
    this.#core.x.touchedListen(0);
    try {
      return change();
    } finally {
      this.#core.x.touchedListen(1);
    }
  }

  /** Forgets what has changed: it has been taken back. */
  forget(): void {
    this.#hasMissed = false;
    this.#core.x.touchedReset();
  }

  /** Tells that everything in a database is about to go. */
  databaseTouched(db: number): void {
    for (const listener of this.#listeners) listener.databaseTouched?.(db);
  }

  /** Tells that keys are another node's now. */
  keysLeft(hasLeft: (key: string) => boolean): void {
    for (const listener of this.#listeners) listener.keysLeft?.(hasLeft);
  }
}
