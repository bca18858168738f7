/**
 * Key observers (docs/internals/decisions/0060-key-observers.md). The core logs the
 * keys that match a subscription (asm/keyspace/change_log.ts). This module reads
 * them, runs the backfills, and passes saved state to and from snapshots.
 */

import {
  joinPieces,
  type LazyPieces,
  lengthOf,
  type Pieces,
} from "../../../base/pieces.ts";
import type {
  KeyObserver,
  KeySelection,
  KeySubscription,
  ObserverControl,
  Services,
  StateTarget,
} from "../../../framework/services.ts";
import { READER_OBSERVERS } from "../../../core/mod.ts";
import { OutOfMemory } from "../../../keyspace/mod.ts";
import { decodeState, encodeState } from "./saved_state.ts";
import { Subscription } from "./subscription.ts";

/**
 * The stage of a load. During `snapshot` nothing is logged or reported. During `log`,
 * the commands behind the snapshot are reported to the observers that were restored.
 */
type LoadStage = "snapshot" | "log" | undefined;

/** The subscriptions of a server. */
export class Observers implements ObserverControl {
  readonly #services: Services;
  /** By the IDs that the log uses, which are never reused. */
  readonly #subscriptions = new Map<number, Subscription>();
  /** Those that leave out the keys that existed. */
  readonly #selective = new Set<Subscription>();
  #lastId = 0;
  #loadStage: LoadStage = undefined;
  #isDraining = false;

  constructor(services: Services) {
    this.#services = services;
  }

  subscribe(
    name: string,
    selection: KeySelection,
    observer: KeyObserver,
  ): KeySubscription {
    for (const other of this.#subscriptions.values()) {
      if (other.name === name) throw new Error(`two key observers are ${name}`);
    }
    const id = ++this.#lastId;
    const own = new Subscription(this.#services, id, name, selection, observer);
    this.#subscriptions.set(id, own);
    if (selection.skipsBackfill) this.#selective.add(own);
    if (this.#loadStage === undefined) own.resume(selection.skipsBackfill);
    this.#updateLogging();
    return {
      get progress() {
        return own.progress;
      },
      finishBackfill: () => this.#finishBackfill(id),
      advance: (isTimeUp) =>
        this.#advance(own, this.#services.clock.monotonicMs(), isTimeUp),
      rescan: () => own.rescan(),
      close: () => this.#close(id),
    };
  }

  #close(id: number): void {
    const subscription = this.#subscriptions.get(id);
    if (subscription === undefined) return;
    subscription.close();
    this.#selective.delete(subscription);
    this.#subscriptions.delete(id);
    if (this.#subscriptions.size === 0) {
      this.#services.core.x.changeLogRelease(READER_OBSERVERS);
    }
    this.#updateLogging();
  }

  /** Whether there is a subscription. */
  get isActive(): boolean {
    return this.#subscriptions.size > 0;
  }

  /** Whether changes are logged and reported. */
  get #isLogging(): boolean {
    return this.isActive && this.#loadStage !== "snapshot";
  }

  #updateLogging(): void {
    this.#services.core.x.changeLogListen(READER_OBSERVERS, this.#isLogging);
  }

  // ---------------------------------------------------------------- draining

  /** Drains after a command or a turn, unless its changes may still be rolled back. */
  settle(): void {
    if (this.isActive && this.#services.core.x.undoIsOpen() === 0) this.drain();
  }

  drain(): void {
    const { core: { x }, engine } = this.#services;
    if (
      !this.#isLogging || this.#isDraining ||
      !x.changeLogIsPending(READER_OBSERVERS)
    ) return;
    this.#isDraining = true;
    // Observers see what is stored, whatever the time.
    const wasHeld = x.isReplaying();
    x.holdExpiry(1);
    try {
      engine.uncounted(() => this.#reportAll());
    } finally {
      x.holdExpiry(wasHeld);
      this.#isDraining = false;
    }
  }

  #reportAll(): void {
    const { core: { x }, keyspace: { changes } } = this.#services;
    const subscriptions = this.#subscriptions;
    if (x.subscriptionsHaveResets()) {
      for (const each of subscriptions.values()) each.followReset();
    }
    while (changes.next(READER_OBSERVERS)) {
      const { owner, keyPtr, keyLength, isUndone } = changes;
      subscriptions.get(owner)?.report(keyPtr, keyLength, isUndone);
    }
    if (x.undoIsOpen() === 0) {
      for (const each of this.#selective) each.forgetTentative();
    }
    x.changeLogRelease(READER_OBSERVERS);
  }

  // ---------------------------------------------------------------- backfill

  /** A time slice of the cron: retries and backfills, oldest first. True while there is more. */
  work(isTimeUp: () => boolean): boolean {
    if (!this.#isLogging) return false;
    const nowMs = this.#services.clock.monotonicMs();
    this.drain();
    for (const each of this.#subscriptions.values()) {
      if (this.#advance(each, nowMs, isTimeUp)) return true;
      each.noteRecovery();
    }
    return false;
  }

  /** True if the time was up first. Failures are retried if they are due at `nowMs`. */
  #advance(
    subscription: Subscription,
    nowMs: number,
    isTimeUp: () => boolean,
  ): boolean {
    while (subscription.retryFailed(nowMs, () => this.drain())) {
      if (isTimeUp()) return true;
    }
    for (;;) {
      const hasStepped = subscription.stepBackfill(nowMs);
      this.drain();
      if (!hasStepped) return false;
      if (isTimeUp()) return true;
    }
  }

  #finishBackfill(id: number): boolean {
    const subscription = this.#subscriptions.get(id);
    if (subscription === undefined) return false;
    this.drain();
    this.#advance(subscription, Infinity, () => false);
    return subscription.progress.isComplete;
  }

  // ------------------------------------------------------ saving and loading

  #keyCount(): number {
    const { keyspace } = this.#services;
    let count = 0;
    for (let db = 0; db < keyspace.databases; db++) count += keyspace.size(db);
    return count;
  }

  /** The state of the observers at this moment, which must be released; empty if there is none. */
  save(target: StateTarget): LazyPieces {
    this.drain();
    const states = new Map<string, Pieces | LazyPieces>();
    for (const each of this.#subscriptions.values()) {
      const state = this.#stateOf(each, target);
      if (state !== undefined) states.set(each.identity!, state);
    }
    if (states.size === 0) return joinPieces([]);
    return encodeState(this.#keyCount(), states);
  }

  #stateOf(
    each: Subscription,
    target: StateTarget,
  ): Pieces | LazyPieces | undefined {
    try {
      return each.save(target);
    } catch (error) {
      if (!(error instanceof OutOfMemory)) throw error;
    }
    this.#services.log.storage.warning(
      `The state of ${each.name} is too large to save; it is rebuilt when this snapshot is loaded`,
    );
    return undefined;
  }

  /** All data is about to be loaded, or loaded again. `endLoad` follows. */
  beginLoad(): void {
    for (const each of this.#subscriptions.values()) each.suspend();
    this.#services.core.x.changeLogRelease(READER_OBSERVERS);
    this.#loadStage = "snapshot";
    this.#updateLogging();
  }

  /**
   * The databases hold the snapshot that the state came with, except for `skippedKeys`
   * keys that had expired.
   */
  restore(bytes: Pieces | LazyPieces, skippedKeys: number): void {
    if (this.#loadStage !== "snapshot" || lengthOf(bytes) === 0) return;
    const waiting = new Map(
      [...this.#subscriptions.values()].map((each) => [each.identity, each]),
    );
    waiting.delete(undefined);
    // The count differs if the snapshot was merged with other data, or edited.
    const keyCount = this.#keyCount() + skippedKeys;
    for (const [identity, state] of decodeState(bytes, keyCount)) {
      if (waiting.get(identity)?.restore(state)) waiting.delete(identity);
    }
    for (const each of waiting.values()) {
      this.#services.log.storage.notice(
        `The snapshot has no usable state of ${each.name}; rebuilding it`,
      );
    }
    this.#loadStage = "log";
    this.#updateLogging();
    this.drain();
  }

  /** Loading has ended, successfully or not. */
  endLoad(): void {
    this.#loadStage = undefined;
    for (const each of this.#subscriptions.values()) each.resume();
    this.#updateLogging();
    this.drain();
  }
}
