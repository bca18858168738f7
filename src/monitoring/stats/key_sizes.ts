/**
 * How many keys have values of which size (`INFO keysizes`). Writes do not count: the
 * keys are looked at when somebody asks. Few are at once; if there are many, a question
 * begins a walk over them in the background, and gets what the last one has found.
 */

import type { Clock } from "../../base/interfaces.ts";
import { runSlice, type Work } from "../../base/work.ts";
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
function* countSizes(core: Core, databases: number): Work<SizeCounts> {
  const { x } = core;
  const counts = new Map<number, readonly Int32Array[]>();
  for (let db = 0; db < databases; db++) {
    if (x.keysInMemory(db) === 0) continue;
    const first = x.sizesBegin() >>> 2;
    while (x.sizesCount(db, BATCH) !== 0) yield;
    const ofTypes = Array.from({ length: TYPES }, (_, type) => {
      const start = first + type * CLASSES;
      return core.i32.slice(start, start + CLASSES);
    });
    counts.set(db, ofTypes);
    yield;
  }
  return counts;
}

/** Counts that somebody has asked for. */
export class KeySizes {
  readonly #core: Core;
  readonly #databases: number;
  readonly #clock: Clock;
  #walk: Work<SizeCounts> | undefined = undefined;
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
      for (const walk = countSizes(this.#core, this.#databases);;) {
        const { done, value } = walk.next();
        if (done) return { counts: value, age: undefined };
      }
    }
    this.#walk ??= countSizes(this.#core, this.#databases);
    const age = this.#lastMs === undefined
      ? -1
      : Math.floor((this.#clock.monotonicMs() - this.#lastMs) / 1000);
    return { counts: this.#last, age };
  }

  /** A slice of the walk that is under way, if there is one. */
  goOn(): void {
    const walk = this.#walk;
    if (walk === undefined) return;
    runSlice(this.#clock, () => {
      const { done, value } = walk.next();
      if (!done) return true;
      this.#last = value;
      this.#lastMs = this.#clock.monotonicMs();
      this.#walk = undefined;
      return false;
    });
  }

  #isSmall(): boolean {
    let keys = 0;
    for (let db = 0; db < this.#databases; db++) {
      keys += this.#core.x.keysInMemory(db);
    }
    return keys <= AT_ONCE_MAX;
  }
}
