/** Events that a leader's slot moves are told of, and actions that they answer with. */

import type { Attempt, MoveMessage } from "./messages.ts";

/** Times are those of the node's monotonic clock, milliseconds. */
export interface MoveSettings {
  /** Id of this shard. */
  readonly shard: string;
  /** Epoch in which this process leads it. */
  readonly epoch: number;
  /** Clients of the slots wait no longer than this, unless the store or the target is slow. */
  readonly pauseMsMax: number;
  /** Between attempts at anything. */
  readonly retryMs: number;
  /** Whether no transaction keeps slots here (T9). If one does, a tick follows its end. */
  isFree?(slots: readonly number[]): boolean;
}

/** The part of the cluster's document that says who owns the slots. */
export interface SlotTable {
  readonly revision: number;
  /** Ids of shards, by slot. */
  readonly owners: readonly (string | undefined)[];
}

/** Leader of another shard, as far as is known. */
export interface ShardLeader {
  readonly epoch: number;
  readonly node: string;
}

export type MoveEvent =
  /** Due at `dueMs` at the latest. */
  | { readonly kind: "tick" }
  | {
    readonly kind: "message";
    readonly from: string;
    readonly message: MoveMessage;
  }
  /** This leader's log has grown, or more of it is committed. */
  | {
    readonly kind: "log";
    readonly offset: number;
    readonly committedOffset: number;
  }
  /** `isRead`: it was read after the last `read` had been asked for. */
  | {
    readonly kind: "table";
    readonly table: SlotTable;
    readonly isRead: boolean;
  }
  /** Another shard's record has changed. */
  | {
    readonly kind: "leader";
    readonly shard: string;
    readonly leader: ShardLeader;
  }
  /**
   * The store did not do what it was asked for. Where nobody knows, nothing is told:
   * it is asked again.
   */
  | { readonly kind: "refused"; readonly move: string }
  /** An operator wants slots of this shard to be another's. The name is no other's. */
  | {
    readonly kind: "move";
    readonly move: string;
    readonly slots: readonly number[];
    readonly to: string;
  }
  | { readonly kind: "cancel"; readonly move: string }
  /**
   * As a target: everything of an attempt has been executed here that the source had
   * written when its log was so long.
   */
  | {
    readonly kind: "received";
    readonly attempt: Attempt;
    readonly position: number;
  }
  /** The connection by which an attempt's data come or go has ended. */
  | { readonly kind: "disconnected"; readonly attempt: Attempt };

/** To be carried out in this order, before the next event is told. */
export type MoveAction =
  | {
    readonly kind: "send";
    readonly to: string;
    readonly message: MoveMessage;
  }
  /** Reads the table. */
  | { readonly kind: "read" }
  /**
   * From now on this leader answers for the slots that the table gives to its shard.
   * It drops what it has of all others (S7).
   */
  | { readonly kind: "begin"; readonly table: SlotTable }
  /** Sends the slots' keys to another node, then what happens to them. */
  | {
    readonly kind: "copy";
    readonly attempt: Attempt;
    readonly slots: readonly number[];
    readonly to: string;
  }
  | { readonly kind: "stop-copy"; readonly attempt: Attempt }
  /**
   * Commands for these slots are executed: all; or only reads, and neither expiry nor
   * eviction touches their keys; or none. The others wait.
   */
  | {
    readonly kind: "open";
    readonly slots: readonly number[];
    readonly to: "all" | "reads" | "nothing";
  }
  /**
   * One transaction gives the slots to another shard, if the document has this
   * revision and both shards are in these epochs (S5).
   */
  | {
    readonly kind: "give";
    readonly move: string;
    readonly slots: readonly number[];
    readonly revision: number;
    readonly to: string;
    readonly epoch: number;
    readonly toEpoch: number;
  }
  /** Writes the document anew as it is, if it has this revision (S6). */
  | { readonly kind: "touch"; readonly move: string; readonly revision: number }
  /** The slots are another shard's now: whoever waits is sent there, and the keys go. */
  | { readonly kind: "gone"; readonly slots: readonly number[] }
  /**
   * Drops what there is of the slots, and takes what comes with this attempt. Until
   * they are owned, their keys neither expire nor are evicted (S2).
   */
  | {
    readonly kind: "take";
    readonly attempt: Attempt;
    readonly slots: readonly number[];
  }
  /** Takes nothing more of the slots, and drops what there is. */
  | { readonly kind: "drop"; readonly slots: readonly number[] }
  /** The slots are this shard's now (S8). */
  | { readonly kind: "own"; readonly slots: readonly number[] }
  | {
    readonly kind: "ended";
    readonly move: string;
    readonly outcome: "moved" | "cancelled" | "not-owned";
  };
