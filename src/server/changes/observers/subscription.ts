/** One observer's subscription: its filter in the core, its backfill and its failed keys. */

import { LinkedMap } from "../../../base/linked_map.ts";
import {
  OBSERVER_FAILED_KEYS_MAX,
  OBSERVER_RETRY_MS,
} from "../../../base/limits.ts";
import type { LazyPieces, Pieces } from "../../../base/pieces.ts";
import type {
  BackfillProgress,
  KeyObserver,
  KeySelection,
  ObserverFailure,
  Services,
  StateTarget,
} from "../../../framework/services.ts";
import { type Core, RESET_NONE, RESET_RESCAN } from "../../../core/mod.ts";
import {
  isFetchFailure,
  OutOfMemory,
  StoreUnreadable,
} from "../../../keyspace/mod.ts";
import { Backfill } from "./backfill.ts";

/** A backfill waits while this many keys have failed, so that it does not add to them. */
const BACKFILL_FAILED_KEYS_MAX = OBSERVER_FAILED_KEYS_MAX / 16;
const TYPE_NUMBER_MAX = 255;

const FAILURE_TEXTS: Readonly<Record<ObserverFailure, string>> = {
  memory: "there is no memory for them",
  read: "they cannot be read from disk",
};

/** Classifies a lack of memory or a failed read, either of which may pass. Throws any other error. */
function failureOf(error: unknown): ObserverFailure {
  if (error instanceof OutOfMemory) return "memory";
  if (error instanceof StoreUnreadable) return "read";
  throw error;
}

/** Creates the filter in the core and returns its address. Throws `OutOfMemory`. */
function createFilter(core: Core, id: number, selection: KeySelection): number {
  const { x } = core;
  const address = x.subscriptionNew(id, selection.db);
  if (address === 0) throw new OutOfMemory();
  for (const type of selection.types) x.subscriptionAddType(address, type);
  if (selection.skipsElements) x.subscriptionSkipElements(address);
  for (const prefix of selection.prefixes) {
    const ptr = core.putText(prefix);
    if (ptr !== 0 && x.subscriptionAddPrefix(address, ptr, prefix.length)) {
      continue;
    }
    x.subscriptionFree(address);
    throw new OutOfMemory();
  }
  x.subscriptionsLink();
  return address;
}

function assertValid(selection: KeySelection, databases: number): void {
  const { db, prefixes, types } = selection;
  const isUpTo = (value: number, max: number): boolean =>
    Number.isInteger(value) && value >= 0 && value <= max;
  if (
    isUpTo(db, databases - 1) && prefixes.length > 0 &&
    types.every((type) => isUpTo(type, TYPE_NUMBER_MAX))
  ) return;
  throw new RangeError(`invalid key selection: ${JSON.stringify(selection)}`);
}

/** Passes the keys of the log to an observer, and keeps track of those that it lacks. */
export class Subscription {
  readonly name: string;
  readonly #services: Services;
  readonly #selection: KeySelection;
  readonly #observer: KeyObserver;
  readonly #address: number;
  /** The observer is empty and hears nothing until its state is restored or loading ends. */
  #isSuspended = true;
  /** The last backfill; undefined if none was needed. */
  #backfill: Backfill | undefined = undefined;
  /** Keys whose last report failed. */
  readonly #failed: LinkedMap<true>;
  /** The last failure, until `noteRecovery` finds the observer complete. */
  #failure: ObserverFailure | undefined = undefined;
  /** Whether the observer had each key before a change that may be rolled back. */
  readonly #hadKeys = new Map<string, boolean>();
  /** Earliest times of the next attempts after a failure, on the monotonic clock. */
  #retryKeysMs = 0;
  #retryBackfillMs = 0;

  /** The subscription begins suspended. Throws `OutOfMemory`. */
  constructor(
    services: Services,
    id: number,
    name: string,
    selection: KeySelection,
    observer: KeyObserver,
  ) {
    assertValid(selection, services.keyspace.databases);
    this.name = name;
    this.#services = services;
    this.#failed = new LinkedMap(services.core.hashSeed);
    this.#selection = selection;
    this.#observer = observer;
    this.#address = createFilter(services.core, id, selection);
    this.#takeReset();
  }

  /** Frees the filter. */
  close(): void {
    this.#services.core.x.subscriptionFree(this.#address);
  }

  get progress(): BackfillProgress {
    const fraction = this.#isSuspended ? 0 : this.#backfill?.fraction ?? 1;
    const failedKeys = this.#failed.size;
    const hasSkippedBlocks = this.#backfill?.hasSkippedBlocks === true;
    const isComplete = fraction === 1 && failedKeys === 0 && !hasSkippedBlocks;
    const failure = isComplete ? undefined : this.#failure;
    return { isComplete, fraction, failedKeys, hasSkippedBlocks, failure };
  }

  // ----------------------------------------------------------------- changes

  #takeReset(): number {
    return this.#services.core.x.subscriptionTakeReset(this.#address);
  }

  /** Empties the observer if its whole database has changed. */
  followReset(): void {
    const reset = this.#takeReset();
    if (reset === RESET_NONE || this.#isSuspended) return;
    this.#empty();
    if (reset === RESET_RESCAN) this.#startBackfill();
  }

  #empty(): void {
    this.#observer.reset();
    this.#failed.clear();
    this.#backfill = undefined;
  }

  /** Reports all keys again. A suspended subscription will in any case. */
  rescan(): void {
    if (!this.#isSuspended) this.#startBackfill();
  }

  #startBackfill(): void {
    const { db } = this.#selection;
    this.#backfill = new Backfill(this.#services, db, this.#address);
  }

  /** Reads a key of the log and reports it. `isUndone`: its change was rolled back. */
  report(keyPtr: number, keyLength: number, isUndone: boolean): void {
    if (this.#isSuspended) return;
    const { core } = this.#services;
    const key = core.text(keyPtr, keyLength);
    try {
      const entry = this.#staysLeftOut(key, isUndone)
        ? 0
        : core.x.observedRead(this.#address, keyPtr, keyLength);
      this.#observer.changed(key, entry);
      if (this.#failed.size > 0) this.#failed.delete(key);
    } catch (error) {
      this.#noteFailure(failureOf(error));
      this.#retryLater(key);
    } finally {
      core.x.observedRelease();
    }
  }

  /** A key that was skipped must not be added because of a change that was rolled back. */
  #staysLeftOut(key: string, isUndone: boolean): boolean {
    if (!this.#selection.skipsBackfill || this.#backfill !== undefined) {
      return false;
    }
    const hadKeys = this.#hadKeys;
    if (!isUndone && !this.#services.core.x.observedIsTentative()) {
      hadKeys.delete(key);
      return false;
    }
    const had = hadKeys.get(key) ??
      (this.#failed.has(key) || this.#observer.has?.(key) !== false);
    hadKeys.set(key, had);
    return isUndone && !had;
  }

  /** No change that was reported can be rolled back any more. */
  forgetTentative(): void {
    if (this.#hadKeys.size > 0) this.#hadKeys.clear();
  }

  #noteFailure(failure: ObserverFailure): void {
    if (this.#failure === undefined) {
      this.#services.log.storage.warning(
        `Keys are missing from ${this.name}, because ${
          FAILURE_TEXTS[failure]
        }. Its queries fail until it is complete.`,
      );
    }
    this.#failure = failure;
  }

  #retryLater(key: string): void {
    if (this.#failed.size === 0) this.#retryKeysMs = this.#retryMs();
    this.#failed.set(key, true);
    if (this.#failed.size <= OBSERVER_FAILED_KEYS_MAX) return;
    this.#empty();
    this.#startBackfill();
  }

  #retryMs(): number {
    return this.#services.clock.monotonicMs() + OBSERVER_RETRY_MS;
  }

  // --------------------------------------------------------- background work

  /**
   * Reports the oldest failed key again if that is due at `nowMs`; true if it succeeds.
   * After a failure the other keys wait, because each attempt may be expensive.
   */
  retryFailed(nowMs: number, drain: () => void): boolean {
    if (this.#failed.size === 0 || nowMs < this.#retryKeysMs) return false;
    const { core } = this.#services;
    const key = this.#failed.oldest!;
    const ptr = core.putText(key);
    if (ptr !== 0) core.x.observedAppend(this.#address, ptr, key.length);
    drain();
    if (!this.#failed.delete(key)) return true;
    this.#failed.set(key, true);
    this.#retryKeysMs = this.#retryMs();
    return false;
  }

  /** Ends a failure once the observer is complete again. */
  noteRecovery(): void {
    if (this.#failure === undefined || !this.progress.isComplete) return;
    this.#failure = undefined;
    this.#services.log.storage.notice(`All keys are in ${this.name} again`);
  }

  /** Logs some keys of the backfill; a drain follows. False if it has ended or must wait. */
  stepBackfill(nowMs: number): boolean {
    const backfill = this.#backfill;
    if (
      backfill === undefined || backfill.isDone ||
      nowMs < this.#retryBackfillMs ||
      this.#failed.size >= BACKFILL_FAILED_KEYS_MAX
    ) return false;
    try {
      backfill.step();
      if (backfill.hasSkippedBlocks) this.#noteFailure("read");
      return true;
    } catch (error) {
      this.#noteFailure(failureOf(error));
      this.#retryBackfillMs = this.#retryMs();
      return false;
    }
  }

  // ------------------------------------------------------ saving and loading

  /** Everything that saved state must agree with; undefined if the observer saves none. */
  get identity(): string | undefined {
    const { state } = this.#observer;
    if (state === undefined) return undefined;
    const { db, prefixes, types } = this.#selection;
    return JSON.stringify([this.name, state.version, db, prefixes, types]);
  }

  /** The observer's state; undefined if it is incomplete. Throws `OutOfMemory`. */
  save(target: StateTarget): Pieces | LazyPieces | undefined {
    return this.progress.isComplete
      ? this.#observer.state?.save(target)
      : undefined;
  }

  /** Empties the observer, because all data is about to be loaded. */
  suspend(): void {
    this.#takeReset();
    if (!this.#isSuspended) this.#empty();
    this.#isSuspended = true;
  }

  /** Continues from saved state; false if that is unusable. */
  restore(bytes: LazyPieces): boolean {
    // The log must have every key that the loader has left out.
    if (this.#takeReset() === RESET_RESCAN) return false;
    try {
      this.#isSuspended = !this.#observer.state!.load(bytes);
    } catch (error) {
      if (!isFetchFailure(error)) throw error;
    }
    if (this.#isSuspended) this.#observer.reset();
    return !this.#isSuspended;
  }

  /** Continues with a backfill, unless state has been restored. */
  resume(skipsBackfill = false): void {
    if (!this.#isSuspended) return;
    this.#isSuspended = false;
    this.#takeReset();
    if (!skipsBackfill) this.#startBackfill();
  }
}
