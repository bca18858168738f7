/**
 * Clients that are blocked on keys of several shards. Each attempt is a transaction that
 * either serves the client or, under the same locks, registers it for all its keys. A
 * participant wakes it when a key changes, and it tries again.
 */

import type { Clock } from "../../base/interfaces.ts";
import { TIMER_MS_MAX } from "../../base/limits.ts";
import { within } from "../../base/sleep.ts";
import type { Channel } from "./channels.ts";
import { ADVANCE, HAS_MORE, WOKE } from "./messages.ts";
import type { TransactionWaiter } from "./transaction.ts";

/** The longest that a slot is kept for one woken client. */
export const RESERVATION_MS = 1000;

/** Ends the ID of a woken client's transaction, and of one that has yielded to those for long. */
export const URGENT = "u";
/** Stands before that if a transaction has the commands of several clients, or of a pipeline. */
export const BATCHED = "b";

/** Follows the ID of the step with which the ID of a woken client's transaction begins. */
const STEP_END = "@";

export function stepOf(transactionId: string): string | undefined {
  const end = transactionId.indexOf(STEP_END);
  return end < 0 ? undefined : transactionId.slice(0, end);
}

export function isUrgent(transactionId: string): boolean {
  return transactionId.endsWith(URGENT);
}

export function isBatched(transactionId: string): boolean {
  return transactionId.endsWith(BATCHED) ||
    transactionId.endsWith(BATCHED + URGENT);
}

/** A key at which a waiter has its turn, and the participant that has said so. */
interface WakeUp {
  readonly key: string;
  readonly step: string | undefined;
  readonly channel: Channel;
}

/** Why a wait has ended. */
export type WaitEnd = "woken" | "timeout" | "error";

/** One blocked client. */
export class Waiter implements TransactionWaiter {
  readonly id: string;
  readonly channels: Set<Channel> = new Set();
  #wakeUps: readonly WakeUp[] = [];
  /** Those that the last attempt has known of. */
  #used: readonly WakeUp[] = [];
  readonly #clock: Pick<Clock, "monotonicMs">;
  /** The reason to end the wait, if one has come since the last attempt began. */
  #end: WaitEnd | undefined = undefined;
  #resolve: (() => void) | undefined = undefined;

  constructor(id: string, clock: Pick<Clock, "monotonicMs">) {
    this.id = id;
    this.#clock = clock;
  }

  note(channel: Channel): void {
    this.channels.add(channel);
  }

  get hasTurn(): boolean {
    return this.#wakeUps.length > 0;
  }

  get idPrefix(): string {
    const step = this.#wakeUps[0]?.step;
    return step ? step + STEP_END : "";
  }

  /** The keys at which it has its turn, for an attempt that is about to look at them. */
  useTurn(): readonly string[] {
    this.#used = this.#wakeUps;
    return this.#used.map(({ key }) => key);
  }

  /** @param key undefined if the participant has forgotten the waiter */
  wake(channel: Channel, key?: string, step?: string): void {
    this.#wakeUps = key === undefined
      ? this.#wakeUps.filter((one) => one.channel !== channel)
      : [...this.#wakeUps, { key, step, channel }];
    this.end("woken");
  }

  /**
   * It has been served: ends its turn, and resolves when the step that has woken it is over.
   * @param isMove its other shards hide its destination until then
   */
  async endTurn(isMove: boolean): Promise<void> {
    const sources = new Set(this.#used.map(({ channel }) => channel));
    if (sources.size === 0) return;
    const targets = isMove ? [...this.channels.difference(sources)] : [];
    const steps = [...sources].map((source) => this.#follow(source, targets));
    // The step would wait for a turn that it is given at another of its keys.
    for (const channel of this.channels.difference(new Set(targets))) {
      channel.tell("unwait", this.id);
      this.channels.delete(channel);
    }
    await within(Promise.all(steps), RESERVATION_MS, undefined);
  }

  /** Has the targets serve a level whenever the source says so, until its step is over. */
  async #follow(source: Channel, targets: readonly Channel[]): Promise<void> {
    let hasMore = targets.length > 0;
    while (await this.#ask(source, hasMore ? [HAS_MORE] : [])) {
      const levels = targets.map((target) => this.#ask(target, [ADVANCE]));
      hasMore = (await Promise.all(levels)).includes(true);
    }
  }

  #ask(channel: Channel, anchors: readonly number[]): Promise<boolean> {
    return new Promise((resolve) =>
      channel.ask(
        { kind: "applied", id: this.id, anchors },
        (reply) => resolve(reply?.text === WOKE),
      )
    );
  }

  /** Ends the present or the next wait. Being woken does not undo another reason. */
  end(reason: WaitEnd): void {
    if (this.#end === undefined || this.#end === "woken") this.#end = reason;
    this.#resolve?.();
  }

  /** Waits after an attempt; the times are on the monotonic clock. */
  async wait(untilMs: number, againAtMs: number): Promise<WaitEnd> {
    this.#wakeUps = this.#wakeUps.filter((one) => !this.#used.includes(one));
    this.#used = [];
    for (const channel of this.channels) channel.tell("rest", this.id);
    for (;;) {
      const nowMs = this.#clock.monotonicMs();
      const end = this.#end;
      this.#end = undefined;
      if (end === "error") return end;
      if (end === "timeout" || nowMs >= untilMs) return "timeout";
      if (end === "woken" || nowMs >= againAtMs) return "woken";
      const { promise, resolve } = Promise.withResolvers<void>();
      this.#resolve = resolve;
      const leftMs = Math.ceil(Math.min(untilMs, againAtMs) - nowMs);
      await within(promise, Math.min(leftMs, TIMER_MS_MAX), undefined);
    }
  }
}

/** The waiters of a node. */
export class Waiters {
  readonly #waiters = new Map<string, Waiter>();

  add(waiter: Waiter): void {
    this.#waiters.set(waiter.id, waiter);
  }

  remove({ id, channels }: Waiter): void {
    this.#waiters.delete(id);
    for (const channel of channels) channel.tell("unwait", id);
  }

  wake(id: string, channel: Channel, key?: string, step?: string): void {
    this.#waiters.get(id)?.wake(channel, key, step);
  }

  /** The participant behind a lost channel has forgotten its waiters. */
  noteLost(channel: Channel): void {
    for (const waiter of this.#waiters.values()) {
      if (waiter.channels.delete(channel)) waiter.wake(channel);
    }
  }
}
