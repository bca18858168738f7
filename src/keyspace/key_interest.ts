/** The host's side of asm/keyspace/interest.ts: tells the core whose changes it is to record. */

import {
  type Core,
  INTEREST_COUNTERS,
  INTEREST_KEY_BYTES,
  INTEREST_PREFIX_BYTES,
} from "../core/mod.ts";

/** Adds something, or removes what was added. */
export type Sign = 1 | -1;

/** Counts keys and prefixes, which are byte strings, in any database. */
export class KeyInterest {
  readonly #core: Core;
  /** Not the scratch area, which may hold arguments of the running command. */
  readonly #room: number;

  constructor(core: Core) {
    this.#core = core;
    this.#room = core.x.interestRoom();
  }

  /** Returns the index of the key's counter. */
  countKey(key: string, sign: Sign): number {
    const isLong = key.length > INTEREST_KEY_BYTES;
    const end = isLong ? key.slice(-INTEREST_KEY_BYTES) : key;
    this.#core.writeText(this.#room, end);
    return this.#core.x.interestCountKey(key.length, sign);
  }

  countPrefix(prefix: string, sign: Sign): void {
    const start = prefix.slice(0, INTEREST_PREFIX_BYTES);
    this.#core.writeText(this.#room, start);
    this.#core.x.interestCountPrefix(start.length, sign);
  }

  /** Counts keys whose commands must pass admission, and so may not run in the fast lane. */
  countGuarded(keys: Iterable<string>, sign: Sign): void {
    for (const key of keys) this.countKey(key, sign);
    this.#core.x.interestGuard(sign);
  }

  newGroup(): KeyGroup {
    return new KeyGroup(this.#core, this);
  }
}

/** Keys of interest that can be removed together, at a cost that the size of the filter bounds. */
export class KeyGroup {
  readonly #core: Core;
  readonly #interest: KeyInterest;
  /** The group's share of each counter; undefined until it has had a key. */
  #counts: Int32Array | undefined = undefined;

  constructor(core: Core, interest: KeyInterest) {
    this.#core = core;
    this.#interest = interest;
  }

  countKey(key: string, sign: Sign): void {
    this.#counts ??= new Int32Array(INTEREST_COUNTERS);
    this.#counts[this.#interest.countKey(key, sign)] += sign;
  }

  clear(): void {
    this.#counts?.forEach((count, index) => {
      if (count !== 0) this.#core.x.interestRemoveKeys(index, count);
    });
    this.#counts = undefined;
  }
}
