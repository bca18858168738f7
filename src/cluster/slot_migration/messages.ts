/**
 * Messages between the leaders of two shards about slots that move; all can be written
 * as JSON. The keys themselves are not among them.
 */

/** Number of an attempt to copy slots; of one shard's, the later ones are higher (S1). */
export interface Attempt {
  /** The source. */
  readonly shard: string;
  readonly epoch: number;
  readonly count: number;
}

/** The source wants to copy slots. */
export interface Offer {
  readonly kind: "offer";
  readonly attempt: Attempt;
  readonly slots: readonly number[];
}

/** The target takes them. */
export interface Accept {
  readonly kind: "accept";
  readonly attempt: Attempt;
  readonly epoch: number;
}

/** The target's in-sync set has all that the source had written up to a position (S2). */
export interface Have {
  readonly kind: "have";
  readonly attempt: Attempt;
  readonly epoch: number;
  readonly position: number;
}

/** The source has given an attempt up, and asked for nothing that could still be done. */
export interface Over {
  readonly kind: "over";
  readonly attempt: Attempt;
}

export type MoveMessage = Offer | Accept | Have | Over;

export function isSame(one: Attempt, other: Attempt): boolean {
  return one.shard === other.shard && one.epoch === other.epoch &&
    one.count === other.count;
}

/** Whether an attempt of a shard is later than another one of it. */
export function isLater(one: Attempt, other: Attempt): boolean {
  return one.epoch > other.epoch ||
    (one.epoch === other.epoch && one.count > other.count);
}
