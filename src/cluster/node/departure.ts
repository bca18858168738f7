/**
 * The end of a node in good order: before it ends, a replica in sync takes the lead, so
 * that clients are sent there and no request fails.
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
}

/** See the top of the file. */
export class Departure implements LateReplicas {
  readonly #parts: DepartureParts;

  constructor(parts: DepartureParts) {
    this.#parts = parts;
  }

  get #hasSuccessor(): boolean {
    const { heirs, shard } = this.#parts;
    return shard.leadingEpoch !== undefined && heirs().length > 0;
  }

  get isDone(): boolean {
    return !this.#hasSuccessor && this.#parts.catchUp.isDone;
  }

  begin(): void {
    const { catchUp, shard } = this.#parts;
    if (this.#hasSuccessor) shard.handOver();
    else catchUp.begin();
  }

  end(): void {
    this.#parts.catchUp.end();
  }

  report(): void {
    // The final save follows, for which the shard is not to wait.
    this.#parts.heartbeats.mute();
    this.#parts.catchUp.report();
  }
}
