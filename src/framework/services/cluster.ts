/** A node of a cluster: its view of that, and changes which clients ask for. */

import type { Approach } from "../../cluster/topology/endpoints.ts";
import type { ClusterRequest } from "../../cluster/topology/changes.ts";
import type { SlotRange } from "../../base/slot_ranges.ts";
import type { ReadyReply } from "../../cluster/topology/ready_replies.ts";
import type { ClusterView, ShardView } from "../../cluster/topology/view.ts";
import type { Client } from "../client.ts";

/** Keys by their slots. */
export interface SlotKeys {
  /** Keys of a slot in a database, without those past their time. */
  count(db: number, slot: number): number;
  /** Some of them, at most `limit`. Byte strings. */
  names(db: number, slot: number, limit: number): readonly string[];
  /** Keys of each slot in all databases. */
  countAll(): Uint32Array;
  /** Bytes that a slot's keys take in memory, about. */
  bytes(slot: number): number;
  /** Removes all keys of a slot from all databases; `isLazy` tells others to `UNLINK` them. */
  flush(slot: number, isLazy: boolean): void;
}

/** Work that a slot's keys have made since somebody began to count. */
export interface SlotFigures {
  readonly microseconds: number;
  readonly bytesIn: number;
  readonly bytesOut: number;
}

/** Address that CLUSTER MEET is given. */
export interface MeetingPlace {
  readonly host: string;
  readonly port: number;
  readonly busPort: number;
}

/**
 * How far slots are that move in one step. Those that go elsewhere are `copying`,
 * `following` what is written to them, `paused` for writes, and being given away
 * (`giving`); those that come here are being taken (`taking`).
 */
export type MoveState =
  | "waiting"
  | "copying"
  | "following"
  | "paused"
  | "giving"
  | "taking"
  | "moved"
  | "cancelled"
  | "failed";

/** Slots that move, or have moved. Times are milliseconds of Unix time; -1: not yet. */
export interface MoveTask {
  readonly id: string;
  readonly direction: "here" | "elsewhere";
  /** In order; they do not touch each other. */
  readonly ranges: readonly SlotRange[];
  /** Ids of the nodes that led the two shards when it began. */
  readonly source: string;
  readonly target: string;
  readonly state: MoveState;
  /** The latest problem; empty if there was none. */
  readonly problem: string;
  /** Attempts that came to nothing. */
  readonly retries: number;
  readonly createdMs: number;
  readonly startedMs: number;
  readonly endedMs: number;
  /** When it came into its state. */
  readonly changedMs: number;
  /** For how long writes to the slots waited in the end. */
  readonly pausedMs: number;
}

/** Slots that move from shard to shard in one step. */
export interface MoveControl<Call> {
  /** Those under way, and some that have ended; the latest first. */
  readonly tasks: readonly MoveTask[];
  /** Whether a slot is on its way, here or elsewhere. */
  isMoving(slot: number): boolean;
  /** Whether keys of a slot are on their way here, which nobody may see. */
  isArriving(slot: number): boolean;
  /** Imports slots of one other shard; replies with the migration's ID once that is recorded. */
  fetch(call: Call, ranges: readonly SlotRange[]): void;
  /** Gives slots away that are not on their way. */
  give(ranges: readonly SlotRange[], to: ShardView): void;
  /** Gives moves up, and replies when it is certain how many of them will not be done. */
  cancel(
    call: Call,
    tasks: readonly MoveTask[],
    reply: (call: Call, count: number) => void,
  ): void;
}

/** Whether the cluster's store answers this node, and takes changes. */
export type StoreState = "available" | "unreachable" | "unwritable";

/** Faults that a node's view does not show, since that comes from the store. */
export interface ClusterHealth {
  readonly storeState: StoreState;
  /** This master refuses commands, or this replica has lost its master and cannot replace it. */
  readonly isShardDown: boolean;
  /** The store, as last read, shows this node as running. Until it does, others take it for failed. */
  readonly isRegistered: boolean;
  /** Why this release cannot read the cluster's state, if a later one has written it. */
  readonly formatProblem: string | undefined;
}

/** INFO keyspace for all shards. */
export interface WholeKeyspace {
  readonly lines: readonly string[];
  /** The line of the Cluster section that has this node's share. */
  readonly ownField: string;
}

/** The events and figures of all shards, for the clients of a forwarding port. */
export interface EventsControl<Call> {
  /** Holds the reply until the other nodes know what the command has subscribed to. */
  holdUntilConfirmed(client: Client): void;
  /** The client has set `notify-keyspace-events`: the other nodes take the same value. */
  shareSetting(client: Client): void;
  /** The subscribers of a shard channel on other nodes, if the client is to count them. */
  remoteSubscribers(client: Client, name: string): number;
  remoteShardChannels(client: Client): Iterable<string>;
  /** Replies later, with all shards' figures. False if the client gets this node's. */
  gatherKeyspace(
    call: Call,
    reply: (call: Call, whole: WholeKeyspace) => void,
  ): boolean;
}

/** See the top of the file. */
export interface ClusterControl<Call> {
  readonly events: EventsControl<Call>;
  readonly view: ClusterView;
  readonly health: ClusterHealth;
  /** `text` has the state of each node in `cluster-peers`. */
  readonly neighbours: { readonly peerCheck: { readonly text: string } };
  readonly keys: SlotKeys;
  readonly forwarding: {
    /** Leaves a forwarded EVALSHA whose script is unknown here to the client's node; false if not. */
    returnsUnknownScript(client: Client): boolean;
  };
  readonly transactions: { infoLines(): string[] };
  readonly moves: MoveControl<Call>;
  readonly usage: {
    /** Whether anybody counts. */
    readonly isOn: boolean;
    of(slot: number): SlotFigures;
    /** Begins anew with slots that are not served, or with all. */
    forget(isServed: (slot: number) => boolean): void;
  };
  /** The lines of CLUSTER INFO. */
  infoLines(): string[];
  /** Links to and from other nodes, as CLUSTER LINKS lists them. */
  readonly linkCount: number;
  /** Bytes that wait to be sent to other nodes. */
  readonly linkBytes: number;
  /** Breaks the links to another node, or those from it, for a moment. */
  cutLinks(node: string, direction: "to" | "from"): void;
  /** CLIENT KILL closes the connection of a replica: no more than the backlog is kept for it. */
  noteKilledReplica(): void;
  /** How a client is told of addresses. */
  approachOf(client: Client): Approach;
  /** A whole reply for a client, in its protocol version. */
  reply(name: ReadyReply, client: Client): Uint8Array;
  /** A line of CLUSTER NODES for each replica of a shard. */
  replicaLines(shard: ShardView, client: Client): readonly string[];
  /** Changes the cluster, and replies when that is done. */
  change(call: Call, request: ClusterRequest): void;
  /**
   * Before EXEC runs commands that change the cluster, which cannot wait then: makes all
   * their changes in one transaction of the store, and calls `run`. There, `change`
   * replies at once.
   */
  prepare(
    call: Call,
    requests: readonly ClusterRequest[],
    run: (call: Call) => void,
  ): void;
  /** Joins the cluster of another node, and replies then. */
  meet(call: Call, place: MeetingPlace): void;
  /** Whether this node has taken the place of its master a moment ago. */
  readonly hasTakenOver: boolean;
  /** Whether it needs a forced failover to serve, although the cluster may name it as the master. */
  readonly awaitsTakeover: boolean;
  /** Begins to put this replica in the place of its master. */
  failOver(mode: "force" | "takeover" | undefined): void;
  /** Publishes whether this node is the preferred master of its shard. */
  prefer(isPreferred: boolean): void;
  /** Writes the file that tells which node this is; what is wrong, if it cannot. */
  saveConfig(): string | undefined;
}
