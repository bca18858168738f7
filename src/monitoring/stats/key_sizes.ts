/**
 * How many keys have values of which size (`INFO keysizes`). Writes do not count: the
 * keys are looked at when somebody asks. Few are at once; if there are many, a question
 * begins a walk over them in the background, and gets what the last one has found.
 */

import type { Clock } from "../../base/interfaces.ts";
import { SLICE_MS } from "../../base/limits.ts";
import type { Core } from "../../core/mod.ts";

/** Keys looked at within a command: a millisecond or two. */
const AT_ONCE_MAX = 20_000;
/** Positions of a table between two looks at the clock. */
const BATCH = 64;

/** Types that are counted, and classes of sizes (asm/keyspace/sizes.ts). */
const TYPES = 5;
const CLASSES = 33;

/** Of each database that has keys: by type, how many have a size of which class. */
export type SizeCounts = ReadonlyMap<number, readonly Int32Array[]>;

/** One walk over the keys of all databases. */
class Walk {
  readonly counts = new Map<number, readonly Int32Array[]>();
  readonly #core: Core;
  readonly #databases: number;
  #db = 0;
  /** Where the core counts; undefined between two databases. */
  #address: number | undefined = undefined;

  constructor(core: Core, databases: number) {
    this.#core = core;
    this.#databases = databases;
  }

  /** Looks at some keys; true while others remain. */
  goOn(): boolean {
    const { x } = this.#core;
    if (this.#address === undefined) {
      while (
        this.#db < this.#databases && this.#core.x.keysInMemory(this.#db) === 0
      ) {
        this.#db++;
      }
      if (this.#db === this.#databases) return false;
      this.#address = x.sizesBegin() >>> 0;
    }
    if (x.sizesCount(this.#db, BATCH) !== 0) return true;
    const first = this.#address >>> 2;
    const ofTypes = Array.from({ length: TYPES }, (_, type) => {
      const start = first + type * CLASSES;
      return this.#core.i32.slice(start, start + CLASSES);
    });
    this.counts.set(this.#db++, ofTypes);
    this.#address = undefined;
    return true;
  }
}

/** Counts that somebody has asked for. */
export class KeySizes {
  readonly #core: Core;
  readonly #databases: number;
  readonly #clock: Clock;
  #walk: Walk | undefined = undefined;
  #last: SizeCounts = new Map();
  #lastMs: number | undefined = undefined;

  constructor(core: Core, databases: number, clock: Clock) {
    this.#core = core;
    this.#databases = databases;
    this.#clock = clock;
  }

  /**
   * The counts, and how old they are in seconds: undefined if they are of now, -1 if
   * there are none yet.
   */
  ask(): { readonly counts: SizeCounts; readonly age: number | undefined } {
    if (this.#isSmall()) {
      // The core counts for one walk at a time.
      this.#walk = undefined;
      const walk = new Walk(this.#core, this.#databases);
      while (walk.goOn());
      return { counts: walk.counts, age: undefined };
    }
    this.#walk ??= new Walk(this.#core, this.#databases);
    const age = this.#lastMs === undefined
      ? -1
      : Math.floor((this.#clock.monotonicMs() - this.#lastMs) / 1000);
    return { counts: this.#last, age };
  }

  /** A slice of the walk that is under way, if there is one. */
  goOn(): void {
    const walk = this.#walk;
    if (walk === undefined) return;
    const clock = this.#clock;
    const startMs = clock.monotonicMs();
    do {
      if (walk.goOn()) continue;
      this.#last = walk.counts;
      this.#lastMs = clock.monotonicMs();
      this.#walk = undefined;
      return;
    } while (clock.monotonicMs() - startMs < SLICE_MS);
  }

  #isSmall(): boolean {
    let keys = 0;
    for (let db = 0; db < this.#databases; db++) {
      keys += this.#core.x.keysInMemory(db);
    }
    return keys <= AT_ONCE_MAX;
  }
}
