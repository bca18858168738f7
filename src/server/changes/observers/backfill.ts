/**
 * A backfill: a scan of one database that puts a subscription's keys into the change
 * log. It has SCAN's guarantee, so it finds every key that exists throughout;
 * the others reach the log because they change.
 */

import { type Core, SCAN_NEW } from "../../../core/mod.ts";
import { type Keyspace, OutOfMemory } from "../../../keyspace/mod.ts";
import type { StoredKeys } from "../../../framework/services.ts";

/** Keys that a step looks at. */
const STEP_KEYS = 64;
/** The most that is reported before the end, because the number of keys can change. */
const UNFINISHED_FRACTION_MAX = 0.99;

/** Parts of the server that a backfill uses. */
export interface BackfillParts {
  readonly core: Core;
  readonly keyspace: Keyspace;
  readonly engine:
    | { readonly keys: { readonly stored: StoredKeys } }
    | undefined;
}

/** Scans the keys in memory that the LSM store may not have, and then the store. */
export class Backfill {
  hasSkippedBlocks = false;
  readonly #parts: BackfillParts;
  readonly #db: number;
  /** Address of the subscription in the core. */
  readonly #address: number;
  #phase: "memory" | "store" | "done" = "memory";
  #cursor = 0;
  #scannedKeys = 0;

  constructor(parts: BackfillParts, db: number, address: number) {
    this.#parts = parts;
    this.#db = db;
    this.#address = address;
    if (parts.keyspace.size(db) === 0) this.#leaveMemory();
  }

  get isDone(): boolean {
    return this.#phase === "done";
  }

  get fraction(): number {
    if (this.isDone) return 1;
    const keys = Math.max(1, this.#parts.keyspace.size(this.#db));
    return Math.min(this.#scannedKeys / keys, UNFINISHED_FRACTION_MAX);
  }

  /** Logs some keys. Throws `OutOfMemory` and `StoreUnreadable`; the step can be repeated. */
  step(): void {
    if (this.#phase === "memory") this.#stepInMemory();
    else this.#stepInStore();
  }

  #stepInMemory(): void {
    const { core: { x }, engine, keyspace } = this.#parts;
    const flags = engine === undefined ? 0 : SCAN_NEW;
    const next = x.scanRun(this.#db, this.#cursor, STEP_KEYS, flags);
    keyspace.need(x.observedAppendEmitted(this.#address));
    this.#scannedKeys += x.emittedTotal();
    this.#cursor = next;
    if (next === 0) this.#leaveMemory();
  }

  #leaveMemory(): void {
    const hasStore = this.#parts.engine?.keys.stored.has(this.#db) === true;
    this.#phase = hasStore ? "store" : "done";
  }

  #stepInStore(): void {
    const { core: { x }, engine } = this.#parts;
    const { next, looked, isPartial } = engine!.keys.stored.visit(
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
