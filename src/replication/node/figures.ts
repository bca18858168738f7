/** The state of the replication stream and of the link to the master, for commands. */

import type {
  LinkHistory,
  MasterLinkState,
  PastHistory,
  ReplicationBacklog,
} from "../protocol/mod.ts";

/** The stream of effects that replicas read. Offsets are bytes since its beginning. */
export interface StreamFigures {
  /** 40 hexadecimal digits. */
  readonly id: string;
  /** The history that this one began with. */
  readonly previous: PastHistory | undefined;
  readonly offset: number;
  /** The part of it that is kept, if any. */
  readonly backlog: ReplicationBacklog | undefined;
}

/** Why a master counts as having lost the data of its replica. */
export type SyncRefusal =
  | "master_started_empty"
  | "master_lacks_keys"
  | "master_lost_writes";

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
  /** Why this replica refuses the master's data, if it does. */
  readonly refusal: SyncRefusal | undefined;
  /** A full sync under way; bytes are 0 where they are not known. */
  readonly sync: {
    readonly totalBytes: number;
    readonly readBytes: number;
    readonly silentMs: number;
  } | undefined;
}
