/**
 * Links to masters under direction: in a cluster, the replica's shard decides whose
 * data it takes, and when. Such a link is made once. What it is not told to take it
 * refuses, and when it ends it leaves the rest to whoever directs it.
 */

import { LinkLost } from "./link_lost.ts";
import type { Position, SyncAnswer } from "./master_session.ts";

/** What a shard tells its replica to take from a master. */
export interface Direction {
  /** History that the master's stream has to be of. */
  readonly historyId: string;
  /**
   * Present if all data are to be taken anew. Otherwise the replica has the beginning
   * of the history, and takes the rest and nothing else.
   */
  readonly copy: DirectedCopy | undefined;
  /** All data are there, which are of this offset. */
  onLoaded(offset: number): void;
  /** The master has begun to send its stream. */
  onConnected?(): void;
  /**
   * The stream has arrived up to an offset. Returns whether the shard has acknowledged
   * that, so that it may be applied later (R38).
   */
  onReceived?(offset: number): boolean;
  /** The link has ended by itself. */
  onEnd(): void;
}

/** Data to be taken anew. */
export interface DirectedCopy {
  /** A snapshot from before that is of no use. */
  readonly leastOffset: number;
  /** The old data stay until the new ones take their place in one step. */
  readonly isInPlace: boolean;
  /** The shard says that the old data are a prefix of the new, so they need no rollback copy. */
  readonly isBehind?: boolean;
}

/** Refuses an answer that is not what the replica is to take. */
export function checkAnswer(
  direction: Direction,
  answer: SyncAnswer,
): void {
  const { historyId, copy } = direction;
  if (answer.kind === "full") return checkSnapshot(direction, answer.position);
  if (answer.kind === "later" || answer.kind === "refused") {
    throw new LinkLost("the master is not accepting replicas right now", true);
  }
  const isWanted = answer.kind === "channel"
    ? copy !== undefined
    : answer.kind === "continue" && copy === undefined &&
      answer.id === historyId;
  if (!isWanted) {
    throw new LinkLost("the master has a different replication history", true);
  }
}

/** Refuses a snapshot that is not what the replica is to take. */
export function checkSnapshot(
  { historyId, copy }: Direction,
  position: Position,
): void {
  if (copy === undefined || position.id !== historyId) {
    throw new LinkLost("the master has a different replication history", true);
  }
  if (position.offset < copy.leastOffset) {
    throw new LinkLost("the master's snapshot is too old", true);
  }
}
