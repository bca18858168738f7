/**
 * Clients that are blocked on keys of several shards. Each attempt is a transaction that
 * either serves the client or, under the same locks, registers it for all its keys. A
 * participant wakes it when a key changes, and it tries again.
 */

import type { Clock } from "../../base/interfaces.ts";
import { TIMER_MS_MAX } from "../../base/limits.ts";
import { within } from "../../base/sleep.ts";
import type { Channel } from "./channels.ts";
import type { Turn } from "./messages.ts";

/** The longest that a slot is kept for one woken client. */
export const RESERVATION_MS = 1000;

/** A turn, and the participant that has given it. */
type WakeUp = Turn & { readonly channel: Channel };

/** Why a wait has ended. */
export type WaitEnd = "woken" | "timeout" | "error";

/** One blocked client. */
export class Waiter {
  /** Those whose participants may know of it. */
  readonly channels: Set<Channel> = new Set();
  #wakeUps: readonly WakeUp[] = [];
  /** Those that the last attempt has known of. */
  #used: readonly WakeUp[] = [];
  /** The reason to end the wait, if one has come since the last attempt began. */
  #end: WaitEnd | undefined = undefined;
  #resolve: (() => void) | undefined = undefined;

  constructor(readonly id: string, readonly clock: Clock) {}

  /** A slot is reserved for it, so it does not yield to the reservations of others. */
  get hasTurn(): boolean {
    return this.#wakeUps.length > 0;
  }

  get step(): string {
    return this.#wakeUps.at(0)?.step ?? "";
  }

  /** The keys at which it has its turn, for an attempt that is about to look at them. */
  useTurn(): readonly string[] {
    this.#used = this.#wakeUps;
    return this.#used.map(({ key }) => key);
  }

  /** @param turn undefined if the participant has forgotten the waiter */
  wake(channel: Channel, turn?: Turn): void {
    this.#wakeUps = turn === undefined
      ? this.#wakeUps.filter((one) => one.channel !== channel)
      : [...this.#wakeUps, { ...turn, channel }];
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
    const { id } = this;
    while (await source.control(hasMore ? "queue" : "follow", id) === "woke") {
      const levels = targets.map((target) => target.control("advance", id));
      hasMore = (await Promise.all(levels)).includes("woke");
    }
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
      const nowMs = this.clock.monotonicMs();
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
