/** What a master and its replicas exchange to compare their data (docs/internals/decisions/0095-comparing-replicas.md). */

/**
 * The name of the question on the cluster bus. A release that changes a digest must raise the
 * number: nodes refuse a question that they do not know, and ignore such a marker.
 */
export const QUESTION = "compare-1";
/** A marker is `REPLCONF capa` with this prefix before its JSON, which other readers of the stream ignore. */
export const MARKER_PREFIX = `${QUESTION}:`;

/** The numbers of keys in the slots from `slot` to `last`. */
export interface CountProbe {
  readonly slot: number;
  readonly last: number;
}

/** The type, the expiry time and one piece of a key's value. Names are byte strings. */
export interface KeyProbe {
  readonly slot: number;
  readonly db: number;
  readonly key: string;
  /** The position of the piece, as decimal numbers; absent for the first. */
  readonly at?: readonly string[];
  /** The elements of the piece, for a type that has no common order. */
  readonly names?: readonly string[];
}

/** A part of the data that any node can digest in well under a time slice. */
export type Probe = CountProbe | KeyProbe;

/** 52 bits of SHA-1, or null if the node lacks memory or cannot read its disk. */
export type Digest = number | null;

/** A probe with the master's digest. */
export type Sample = readonly [probe: Probe, digest: Digest];

/** The master's digests at the place of the marker in its stream. */
export interface Marker {
  readonly offset: number;
  readonly samples: readonly Sample[];
}

/** A replica answers when it has applied its master's stream up to the offset. */
export interface Request {
  readonly historyId: string;
  readonly offset: number;
  readonly probes: readonly Probe[];
  /** The slots whose differences are wanted. */
  readonly slots: readonly number[];
}

/** A replica whose options allow it to differ answers null instead. */
export interface Answer {
  readonly digests: readonly Digest[];
  /** For each slot, a text that is equal on replicas that last differed in the same way; null if it has not differed. */
  readonly differences: readonly (string | null)[];
  /** The time that the replica has worked since its last answer. */
  readonly workMs: number;
}
