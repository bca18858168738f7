/**
 * Keys that expire because a client of a replica said so. The master does not
 * know that, and will never delete them, so the replica does. The core notes them
 * (asm/keyspace/local_expiries.ts); they are collected when it is time to look.
 */

import type { Core } from "../core/mod.ts";

/** The key space, which removes an expired entry with all that follows from it. */
interface ExpiringKeyspace {
  expireEntry(db: number, entry: number): void;
}

/** Keys looked at between two looks at the clock. */
const BATCH = 64;

interface LocalExpiry {
  readonly db: number;
  readonly key: string;
  readonly whenMs: number;
}

export class LocalExpiries {
  readonly #core: Core;
  readonly #keyspace: ExpiringKeyspace;
  readonly #expiries = new Map<string, LocalExpiry>();
  /** Where to go on: each slice looks at a part of many keys. */
  #walk: Iterator<[string, LocalExpiry]> | undefined = undefined;
  #isNoting = false;

  constructor(core: Core, keyspace: ExpiringKeyspace) {
    this.#core = core;
    this.#keyspace = keyspace;
  }

  /** Keys there were when it was last time to look. */
  get count(): number {
    return this.#expiries.size;
  }

  /** Whether clients may write while a master is followed. */
  set isNoting(isNoting: boolean) {
    if (isNoting === this.#isNoting) return;
    this.#collect();
    this.#isNoting = isNoting;
    this.#core.x.noteExpiries(isNoting ? 1 : 0);
  }

  /** Forgets them all: whoever follows no master expires every key. */
  clear(): void {
    this.#expiries.clear();
    this.#walk = undefined;
  }

  /** Takes over what the core has noted. */
  #collect(): void {
    if (!this.#isNoting) return;
    const core = this.#core;
    const log = core.x.localExpiries();
    if (log === 0) return;
    const start = core.load32(log);
    const end = start + core.load32(log + 4);
    if (end === start) return;
    for (let at = start; at < end;) {
      const whenMs = core.f64[at >>> 3];
      const db = core.load32(at + 8);
      const length = core.load32(at + 12);
      const key = core.text(at + 16, length);
      this.#expiries.set(`${db}:${key}`, { db, key, whenMs });
      at += 16 + ((length + 7) & ~7);
    }
    core.x.noteExpiries(1);
  }

  /**
   * Removes those past their time until the time is up. Returns true if there may
   * be more of them.
   */
  expireDue(nowMs: number, isTimeUp: () => boolean): boolean {
    this.#collect();
    if (this.#expiries.size === 0) return false;
    const walk = this.#walk ?? this.#expiries.entries();
    this.#walk = undefined;
    let isAnyDue = false;
    for (let count = 1;; count++) {
      const step = walk.next();
      if (step.done) return false;
      const [name, expiry] = step.value;
      if (expiry.whenMs < nowMs) {
        this.#expiries.delete(name);
        this.#expire(expiry);
        isAnyDue = true;
      }
      if (count % BATCH === 0 && isTimeUp()) {
        this.#walk = walk;
        return isAnyDue;
      }
    }
  }

  /** A key that has been given another expiry since is the master's, or noted anew. */
  #expire({ db, key, whenMs }: LocalExpiry): void {
    const { x } = this.#core;
    const entry = this.#core.tryFind(db, key) ?? 0;
    if (entry === 0 || Number(x.expiryOf(entry)) !== whenMs) return;
    if (x.isExpired(entry) !== 0) this.#keyspace.expireEntry(db, entry);
  }
}
