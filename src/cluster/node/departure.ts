/**
 * The end of a node in good order: before it ends, a replica in sync takes the lead, so
 * that clients are sent there and no request fails. The commands that the node has
 * forwarded get their replies first, so a client can safely repeat any that has none.
 */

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
  /** Other nodes of the shard that could lead, and would. */
  heirs(): readonly string[];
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

  constructor(parts: DepartureParts) {
    this.#parts = parts;
  }

  get #hasSuccessor(): boolean {
    const { heirs, shard } = this.#parts;
    return shard.leadingEpoch !== undefined && heirs().length > 0;
  }

  get isDone(): boolean {
    if (this.#hasSuccessor) return false;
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
    if (this.#hasSuccessor) {
      this.#handedOverMs = Infinity;
      shard.handOver();
    } else if (shard.leadingEpoch !== undefined || !catchUp.isDone) {
      // This pauses writes. On a replica, those that it has forwarded would wait for it.
      catchUp.begin();
    }
  }

  end(): void {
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
