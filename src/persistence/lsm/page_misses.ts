/** Lets work on pages give way to others while the device reads. */

import { Latch } from "./latch.ts";
import type { LsmStore } from "./store.ts";
import type { Version } from "./versions.ts";

/** One instance, because a stack trace costs more than a read. */
const MISSED = new Error("a page is not in the page cache");

/** Abandons work at a read that would block, so that it is repeated after the read. */
export class PageMisses {
  readonly #store: LsmStore;
  readonly #version: Version | undefined;
  /** Each key abandons the same work once only, which guarantees progress. */
  readonly #seen = new Set<string>();
  #key = new Uint8Array(0);
  #isAttempting = false;

  /** @param version must be held; without one, lookups are in the current version */
  constructor(store: LsmStore, version?: Version) {
    this.#store = store;
    this.#version = version;
  }

  /** The `OnMiss` of the work's lookups. */
  readonly onMiss = (key: Uint8Array): undefined => {
    const name = key.join();
    if (!this.#isAttempting || this.#seen.has(name)) return undefined;
    this.#seen.add(name);
    this.#key = key.slice();
    throw MISSED;
  };

  /** Runs work. If that is abandoned, returns a promise after which to attempt it again. */
  attempt(work: () => void): Promise<void> | undefined {
    this.#isAttempting = true;
    try {
      work();
      this.#seen.clear();
      return undefined;
    } catch (error) {
      if (error !== MISSED) throw error;
      const latch = new Latch();
      this.#store.warm(this.#key, latch, this.#version);
      return latch.whenOpen();
    } finally {
      this.#isAttempting = false;
    }
  }
}
