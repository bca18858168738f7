/**
 * Members that are alive, but delay replies (R37). A leader goes on without one while enough
 * others keep up, and takes it back when it has kept up itself for a while.
 */

import type { AcknowledgedCopy, Leadership } from "./leadership.ts";
import { RecentFailures } from "./recent_failures.ts";
import type { ListedCopy } from "./record.ts";
import type { MemberState } from "./state.ts";
import type { RecordClient } from "./record_client.ts";

/** So many copies, the leader's included, are worth waiting for. */
const COPIES_KEPT = 2;
/** A member is slow after so many times T without progress. */
const SLOW_TIMEOUTS = 1.5;
/** Probation lasts less than 2⁶ T: half a minute by default. */
const DOUBLINGS_MAX = 6;

/** The removals of a node's copy for its silence or slowness. */
interface History {
  readonly copy: string;
  readonly removals: RecentFailures;
}

/** One leader's judgement of the pace of its replicas. */
export class SlowMembers {
  readonly #state: MemberState;
  readonly #store: RecordClient;
  readonly #leadership: Leadership;
  /** By node. */
  readonly #histories = new Map<string, History>();

  constructor(
    state: MemberState,
    store: RecordClient,
    leadership: Leadership,
  ) {
    this.#state = state;
    this.#store = store;
    this.#leadership = leadership;
  }

  /** Whether a member alone delays replies, as seen since the leader began to listen. */
  isSlow(copy: string, listensSinceMs: number): boolean {
    const one = this.#leadership.acknowledged.get(copy);
    if (one === undefined) return false;
    const sinceMs = Math.max(one.progressMs, listensSinceMs);
    const limitMs = SLOW_TIMEOUTS * this.#store.failoverMs;
    return this.#state.hasListened(sinceMs, limitMs) && this.#canSpare(copy);
  }

  noteRemoved({ node, copy }: ListedCopy): void {
    if (this.#histories.get(node)?.copy !== copy) {
      const removals = new RecentFailures(DOUBLINGS_MAX);
      this.#histories.set(node, { copy, removals });
    }
    this.#histories.get(node)!.removals.note(this.#state.nowMs);
  }

  /** Whether a copy that was removed has yet to show that it keeps up. One that is needed has not. */
  isOnProbation(one: AcknowledgedCopy): boolean {
    const history = this.#histories.get(one.node);
    if (history?.copy !== one.copy) return false;
    const { nowMs } = this.#state;
    const delayMs = history.removals.delayMs(this.#store.failoverMs, nowMs);
    return !this.#hasKeptUp(one, delayMs) && this.#canSpare(one.copy);
  }

  /**
   * Whether enough other members have kept up for T. So after a write that stalls all
   * replicas, the last one gets that long to catch up with the first.
   */
  #canSpare(copy: string): boolean {
    const { record: { inSync }, acknowledged } = this.#leadership;
    const { held } = this.#state;
    const steady = inSync.filter((other) =>
      other.copy === held.copy || other.copy !== copy &&
        this.#hasKeptUp(acknowledged.get(other.copy), this.#store.failoverMs)
    );
    return steady.length >= Math.max(COPIES_KEPT, this.#store.minInSync);
  }

  #hasKeptUp(one: AcknowledgedCopy | undefined, durationMs: number): boolean {
    return one !== undefined && this.#leadership.keepsUp(one) &&
      this.#state.nowMs >= one.steadySinceMs + durationMs;
  }
}
