/** Events that a member of a shard is told of, and actions that it answers with. */

import type { SavedCopy } from "./held_copy.ts";
import type { ShardMessage } from "./messages.ts";
import type {
  ListedCopy,
  RecordMemory,
  ShardRecord,
  ShardState,
} from "./record.ts";

/** Times are those of the node's monotonic clock, milliseconds. */
export interface ShardSettings {
  /** Name of this node. */
  readonly node: string;
  /** Id of the shard, where there are several. */
  readonly shard?: string;
  /** Names of the other nodes of the shard. */
  readonly others: readonly string[];
  /** This node is to leave the shard, as soon as nobody needs its copy. */
  readonly isLeaving: boolean;
  /** T: after so long without a leader another is elected. A leader puts it into the record. */
  readonly failoverMs: number;
  /** `min-in-sync`: so many copies have an acknowledged write. For `auto`, see R39. */
  readonly minInSync: number | "auto";
  /**
   * As `replica-priority`: of those that have the same the smallest leads. With 0 a
   * replica does not campaign by itself, as with `cluster-replica-no-failover`,
   * unless nobody else has its data.
   */
  readonly priority: number;
  /**
   * Its disk takes no writes. It hands over if it leads, and campaigns only
   * if nobody else has its data.
   */
  readonly hasDiskError?: boolean;
  /** Its data may lack writes that its offset counts, so it is not elected (R32). */
  readonly damage?: Damage;
  /** The process is shutting down, and must not become the only listed copy (R35). */
  readonly isStopping?: boolean;
  /** The node has a log or save points, so a restart is expected to find its data (R33b). */
  readonly isPersistent?: boolean;
  /** The copy may outlive its process: only what a restart finds is acknowledged. */
  readonly isDurable: boolean;
  /** So much may be written before every member has it. */
  readonly uncommittedBytesMax: number;
  /**
   * Where all listed copies are gone, a node that does not answer may have newer data
   * than the others: so long they wait for it before they go on without.
   */
  readonly absenceMsMax: number;
  /** The same, if the best that there is has no data at all. */
  readonly emptyAbsenceMsMax: number;
}

/** A repair has removed some of the data, or they differ from the leader's. */
export type Damage = "repaired" | "inconsistent";

export type ShardEvent =
  /** Due at `dueMs` at the latest. */
  | { readonly kind: "tick" }
  | {
    readonly kind: "message";
    readonly from: string;
    readonly message: ShardMessage;
  }
  /** The record as it was read, or is after a change, of whomever. */
  | { readonly kind: "record"; readonly record: ShardRecord }
  /** The store has no record. */
  | { readonly kind: "no-record" }
  /** The connection to the store was lost: it may have been restored meanwhile. */
  | { readonly kind: "store-interrupted" }
  /**
   * A command is under way that spans events, such as a suspended script, or it has
   * ended and `log` has told of its effects (R23).
   */
  | { readonly kind: "command"; readonly isRunning: boolean }
  /** The data are not what the log says: they end at this offset, and are like no others. */
  | { readonly kind: "diverged"; readonly offset: number }
  /** A full sync has ended before it touched the old data, which end at this offset. */
  | { readonly kind: "kept"; readonly offset: number }
  /** An operator wants this replica's data replaced by the present leader's. */
  | { readonly kind: "resync" }
  /** The record's revision was another, or nothing is known. Else `record` is told. */
  | { readonly kind: "swap"; readonly outcome: "refused" | "unknown" }
  /** The log has grown, by a client's command or the leader's stream, or is on disk. */
  | {
    readonly kind: "log";
    readonly offset: number;
    /** So much of it a restart would find. */
    readonly durableOffset: number;
    /** Where the stream begins that others can go on with. */
    readonly streamOffset: number;
  }
  /** The snapshot is there, and is of this offset. */
  | { readonly kind: "loaded"; readonly link: string; readonly offset: number }
  /** The leader's stream or snapshot has ended, or was refused. */
  | { readonly kind: "disconnected"; readonly link: string }
  /** The connection to a node's process has ended: a hint, which may be wrong. */
  | { readonly kind: "unreachable"; readonly node: string }
  /** An operator has closed the stream of a replica; the backlog has this size. */
  | { readonly kind: "stream-killed"; readonly backlogBytes: number }
  /**
   * A node is alive, but its executing thread is stalled. That is no promise: it only
   * defers suspicion, for `limitMs` at most.
   */
  | { readonly kind: "busy"; readonly node: string; readonly limitMs: number }
  /** A process is known to have ended: no hint, promises to it are void. */
  | { readonly kind: "ended"; readonly run: string }
  /** More time may have passed than the clock has counted. */
  | { readonly kind: "clock-stopped" }
  /** The leader of this epoch is to put a text into the record's journal (R29). */
  | { readonly kind: "journal"; readonly epoch: number; readonly text: string }
  | { readonly kind: "settings"; readonly settings: ShardSettings }
  /**
   * CLUSTER FAILOVER. A leader hands over to the target, or to anyone. A replica asks
   * for that; `force` is for replicas. `takeover` also lets a leader go on alone (R39c).
   */
  | {
    readonly kind: "failover";
    readonly mode: FailoverMode;
    readonly target?: string;
    readonly timeoutMs: number;
  };

/**
 * `hand-over`: only if the leader agrees. `force`: also without it, as soon as that
 * is safe. `takeover`: also if acknowledged writes are lost by it (R22).
 */
export type FailoverMode = "hand-over" | "force" | "takeover";

/** Commands that may be executed for clients. */
export type Executable = "nothing" | "reads" | "all";

/**
 * The right to serve clients. A command is executed only before `untilMs`, and the
 * clock is looked at again afterwards: if it was not later then, the answer leaves as
 * soon as the offset at which the command was executed is committed (R10, R11). Else
 * it waits for a later `untilMs`, too.
 */
export interface Service {
  readonly executes: Executable;
  readonly committedOffset: number;
  readonly untilMs: number;
}

/** To be carried out in this order, before the next event is told. */
export type ShardAction =
  | {
    readonly kind: "send";
    readonly to: string;
    readonly message: ShardMessage;
  }
  /** Reads the record. */
  | { readonly kind: "read" }
  /** Compare-and-swap: `next` takes the place of `base`, the record with this revision. */
  | {
    readonly kind: "swap";
    readonly revision: number;
    readonly base: ShardRecord;
    readonly next: ShardState;
  }
  /** The same for a store that has lost changes (R25). Only a success is told, by `record`. */
  | {
    readonly kind: "restore";
    /** Undefined: the store has no record. */
    readonly base: ShardRecord | undefined;
    readonly next: ShardState;
  }
  /** Has to be on disk before what comes behind it is done. */
  | { readonly kind: "remember"; readonly memory: RecordMemory }
  /** Has to be on disk before what comes behind it is done, if the copy is durable. */
  | { readonly kind: "save"; readonly saved: SavedCopy }
  /** Begins the history of the epoch where the log ends. */
  | {
    readonly kind: "lead";
    readonly epoch: number;
    /** Listed copies that were gone for good: acknowledged writes may be missing (R22). */
    readonly lost: readonly ListedCopy[];
  }
  /** Closes the connections whose answers wait (R12), and the streams to replicas. */
  | { readonly kind: "step-down" }
  /** The command that is under way is to be rolled back, so that a handover can follow (R23). */
  | { readonly kind: "end-command" }
  | ({ readonly kind: "serve" } & Service)
  /** Takes the leader's stream of that epoch from where the log ends, and nothing else. */
  | (
    & { readonly kind: "take-stream"; readonly committedOffset: number }
    & StreamSource
  )
  /** Takes a snapshot and the stream behind it. */
  | ({
    readonly kind: "take-copy";
    /** The old data stay until the new ones take their place in one step (R6). */
    readonly isInPlace: boolean;
    /** The leader has everything that the old data have. */
    readonly isBehind: boolean;
    /** A snapshot from before that is of no use. */
    readonly leastOffset: number;
  } & StreamSource)
  /** Closes the leader's stream; what of it has not been executed is thrown away (R4b). */
  | { readonly kind: "unfollow" }
  /** The node has left the shard: this member is of no use any more. */
  | { readonly kind: "left" }
  | { readonly kind: "note"; readonly note: ShardNote };

/** Leader whose replication a replica takes. */
export interface StreamSource {
  readonly leader: string;
  readonly link: string;
  readonly epoch: number;
}

/** Facts for people who read the log. */
export type ShardNote =
  /** No leader is heard, and the others are asked. */
  | { readonly kind: "leader-lost"; readonly silentMs: number }
  /** It is heard again, or another is. */
  | { readonly kind: "leader-heard" }
  /** It waits so much longer for a silent leader, as recent elections were needless. */
  | { readonly kind: "backs-off"; readonly delayMs: number }
  | { readonly kind: "campaigns"; readonly epoch: number }
  /** All listed copies are gone, and these nodes, which may have newer data, do not answer. */
  | { readonly kind: "awaits"; readonly nodes: readonly string[] }
  /** The leader asks to take a node out of the in-sync set. */
  | {
    readonly kind: "removes";
    readonly node: string;
    readonly reason: RemovalReason;
  }
  /** The in-sync set has changed. */
  | {
    readonly kind: "in-sync";
    readonly joined: readonly string[];
    readonly left: readonly string[];
    readonly count: number;
  }
  /** Nobody serves the shard, and that has lasted. */
  | { readonly kind: "outage"; readonly obstacle: Obstacle }
  /** A failover that somebody asked for comes to nothing. */
  | {
    readonly kind: "failover-given-up";
    readonly reason: GiveUpReason;
  };

export type RemovalReason =
  | "disconnected"
  | "silent"
  | "stuck"
  | "slow"
  | "left";

export type GiveUpReason =
  | "timeout"
  | "another-leads"
  | "copies-in-sync"
  | "newer-copy"
  | "damaged"
  | "unloaded"
  | "disk-error";

/** Reason why this node does not campaign, or does not serve although it leads. */
export type Obstacle =
  /** The store does not answer, or has no record. */
  | { readonly kind: "store" }
  /**
   * `unconfirmed`: these nodes may know a newer record (R26, R27). `not-in-sync`: only
   * these have listed copies. `incomplete`: these may have writes that all others lack
   * (R33). None of them answers. `conflict`: these answer, but neither their copies nor
   * the best one is known to contain the others (R32c).
   */
  | {
    readonly kind: "unconfirmed" | "not-in-sync" | "incomplete" | "conflict";
    readonly nodes: readonly string[];
    /** The node with the most data of those that answer; undefined: this one. */
    readonly best: string | undefined;
  }
  /** Fewer nodes than min-in-sync answer or, for a leader, are in sync. */
  | {
    readonly kind: "too-few";
    readonly count: number;
    readonly needed: number;
    /** No option asks for that many, so a takeover lowers it (R39c). */
    readonly isDefault: boolean;
  }
  /** It leaves the lead to others, for its priority or its disk. */
  | { readonly kind: "priority" | "disk-error" }
  /** A full sync has not ended, and its earlier data are ahead of all intact copies. */
  | { readonly kind: "unloaded" }
  /** It keeps writes that the leader lacks, and so does not follow (R34). */
  | { readonly kind: "protected" };
