/**
 * A backfill: a scan of one database that puts a subscription's keys into the change
 * log. It has SCAN's guarantee, so it finds every key that exists throughout;
 * the others reach the log because they change.
 */

import { SCAN_NEW } from "../../../core/mod.ts";
import { OutOfMemory } from "../../../keyspace/mod.ts";
import type { Services } from "../../../framework/services.ts";

/** Keys that a step looks at. */
const STEP_KEYS = 64;
/** The most that is reported before the end, because the number of keys can change. */
const UNFINISHED_FRACTION_MAX = 0.99;

/** Scans the keys in memory that the LSM store may not have, and then the store. */
export class Backfill {
  hasSkippedBlocks = false;
  readonly #services: Services;
  readonly #db: number;
  /** Address of the subscription in the core. */
  readonly #address: number;
  #phase: "memory" | "store" | "done" = "memory";
  #cursor = 0;
  #scannedKeys = 0;

  constructor(services: Services, db: number, address: number) {
    this.#services = services;
    this.#db = db;
    this.#address = address;
    if (services.keyspace.size(db) === 0) this.#leaveMemory();
  }

  get isDone(): boolean {
    return this.#phase === "done";
  }

  get fraction(): number {
    if (this.isDone) return 1;
    const keys = Math.max(1, this.#services.keyspace.size(this.#db));
    return Math.min(this.#scannedKeys / keys, UNFINISHED_FRACTION_MAX);
  }

  /** Logs some keys. Throws `OutOfMemory` and `StoreUnreadable`; the step can be repeated. */
  step(): void {
    if (this.#phase === "memory") this.#stepInMemory();
    else this.#stepInStore();
  }

  #stepInMemory(): void {
    const { core: { x }, engine, keyspace } = this.#services;
    const flags = engine.evictsToDisk ? SCAN_NEW : 0;
    const next = x.scanRun(this.#db, this.#cursor, STEP_KEYS, flags);
    keyspace.need(x.observedAppendEmitted(this.#address));
    this.#scannedKeys += x.emittedTotal();
    this.#cursor = next;
    if (next === 0) this.#leaveMemory();
  }

  #leaveMemory(): void {
    const hasStore = this.#services.engine.stored.has(this.#db);
    this.#phase = hasStore ? "store" : "done";
  }

  #stepInStore(): void {
    const { core: { x }, engine } = this.#services;
    const { next, looked, isPartial } = engine.stored.visit(
      this.#db,
      this.#cursor,
      STEP_KEYS,
      (namePtr, length, valuePtr) => {
        if (x.observedAppendStored(this.#address, namePtr, length, valuePtr)) {
          return;
        }
        throw new OutOfMemory();
      },
    );
    this.#scannedKeys += looked;
    this.hasSkippedBlocks ||= isPartial;
    if (next === undefined) this.#phase = "done";
    else this.#cursor = next;
  }
}
