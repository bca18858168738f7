/**
 * The end of a node in good order: before it ends, a replica in sync takes the lead, so
 * that clients are sent there and no request fails. The commands that the node has
 * forwarded get their replies first, so a client can safely repeat any that has none.
 *
 * If no replica is in sync but one is connected, it is waited for: outside the in-sync set
 * it could never take over.
 */

import type { ClusterView, NodeView } from "../topology/view.ts";

/** Replicas that are given time to get everything. */
export interface LateReplicas {
  readonly isDone: boolean;
  begin(): void;
  end(): void;
  report(): void;
}

/** Parts of a node that has to end. */
export interface DepartureParts {
  readonly shard: {
    /** Undefined unless this node leads. */
    readonly leadingEpoch: number | undefined;
    handOver(): void;
  };
  view(): ClusterView;
  /** How many replicas are connected and have their data. */
  onlineCount(): number;
  /** Replicas that get what they lack, for those who cannot lead. */
  readonly catchUp: LateReplicas;
  readonly heartbeats: { mute(): void };
  readonly forwarding: {
    readonly isBusy: boolean;
    drain(isDraining: boolean): void;
  };
  readonly clock: { monotonicMs(): number };
}

/**
 * After a handover, other nodes still forward commands here until they learn of it. Those
 * are redirected for so long, since an unanswered write would close its client's connection.
 */
const REDIRECT_MS = 300;
/** The wait for forwarded commands is limited, because their node may be shutting down too. */
const DRAIN_MS_MAX = 3000;

/** See the top of the file. */
export class Departure implements LateReplicas {
  readonly #parts: DepartureParts;
  /** When the handover was first seen complete; Infinity while it is under way. */
  #handedOverMs = -Infinity;
  #drainsUntilMs = Infinity;
  #hasBegun = false;
  /** The replicas that are in sync now have been offered the lead. */
  #hasOffered = false;

  constructor(parts: DepartureParts) {
    this.#parts = parts;
  }

  /** The replicas that would lead in the place of this node; none if it does not lead. */
  get #willing(): readonly NodeView[] {
    const { shard, view } = this.#parts;
    if (shard.leadingEpoch === undefined) return [];
    const { me, myShard: { master, replicas } } = view();
    return [master, ...replicas]
      .filter(({ id, facts }) => id !== me && !facts.staysReplica);
  }

  get #hasSuccessor(): boolean {
    const { inSync } = this.#parts.view().myShard;
    return this.#willing.some(({ id }) => inSync.includes(id));
  }

  /** Whether a replica is connected that has yet to join the in-sync set. */
  get #expectsSuccessor(): boolean {
    const { onlineCount, view } = this.#parts;
    return onlineCount() >= view().myShard.inSync.length &&
      this.#willing.some(({ health }) => health === "online");
  }

  get isDone(): boolean {
    if (this.#hasSuccessor || this.#expectsSuccessor) return false;
    const { catchUp, clock, forwarding } = this.#parts;
    const nowMs = clock.monotonicMs();
    this.#handedOverMs = Math.min(this.#handedOverMs, nowMs);
    return nowMs - this.#handedOverMs >= REDIRECT_MS && catchUp.isDone &&
      (!forwarding.isBusy || nowMs >= this.#drainsUntilMs);
  }

  begin(): void {
    const { catchUp, clock, forwarding, shard } = this.#parts;
    this.#drainsUntilMs = clock.monotonicMs() + DRAIN_MS_MAX;
    forwarding.drain(true);
    this.#hasBegun = true;
    this.#hasOffered = false;
    if (this.#hasSuccessor) this.follow();
    else if (shard.leadingEpoch !== undefined || !catchUp.isDone) {
      // This pauses writes. On a replica, those that it has forwarded would wait for it.
      catchUp.begin();
    }
  }

  /** To be called with each view: a replica that has joined is offered the lead. */
  follow(): void {
    if (!this.#hasBegun) return;
    const hasSuccessor = this.#hasSuccessor;
    if (hasSuccessor && !this.#hasOffered) {
      this.#handedOverMs = Infinity;
      this.#parts.shard.handOver();
    }
    this.#hasOffered = hasSuccessor;
  }

  end(): void {
    this.#hasBegun = false;
    this.#drainsUntilMs = Infinity;
    this.#parts.forwarding.drain(false);
    this.#parts.catchUp.end();
  }

  report(): void {
    // The final save follows, for which the shard is not to wait.
    this.#parts.heartbeats.mute();
    this.#parts.catchUp.report();
  }
}
