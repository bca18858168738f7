/**
 * The core workloads of the Yahoo! Cloud Serving Benchmark, as its files
 * `workloads/workloada` to `workloadf` and the defaults of its `CoreWorkload` define them.
 */

import { Zipfian } from "../load/zipfian.ts";
import { FnvHash } from "./fnv.ts";

export const FIELD_COUNT = 10;
export const FIELD_BYTES = 100;
export const RECORD_BYTES = FIELD_COUNT * FIELD_BYTES;
export const SCAN_LENGTH_MAX = 100;
export const ZIPFIAN_CONSTANT = 0.99;

/** YCSB draws a rank among this many items, whatever the number of records, and hashes it. */
const SCRAMBLED_ITEMS = 10_000_000_000;

export type Operation =
  | "read"
  | "update"
  | "insert"
  | "scan"
  | "read-modify-write";

/** A mix of operations, and the distribution of the records that they choose. */
export interface Workload {
  /** Operations and their shares, which add up to 1. */
  readonly mix: readonly (readonly [Operation, number])[];
  readonly distribution: "Zipfian" | "latest";
}

export const WORKLOADS = {
  A: { mix: [["read", 0.5], ["update", 0.5]], distribution: "Zipfian" },
  B: { mix: [["read", 0.95], ["update", 0.05]], distribution: "Zipfian" },
  C: { mix: [["read", 1]], distribution: "Zipfian" },
  D: { mix: [["read", 0.95], ["insert", 0.05]], distribution: "latest" },
  E: { mix: [["scan", 0.95], ["insert", 0.05]], distribution: "Zipfian" },
  F: {
    mix: [["read", 0.5], ["read-modify-write", 0.5]],
    distribution: "Zipfian",
  },
} as const satisfies Record<string, Workload>;

/** The load phase, which inserts the records. */
export const LOADING: Workload = {
  mix: [["insert", 1]],
  distribution: "Zipfian",
};

/** The numbered records of one database, and the random choices of operations on them. */
export class Chooser {
  readonly #random: () => number;
  readonly #hash = new FnvHash();
  readonly #scrambled = new Zipfian(SCRAMBLED_ITEMS, ZIPFIAN_CONSTANT);
  readonly #latest = new Zipfian(1, ZIPFIAN_CONSTANT);
  /** Finished inserts that follow an unfinished one. */
  readonly #finishedEarly = new Set<number>();
  #started = 0;
  /** All records below this number have been inserted. */
  #inserted = 0;

  /**
   * @param recordCount the records of the load phase, among which Zipfian choices fall
   * @param random returns uniform numbers in [0, 1)
   */
  constructor(readonly recordCount: number, random = Math.random) {
    this.#random = random;
  }

  operation({ mix }: Workload): Operation {
    let rest = this.#random();
    for (let index = 0; index < mix.length - 1; index++) {
      rest -= mix[index][1];
      if (rest < 0) return mix[index][0];
    }
    return mix[mix.length - 1][0];
  }

  /** A record that exists, provided that the load phase is over. */
  record({ distribution }: Workload): number {
    if (distribution === "latest") {
      return this.#inserted - 1 - this.#latest.rank(this.#random());
    }
    const rank = this.#scrambled.rank(this.#random());
    return this.#hash.of(rank).divide(this.recordCount);
  }

  /** The field that an update writes. */
  field(): number {
    return Math.floor(this.#random() * FIELD_COUNT);
  }

  scanLength(): number {
    return 1 + Math.floor(this.#random() * SCAN_LENGTH_MAX);
  }

  /** The number of a new record. */
  startInsert(): number {
    return this.#started++;
  }

  /** Lets reads choose a record, as soon as all earlier inserts have finished too. */
  finishInsert(record: number): void {
    if (record !== this.#inserted) {
      this.#finishedEarly.add(record);
      return;
    }
    do {
      if (++this.#inserted > 1) this.#latest.grow();
    } while (this.#finishedEarly.delete(this.#inserted));
  }
}
