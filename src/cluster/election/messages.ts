/**
 * Messages between the members of a shard; all can be written as JSON. Effects are
 * not among them: they go by the replication. Messages may be late, lost, or
 * overtake each other.
 *
 * A replica gives each attempt to follow a leader a name, the `link`. Leaders send
 * it back, so that nothing of an earlier attempt is taken for the present one's.
 */

import { jsonObject } from "../json_object.ts";
import type { EpochStart, Position } from "./epochs.ts";
import type { RecordVersion } from "./record.ts";

/** A replica asks for a leader's stream. It acknowledges nothing by that (R7a). */
export interface Follow {
  readonly kind: "follow";
  readonly link: string;
  /** The later of two attempts of one process has the higher number. */
  readonly attempt: number;
  readonly run: string;
  readonly acceptedEpoch: number;
  readonly copy: string;
  readonly position: Position;
}

/** Sent all the time. Whoever answers it promises not to campaign for a time. */
export interface Heartbeat {
  readonly kind: "heartbeat";
  readonly link: string;
  readonly epoch: number;
  /** By the leader's clock. */
  readonly sentMs: number;
  readonly committedOffset: number;
}

/** How a replica's log relates to the leader's. */
export interface Verdict {
  /** It has writes that the leader lacks, and that may have been acknowledged (R34). */
  readonly isProtected?: true;
}

/** The replica may follow. It is a heartbeat, too. */
export interface Accept extends Omit<Heartbeat, "kind">, Verdict {
  /**
   * `continue`: the stream goes on from the replica's offset. `replace`: it does not,
   * but a snapshot may take the place of the data in one step, which lose nothing by
   * that. `full`: the copy is of no use any more.
   */
  readonly kind: "continue" | "replace" | "full";
  /** Of the leader's log: so the replica knows them for all that is to come. */
  readonly epochs: readonly EpochStart[];
}

/**
 * `ahead`: the replica's copy is listed, and has effects that the leader lacks (R20).
 * `dismissed`: the node is no longer in the shard, and its copy is not needed.
 */
export interface Decline extends Verdict {
  readonly kind: "ahead" | "dismissed";
  readonly link: string;
  readonly epoch: number;
}

/** Speaks for one copy, and promises not to campaign for a time (R7a, R11). */
export interface Acknowledgement {
  readonly kind: "ack";
  readonly link: string;
  readonly epoch: number;
  readonly copy: string;
  readonly run: string;
  readonly offset: number;
  /** Of the heartbeat that it answers. */
  readonly sentMs: number;
  /** Present until the replica has its stream, and its disk has the data (R30a). */
  readonly isDetached?: true;
  /**
   * Present if the replica's machine is overloaded. Both sides wait so much longer for
   * each other, so a member is still removed before it campaigns (R14b).
   */
  readonly overloadMs?: number;
}

/** A node that hears no leader, or doubts the record, asks the others. */
export interface Where {
  readonly kind: "where";
  /** Name of the question, no other's. */
  readonly question: string;
}

/** The answer. Safety rests on it in a recovery (R22) and for a record in doubt (R26). */
export interface Here {
  readonly kind: "here";
  /** The question that it answers; empty: a new leader says that it leads. */
  readonly question: string;
  readonly copy: string;
  readonly position: Position;
  /** Epochs whose logs begin with all of its own. */
  readonly laterEpochs?: readonly number[];
  /** Its data may lack writes that its position counts (R32). */
  readonly isDamaged?: true;
  readonly priority: number;
  /** The leader that it hears, or is. */
  readonly leader?: HeardLeader;
  /** The newest record that it knows. */
  readonly record?: KnownRecord;
}

export interface KnownRecord extends RecordVersion {
  /** A listed node may be in another shard by now. */
  readonly shard?: string;
  readonly hasAsked: boolean;
  readonly askedFor?: readonly string[];
}

export interface LeaderName {
  readonly node: string;
  readonly epoch: number;
}

export interface HeardLeader extends LeaderName {
  /** So long ago, milliseconds. */
  readonly silentMs: number;
}

/** A leader would like the replica to lead. */
export interface Offer {
  readonly kind: "offer";
  /** That of the leader: it has nothing to offer once another leads. */
  readonly epoch: number;
  readonly timeoutMs: number;
  /** It will not be a member any more: also who would rather not lead has to. */
  readonly isLeaving: boolean;
}

/** A replica that reaches the store asks its leader to hand over to it (R21). */
export interface HandOver {
  readonly kind: "hand-over";
  readonly timeoutMs: number;
  /** It will not wait for a command that is under way. */
  readonly isForced?: true;
}

export type ShardMessage =
  | Follow
  | Heartbeat
  | Accept
  | Decline
  | Acknowledgement
  | Where
  | Here
  | Offer
  | HandOver;

/** The same message with another offset and time. A spread would take several times as long. */
export function withProgress<Message extends Heartbeat | Acknowledgement>(
  message: Message,
  offset: number,
  sentMs: number,
): Message {
  const { kind, link, epoch } = message;
  if (kind === "heartbeat") {
    return { kind, link, epoch, sentMs, committedOffset: offset } as Message;
  }
  const { copy, run, overloadMs, isDetached } = message as Acknowledgement;
  const ack = { kind, link, epoch, copy, run, offset, sentMs, overloadMs };
  return (isDetached ? { ...ack, isDetached } : ack) as Message;
}

/** Reads what another node has sent as JSON; undefined if it is no message. */
export function parseMessage(text: string): ShardMessage | undefined {
  const message = jsonObject<ShardMessage>(text);
  return typeof message.kind === "string" ? message as ShardMessage : undefined;
}
