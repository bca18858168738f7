/**
 * Chooses the stored keys to evict when the disk is at its limit. As in Redis, the worst
 * of a sample go. Stored keys are in the order of a hash, so neighbors are a random
 * sample: a hand moves through each database, as in CLOCK, and reads each block once.
 */

import { type Core, EVICT_NONE, VALUE_START_BYTES } from "../../core/mod.ts";
import {
  evictionKind,
  isVolatileOnly,
  policyOf,
  type PolicySettings,
} from "../../keyspace/mod.ts";
import { putEntry } from "./entry_writer.ts";
import type { Entry } from "./scan.ts";
import { spaceRange, successor } from "./spaces.ts";
import type { LsmStore } from "./store.ts";

/** Victims that are chosen together, from `maxmemory-samples` times as many keys. */
const VICTIMS = 16;
/** Keys, and entries with tombstones, after which a step ends. */
const STEP_KEYS = 32;
const STEP_ENTRIES = 1024;

/** The options that choose victims. */
export interface VictimPolicy extends PolicySettings {
  readonly maxmemorySamples: number;
}

/** A stored key that the policy may evict. */
export interface Victim {
  readonly db: number;
  readonly space: number;
  /** With the start of its value. */
  readonly entry: Entry;
  /** The EVICT_* that has given the score. Only scores of one kind can be compared. */
  readonly how: number;
  /** Higher is better to evict. */
  readonly score: number;
}

/** The position in a database during one lap over all of them. */
interface Hand {
  readonly db: number;
  readonly space: number;
  /** The keys that the database had when the lap began, and those passed since. */
  readonly keys: number;
  passed: number;
  from: Uint8Array;
}

/** Parts of the server that sampling uses. */
export interface VictimParts {
  readonly core: Core;
  readonly store: LsmStore;
  readonly keyspace: { readonly databases: number; size(db: number): number };
  /** Called for each block that cannot be read, which is skipped. */
  onDamage(error: Error): void;
}

/** Samples the stored keys of all databases that may lose some, in proportion to their numbers. */
export class Victims {
  readonly #parts: VictimParts;
  #hands: Hand[] = [];
  #pool: Victim[] = [];
  #hasLapFound = false;
  #isWaiting = false;

  constructor(parts: VictimParts) {
    this.#parts = parts;
  }

  /** Whether `step` can do nothing until a read in the background has ended. */
  get isWaiting(): boolean {
    return this.#isWaiting;
  }

  /**
   * Samples a few more keys. Returns the victims, best first, once the sample is large
   * enough, and "none" after a whole lap without a candidate. Throws `OutOfMemory`.
   */
  step(policy: VictimPolicy): readonly Victim[] | "none" {
    if (this.#isWaiting) return [];
    if (this.#hands.length === 0) this.#beginLap(policy);
    if (this.#hands.length === 0) return "none";
    const hand = this.#hands.reduce((one, other) =>
      other.passed / other.keys < one.passed / one.keys ? other : one
    );
    if (!this.#advance(hand, policy)) {
      this.#hands = this.#hands.filter((other) => other !== hand);
    }
    const isLapOver = this.#hands.length === 0;
    if (isLapOver && !this.#hasLapFound) return "none";
    const pool = this.#pool;
    const samples = policy.maxmemorySamples;
    if (!isLapOver && pool.length < VICTIMS * samples) return [];
    this.#pool = [];
    return bestOf(pool, Math.ceil(pool.length / samples));
  }

  /** Forgets the sample, whose scores are out of date after a pause. */
  rest(): void {
    this.#pool = [];
  }

  #beginLap(policy: VictimPolicy): void {
    const { core: { x }, keyspace } = this.#parts;
    this.#hasLapFound = false;
    for (let db = 0; db < keyspace.databases; db++) {
      const keys = keyspace.size(db);
      if (keys === 0 || x.coldIsStored(db) === 0) continue;
      if (policyOf(policy, db) === "noeviction") continue;
      const space = x.coldSpace(db) >>> 0;
      const { from } = spaceRange(space);
      this.#hands.push({ db, space, keys, passed: 0, from });
    }
  }

  /** Adds the next keys of a database to the sample; false at its end. */
  #advance(hand: Hand, policy: VictimPolicy): boolean {
    const { core, store, onDamage } = this.#parts;
    const { db, space } = hand;
    if (core.x.coldSpace(db) >>> 0 !== space) {
      // The database was flushed or swapped, so this lap proves nothing.
      this.#hasLapFound = true;
      return false;
    }
    using scan = store.scan(VALUE_START_BYTES, true);
    scan.seek(hand.from, spaceRange(space).to);
    const how = evictionKind(policyOf(policy, db));
    const end = hand.passed + STEP_KEYS;
    for (let looked = 1;; looked++) {
      const entry = scan.poll(onDamage);
      if (entry === null) return false;
      if (entry instanceof Promise) {
        this.#isWaiting = true;
        entry.finally(() => this.#isWaiting = false);
        return true;
      }
      if (!entry.isDeleted) {
        hand.passed++;
        const score = this.scoreOf(db, entry, policy);
        if (score >= 0) this.#pool.push({ db, space, entry, how, score });
        this.#hasLapFound ||= score >= 0;
      }
      hand.from = successor(entry.key);
      if (hand.passed >= end || looked >= STEP_ENTRIES) return true;
    }
  }

  /** The score of a stored key at this moment; negative if it must stay. Throws `OutOfMemory`. */
  scoreOf(db: number, entry: Entry, policy: VictimPolicy): number {
    const { core } = this.#parts;
    const name = policyOf(policy, db);
    const how = evictionKind(name);
    if (how === EVICT_NONE) return -1;
    const [ptr, length, value] = putEntry(core, entry);
    const volatileOnly = isVolatileOnly(name) ? 1 : 0;
    return core.x.storedEvictionScore(
      db,
      ptr,
      length,
      value,
      how,
      volatileOnly,
    );
  }
}

/** The best of a sample, by each victim's percentile among those that were scored in the same way. */
function bestOf(sample: readonly Victim[], count: number): Victim[] {
  return [...new Set(sample.map(({ how }) => how))]
    .flatMap((kind) =>
      sample.filter(({ how }) => how === kind)
        .sort((one, other) => other.score - one.score)
        .map((victim, at, { length }) => ({
          victim,
          rank: (at + 0.5) / length,
        }))
    )
    .sort((one, other) => one.rank - other.rank)
    .slice(0, count)
    .map(({ victim }) => victim);
}
