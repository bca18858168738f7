/** Masters and replicas as commands see them. */

import type {
  FailoverRequest,
  FailoverState,
  LinkHistory,
  MasterLinkState,
  PastHistory,
  ReplicaFigures,
  ReplicaTraits,
} from "../../replication/protocol/mod.ts";
import type { RdbForm } from "../../persistence/mod.ts";
import type { Client } from "../client.ts";
import type { ArchiveControl } from "./archive.ts";

/** The stream of effects that replicas read. Offsets are bytes since its beginning. */
export interface StreamFigures {
  /** 40 hexadecimal digits. */
  readonly id: string;
  /** The history that this one began with. */
  readonly previous: PastHistory | undefined;
  readonly offset: number;
  /** The part of it that is kept, if any. */
  readonly backlog: {
    readonly sizeBytes: number;
    /** Offset before its first byte. */
    readonly start: number;
    readonly length: number;
    /** Memory that it takes. */
    readonly heldBytes: number;
  } | undefined;
}

/** A replica's master, and how the link to it does. Times are in milliseconds. */
export interface MasterFigures {
  readonly host: string;
  readonly port: number;
  readonly state: MasterLinkState;
  /** Offset of what has been executed of its stream, and of what has arrived. */
  readonly offset: number;
  readonly readOffset: number;
  /** Since something was heard; undefined while there is no link. */
  readonly silentMs: number | undefined;
  /** Since the link broke, or else since the server became a replica; undefined while it stands. */
  readonly downMs: number | undefined;
  /** Memory of the stream that waits for a snapshot to be taken. */
  readonly held: { readonly bytes: number; readonly peakBytes: number };
  readonly history: LinkHistory;
  /** A full sync under way; bytes are 0 where they are not known. */
  readonly sync: {
    readonly totalBytes: number;
    readonly readBytes: number;
    readonly silentMs: number;
  } | undefined;
}

/** SYNC or PSYNC, as a replica sends it. */
export type SyncRequest =
  | { readonly kind: "sync" }
  | {
    readonly kind: "psync";
    /** The history that the replica has, or `?`. */
    readonly id: string;
    /** Offset of the first byte that it wants, counted from 1 as Redis does. */
    readonly offset: number;
  };

/** See the top of the file. */
export interface ReplicationControl<Call> {
  readonly stream: StreamFigures;
  readonly archiving: ArchiveControl;
  /** In the order in which they came. */
  readonly replicas: readonly ReplicaFigures[];
  /** Whether the client of an id is sent data, be it by a second connection. */
  isReplica(clientId: number): boolean;
  /** Undefined for a master. */
  readonly master: MasterFigures | undefined;
  /** FAILOVER: how far it is. */
  readonly failover: FailoverState;
  /** Hands the part of the master over to a replica; what is in the way, if anything is. */
  beginFailover(request: FailoverRequest): string | undefined;
  /** Goes on as the master; false if it was not to change. */
  abortFailover(): boolean;

  // ------------------------------------------------------------ as a master

  /** Facts that the client has told by REPLCONF; kept for its connection. */
  traitsOf(client: Client): ReplicaTraits;
  /** The form, as the core numbers them, in which the client has asked for payloads. */
  dumpFormOf(client: Client): number;
  /** The client becomes a replica: it is sent data. */
  synchronize(call: Call, request: SyncRequest): void;
  /** A replica has executed, and its disk has, everything up to these offsets. */
  acknowledge(client: Client, offset: number, syncedOffset?: number): void;
  /**
   * The client's command, which waits, ends as after its timeout when replicas
   * have got as far as `isDone` says. They are asked at once how far they are.
   */
  awaitCopies(client: Client, isDone: () => boolean): void;
  /** Replicas that `min-replicas-to-write` counts. */
  readonly goodReplicas: number;
  /** Some replica is a Redis, which does not have all kinds of data and commands. */
  readonly hasRedisReplicas: boolean;
  /** Only those who read this form of data know what is propagated now. */
  noteForeign(form: RdbForm): void;
  /** Data have been written that some replicas may not be able to hold: these are closed. */
  refuseUnfit(): void;
  /** DEBUG REPLICATE: sends the arguments from an index on to replicas. */
  replicateArguments(call: Call, first: number): void;
  /** DEBUG CHANGE-REPL-ID: nobody can go on from the history that there was. */
  changeId(): void;

  // ----------------------------------------------------------- as a replica

  /** Follows a master; the data that are there go when it sends others. */
  follow(host: string, port: number): void;
  /** Becomes a master with the data that are there. */
  promote(): void;
  /** Keys that clients gave an expiry here, which the master knows nothing of. */
  readonly ownExpiries: number;
  /** REPLCONF GETACK in the stream of the master. */
  answerMaster(): void;
}
