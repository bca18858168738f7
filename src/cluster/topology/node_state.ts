/** Facts about the node that changes the topology, which the document lacks. */

/** Facts about the node that is asked, besides the document. */
export interface NodeState {
  readonly node: string;
  /** Whether a node is the master of its shard. */
  isMaster(node: string): boolean;
  /** Keys that the node which is asked holds of a slot. */
  keysIn(slot: number): number;
  /** A database besides the first in which it holds keys of a slot. */
  otherDatabaseOf(slot: number): number | undefined;
  /** Whether a slot is on its way in one step, here or elsewhere. */
  isMoving(slot: number): boolean;
  /** Whether keys of another shard's slot are being removed that such a move has left. */
  hasLeftOvers(slot: number): boolean;
  /** Whether it holds any keys. */
  hasKeys(): boolean;
  /** The node was a member until a moment ago, as far as is known here. */
  hasLeft(node: string): boolean;
  /** An id for a new shard. */
  newId(): string;
}
