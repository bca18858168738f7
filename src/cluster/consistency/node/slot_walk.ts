/** The master's walk over slots, which yields a probe for everything that exists throughout. */

import { fromBytes } from "../../../base/byte_string.ts";
import { SCAN_NEW, SCAN_SLOT } from "../../../core/mod.ts";
import type { Services } from "../../../framework/services.ts";
import { OutOfMemory } from "../../../keyspace/mod.ts";
import type { KeyProbe, Sample } from "../messages.ts";
import { Digests, type Names } from "./digests.ts";

const SLOTS_PER_PROBE = 64;
const NAMES_PER_PROBE = 64;
const KEYS_PER_SCAN = 64;
/** Names are sent to replicas. A key or an element with a longer one is only counted. */
const NAME_BYTES_MAX = 16 * 1024;

/** Each step is short, and the data may change between two. A step that only scans yields nothing. */
type Steps = Generator<Sample | undefined, void, void>;

/** One walk over some slots, in all databases. */
export class SlotWalk {
  readonly steps: Steps = this.#ofSlots();
  readonly #services: Services;
  readonly #digests: Digests;
  readonly #slots: readonly number[];
  #index = 0;

  constructor(services: Services, slots: readonly number[]) {
    this.#services = services;
    this.#digests = new Digests(services);
    this.#slots = slots;
  }

  /** The slot that it has reached; undefined at the end. */
  get slot(): number | undefined {
    return this.#slots[this.#index];
  }

  get pendingSlots(): number {
    return this.#slots.length - this.#index;
  }

  /** The counts reveal keys that only a replica has. */
  *#ofSlots(): Steps {
    const { core: { x }, keyspace } = this.#services;
    while (this.slot !== undefined) {
      const first = this.slot;
      let count = 1;
      while (
        count < SLOTS_PER_PROBE &&
        this.#slots[this.#index + count] === first + count
      ) count++;
      const probe = { slot: first, last: first + count - 1 };
      yield [probe, this.#digests.read(probe).digest];
      for (let db = 0; db < keyspace.databases; db++) {
        if (keyspace.size(db) === 0) continue;
        for (let slot = first; slot <= probe.last; slot++) {
          if (x.slotKeys(db, slot) > 0) yield* this.#ofKeys(db, slot);
        }
      }
      this.#index += count;
    }
  }

  /** As in SCAN, memory comes before the store, because keys move that way. */
  *#ofKeys(db: number, slot: number): Steps {
    const { core, core: { x }, engine } = this.#services;
    const flags = SCAN_SLOT | (engine.evictsToDisk ? SCAN_NEW : 0);
    const visit = (keys: readonly string[]): Steps =>
      this.#ofValues(db, slot, keys);
    yield* this.#scan(slot, visit, (cursor) => {
      const next = x.scanRun(db, cursor || slot, KEYS_PER_SCAN, flags);
      if (x.emittedWasLost()) throw new OutOfMemory();
      const names = Array.from({ length: x.emittedTotal() }, (_, index) => {
        const entry = x.emittedAt(index);
        return core.text(x.entryKey(entry), x.entryKeyLength(entry));
      });
      return { names, next };
    });
    if (!engine.stored.has(db)) return;
    const filter = { patternPtr: 0, patternLength: -1, type: -1, slot };
    yield* this.#scan(slot, visit, (place) => {
      const { names, next = 0 } = engine.stored.from(
        db,
        place,
        KEYS_PER_SCAN,
        filter,
      );
      return { names: names.map(fromBytes), next };
    });
  }

  *#scan(
    slot: number,
    visit: (names: readonly string[]) => Steps,
    step: (cursor: number) => Names,
  ): Steps {
    let cursor = 0;
    do {
      const found = this.#digests.attempt(() => step(cursor));
      if (found === undefined) return yield [{ slot, last: slot }, null];
      yield;
      const names = found.names.filter(({ length }) =>
        length <= NAME_BYTES_MAX
      );
      for (let at = 0; at < names.length; at += NAMES_PER_PROBE) {
        yield* visit(names.slice(at, at + NAMES_PER_PROBE));
      }
      cursor = found.next;
    } while (cursor !== 0);
  }

  *#ofValues(db: number, slot: number, keys: readonly string[]): Steps {
    for (const key of keys) yield* this.#ofPieces({ slot, db, key });
  }

  /** It stops where the value ended at first, because writers can append faster than it reads. */
  *#ofPieces(first: KeyProbe): Steps {
    let end: bigint | undefined;
    for (let probe = first;;) {
      const { digest, last, needsNames, next } = this.#digests.read(probe);
      yield [probe, digest];
      if (needsNames) {
        yield* this.#scan(
          first.slot,
          (names) => this.#ofPieces({ ...first, names }),
          (cursor) => this.#digests.elementNames(first, cursor),
        );
      }
      end ??= last;
      if (
        next === undefined || end !== undefined && BigInt(next.at![0]) > end
      ) return;
      probe = next;
    }
  }
}
