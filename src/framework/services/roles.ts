/**
 * Roles that a subsystem may fill. Each interface is all that the layers below the
 * subsystem know of it. Its own commands get its full state with `Services.get`.
 */

import type { Stream } from "../../base/interfaces.ts";
import type { RdbForm } from "../../base/rdb_form.ts";
import type { SlotRange } from "../../base/slot_ranges.ts";
import type { Client } from "../client.ts";
import type { CommandEntry } from "../entries.ts";
import type { ScriptNaming } from "../traits.ts";
import type { SubscriptionKind } from "../../pubsub/mod.ts";

/** Runs the commands that have the trait `script`. */
export interface ScriptRunner {
  /** The flags that the script of the command in the current frame declares. */
  flagsOf(entry: CommandEntry): number;
  /** Unix time as the running script sees it, which is the same all along. */
  readonly nowMicroseconds: number;
  /** The texts of all cached scripts and libraries. */
  readonly codeBytes: number;
  readonly times: {
    /** The last measured time of the script or function that is about to be called. */
    next(naming: ScriptNaming): number;
    /** The same for the script that has ended, unless it has done much. */
    readonly usual: number | undefined;
    note(microseconds: number): void;
    /** A command of the running script has taken so long. */
    noteCommand(microseconds: number): void;
  };
  /** Counts the commands of scripts that have not been counted. */
  settle(): void;
}

/** Sends effects to other servers, some of which may not know every command and type. */
export interface Replicator<Call> {
  /** Records the effects of the command that has just run, in words that all replicas know. */
  propagate(call: Call): void;
  /** Some replica is a Redis, which does not have all kinds of data and commands. */
  readonly hasRedisReplicas: boolean;
  /** Only servers that read this form of data know what is being propagated. */
  noteForeign(form: RdbForm): void;
  /** Disconnects the replicas that cannot hold the data that has just been written. */
  refuseUnfit(): void;
  /** A client's effects have just been added to the stream. */
  noteWritten(client: Client): void;
  /** Whether the client passes on another server's stream, as `aikv-follow` does. */
  isRelay(client: Client): boolean;
  /** The form, as the core numbers them, in which the client has asked for payloads. */
  dumpFormOf(client: Client): number;
  /** The bytes of the stream that wait for a client that is a replica. */
  unsentBytesOf(client: Client): number | undefined;
}

/** INFO keyspace for all shards. */
export interface WholeKeyspace {
  readonly lines: readonly string[];
  /** The line of the Cluster section that has this node's share. */
  readonly ownField: string;
}

/** The events and metrics of all shards, for the clients of a forwarding port. */
export interface EventsControl<Call> {
  /** Holds the client until the other nodes know what it tracks. */
  holdUntilConfirmed(client: Client): void;
  /**
   * Delays the reply that begins at `mark` until the other nodes know the client's
   * subscriptions. The client may go on changing them meanwhile.
   */
  delayUntilConfirmed(client: Client, mark: number): void;
  /** The subscribers of a name on other nodes, if the client is to count them. */
  remoteSubscribers(
    client: Client,
    kind: SubscriptionKind,
    name: string,
  ): number;
  /** The names that have such subscribers, possibly repeated. */
  remoteNames(client: Client, kind: SubscriptionKind): Iterable<string>;
  /** How many of them a message reaches, by its channel and by patterns. */
  remoteReceivers(client: Client, channel: () => string): number;
  /** Replies later, with all shards' metrics. False if the client gets this node's. */
  gatherKeyspace(
    call: Call,
    reply: (call: Call, whole: WholeKeyspace) => void,
  ): boolean;
}

/** The users and options that a command has changed on this node. */
export interface SettingsChange {
  readonly users?: readonly string[];
  /** The arguments of ACL SETUSER, if that made the change. */
  readonly rules?: readonly string[];
  /** ACL LOAD made the change. */
  readonly isFromFile?: boolean;
  readonly options?: readonly string[];
}

/** The settings that all nodes have in common. */
export interface SettingsControl<Call> {
  /** Has the other nodes take a change, if it concerns them, and then replies. */
  share(call: Call, change: SettingsChange, reply: (call: Call) => void): void;
  /** This node has just read or written their file. */
  noteFile(part: "users" | "options", source: "load" | "save"): void;
}

/** The code that all nodes have in common. The reply to a shared change waits for the other nodes. */
export interface CodeControl<Call> {
  /** The command has changed these libraries, and with `isFlush` has deleted all others. */
  shareLibraries(call: Call, names: readonly string[], isFlush?: boolean): void;
  /** The command has loaded a script. An empty name without a source stands for a flush. */
  shareScript(call: Call, name: string, source: string | null): void;
  /**
   * Whether a library's last change came from another node. A client that sends each master
   * the same command may then repeat that change here, once.
   */
  isRepeat(call: Call, name: string): boolean;
}

/** A cluster node, as a client sees it on a port that Sentinel names. */
export interface StandaloneLook {
  /** The master of this node's shard, as Sentinel names it. */
  readonly master: { readonly host: string; readonly port: number };
  /** The port that shows the cluster. */
  readonly directPort: number;
  /** Whether this node's snapshot and stream cover the whole cluster. */
  readonly hasAllKeys: boolean;
}

/** A client port of a node, with its cluster bus port if that is known. */
export interface NodePlace {
  readonly host: string;
  readonly port: number;
  readonly busPort?: number;
}

/** How replication and MIGRATE reach other nodes. */
export interface NodeAccess {
  /**
   * With `cluster-certificates`, connects as a client to the node's cluster bus port.
   * Undefined without the option, or if no node is at that place.
   */
  connect(place: NodePlace, timeoutMs: number): Promise<Stream> | undefined;
  /** The client port of the node with this cluster bus port, which may have changed. */
  portAt(place: NodePlace, prefersTls: boolean): number;
}

/** Shares the key space with other servers. */
export interface Sharding<Call> {
  readonly settings: SettingsControl<Call>;
  readonly code: CodeControl<Call>;
  /** The user and password for other nodes, if `masterauth` may be out of date. */
  readonly login:
    | { readonly user: string; readonly password: string }
    | undefined;
  readonly bus: NodeAccess;
  readonly events: EventsControl<Call>;
  /** Takes a replayed `REPLCONF capa`, which may carry digests of the master's data. */
  readonly replicaCheck: { takeRemark(call: Call): void };
  /** The slots of this node's shard. */
  readonly ownSlots: readonly SlotRange[];
  /** `formatProblem` says why this release cannot read the cluster's state, if it cannot. */
  readonly health: { readonly formatProblem: string | undefined };
  readonly routing: {
    /** The slot of the command that was admitted last; negative if there is not exactly one. */
    readonly slot: number;
    /** Whether a client may name keys of several slots at once. */
    crossesSlots(client: Client): boolean;
    /** Whether a client expects keyless commands to cover all shards. */
    seesOneServer(client: Client): boolean;
  };
  readonly forwarding: {
    /** Whether no other node has slots. */
    readonly isAlone: boolean;
    /** The script of the command in the current frame has been rolled back for this reason. */
    takeEscaped(client: Client, entry: CommandEntry, reason: string): void;
    /** Leaves a forwarded EVALSHA whose script is unknown here to the client's node; false if not. */
    returnsUnknownScript(client: Client): boolean;
  };
  /** EXEC: applies the queued changes of the topology, which cannot wait later, and calls `run`. */
  beginTransaction(call: Call, run: (call: Call) => void): void;
  /** Connections to and from other nodes, and the bytes that wait to be sent on them. */
  readonly linkCount: number;
  readonly linkBytes: number;
  hasNode(id: string): boolean;
  /** Undefined if the client sees that this is a cluster. */
  standaloneLookOf(client: Client): StandaloneLook | undefined;
  /** Breaks the connections to another node, or those from it, for a moment. */
  cutLinks(node: string, direction: "to" | "from"): void;
}
