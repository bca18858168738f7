/**
 * Positions in the stream of effects up to which somebody has it for certain: a
 * disk, a replica. Replies wait for them (src/server/clients/reply_gate.ts).
 */

/** One that confirms positions. */
export interface Confirmer {
  /** The position confirmed last; at first the end of the stream. */
  readonly offset: number;
  /**
   * Everything up to the position is safe. A position never goes back. Not to be
   * called within a client's turn: clients that are released go on at once.
   */
  confirm(offset: number): void;
  /** Nobody waits for this one any more. */
  leave(): void;
  /**
   * The same, but what it has not confirmed may be lost: connections with replies
   * that tell of it are closed.
   */
  abandon(): void;
}

/** Takes the positions of all who confirm any. */
export interface Confirmations {
  /**
   * From the present end of the stream on, replies wait for this one, too.
   * `hurry` is called when many wait.
   */
  join(hurry: () => void): Confirmer;
}

/** The same, where replies may also wait for a time. */
export interface TimedConfirmations extends Confirmations {
  /** The connections that wait. */
  readonly count: number;
  /**
   * Replies to what is executed from that time on wait, milliseconds on the monotonic
   * clock; Infinity: none do for that.
   */
  limit(untilMs: number): void;
  /** Closes the connections that wait for more than a position, or for a later time. */
  discard(safeOffset: number): void;
}
