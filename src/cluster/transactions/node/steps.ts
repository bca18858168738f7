/**
 * The order in which a write's woken clients are served. One server keeps a queue of the keys that
 * have changed, and serves all clients of one key before the next: a breadth-first search, whose
 * edges are the blocked moves. Here the queue is spread over a tree of {@linkcode Step}s.
 *
 * The root is in the written key's shard. A move to another shard begins a child there, whose keys
 * are _deferred_, and takes a place in its source's queue. When that comes up, the move's node has
 * the child serve one level of the search, and takes another place if there is more.
 */

import { within } from "../../../base/sleep.ts";
import type { Server } from "../../../server/server.ts";
import { RESERVATION_MS } from "../waiters.ts";

/** A part of what one write causes. */
export class Step {
  readonly queue: (() => Promise<unknown>)[] = [];
  /** Other clients are kept from these until it is over. */
  readonly slots: Set<number> = new Set();
  readonly ended: PromiseWithResolvers<void> = Promise.withResolvers();
  /** It waits for its children until then. */
  untilMs: number | undefined = undefined;
  #level: Promise<unknown> = Promise.resolve();

  /** @param id is the same in all parts, and undefined until another node takes part */
  constructor(public id: string | undefined) {}

  /** Serves what is in the queue, but not what that adds to it. */
  advance(): Promise<unknown> {
    return this.#level = this.#level.then(async () => {
      for (const serve of this.queue.splice(0)) await serve();
    });
  }
}

/** Dependencies of {@linkcode Steps}. */
export interface StepsParts {
  countHidden(slot: number, by: 1 | -1): void;
  /** Offers the keys that were deferred to their clients. */
  resume(): Promise<void>;
  /** Resolves when a slot's reservation ends; undefined if it has none. */
  whenReleased(slot: number): Promise<unknown> | undefined;
}

/** The steps under way in a shard. */
export class Steps {
  readonly all: Set<Step> = new Set();
  /** By key: the step in whose queue it is, and the one that serves its clients. */
  readonly #deferred = new Map<string, Step>();
  readonly #serving = new Map<string, Step>();
  /** By waiter: the moves whose children are serving a level. */
  readonly #called = new Map<string, { step: Step; resolve(): void }>();
  /** While blocked clients are served: the step of the last key that has one. */
  #current: Step | undefined = undefined;
  /** The transaction whose changes are being published. */
  #commit: { readonly id: string; step: Step | undefined } | undefined =
    undefined;

  constructor(readonly server: Server, readonly parts: StepsParts) {}

  begin(id: string | undefined): Step {
    const step = new Step(id);
    this.all.add(step);
    return step;
  }

  /** Serves all that is left, and ends a step. */
  async finish(step: Step): Promise<void> {
    do await step.advance(); while (step.queue.length > 0);
    this.all.delete(step);
    for (const slot of step.slots) this.parts.countHidden(slot, -1);
    step.ended.resolve();
  }

  /** Publishes a transaction's changes as a part of `step`, or else returns the one that they begin. */
  publish(
    id: string,
    step: Step | undefined,
    publish: () => void,
  ): Step | undefined {
    const commit = this.#commit = { id, step };
    try {
      publish();
    } finally {
      this.#commit = undefined;
    }
    return commit.step;
  }

  // ---------------------------------------------------------------------- keys

  /** The step of a key at which a client gets its turn. */
  of(key: string): Step {
    const known = this.#serving.get(key);
    if (known !== undefined) return known;
    const step = this.#current = this.begin(this.#commit?.id);
    if (this.#commit !== undefined) this.#commit.step ??= step;
    this.#serving.set(key, step);
    this.#hide(step, key);
    step.queue.push(() => this.#whenServed(key));
    this.finish(step);
    return step;
  }

  /** Whether the clients of a changed key have to wait for those of other keys. */
  defers(key: string): boolean {
    if (this.all.size === 0) return false;
    if (this.#serving.has(key)) {
      this.#current = this.#serving.get(key);
      return false;
    }
    if (this.#deferred.has(key)) return true;
    const step = this.#commit?.step ?? this.#current;
    if (step === undefined) return false;
    this.#deferred.set(key, step);
    this.#hide(step, key);
    step.queue.push(async () => {
      this.#deferred.delete(key);
      this.#serving.set(key, step);
      await this.parts.resume();
      await this.#whenServed(key);
    });
    return true;
  }

  endServing(): void {
    this.#current = undefined;
  }

  /** Whether a key is deferred by a part of this write, whose woken clients may take from it. */
  isDeferredIn(key: string, id: string): boolean {
    return this.#deferred.get(key)?.id === id;
  }

  /** Whether a key is deferred by another write than the one that has filled `woken`. */
  isForeign(key: string, woken: string): boolean {
    const step = this.#deferred.get(key);
    const own = this.#serving.get(woken);
    return step !== undefined && step !== own &&
      (step.id === undefined || step.id !== own?.id);
  }

  #hide({ slots }: Step, key: string): void {
    const slot = this.server.core.slotOf(key);
    if (slots.has(slot)) return;
    slots.add(slot);
    this.parts.countHidden(slot, 1);
  }

  async #whenServed(key: string): Promise<void> {
    const slot = this.server.core.slotOf(key);
    for (let end; (end = this.parts.whenReleased(slot));) await end;
    this.#serving.delete(key);
  }

  // --------------------------------------------------------------------- moves

  /** Gives a move a place in the queue, and resolves when that comes up. */
  enqueue(step: Step, waiter: string): Promise<void> {
    const called = Promise.withResolvers<void>();
    step.queue.push(async () => {
      const nowMs = this.server.clock.monotonicMs();
      const leftMs = (step.untilMs ??= nowMs + RESERVATION_MS) - nowMs;
      const { promise, resolve } = Promise.withResolvers<void>();
      this.#called.set(waiter, { step, resolve });
      called.resolve();
      if (leftMs > 0) await within(promise, leftMs, undefined);
      this.#called.delete(waiter);
    });
    return called.promise;
  }

  /** A move's child has served its level. Returns the step that has waited for that. */
  noteAdvanced(waiter: string): Step | undefined {
    const call = this.#called.get(waiter);
    call?.resolve();
    return call?.step;
  }
}
