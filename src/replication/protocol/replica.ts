/** A replica as its master knows it: who it is, how far it is. */

/**
 * State of a replica, by the names that INFO has for them. `bg_transfer`: it has a
 * snapshot coming by a second connection, and gathers the stream meanwhile.
 */
export type ReplicaState =
  | "wait_bgsave"
  | "send_bulk"
  | "bg_transfer"
  | "online";

/** The capability behind {@linkcode ReplicaTraits.isRelay}. */
export const RELAY_CAPABILITY = "relay";

/** The capability behind {@linkcode ReplicaTraits.isArchive}. */
export const ARCHIVE_CAPABILITY = "archive";

/** A tool asks for the own names of renamed commands. A relay gets them too. */
export const OWN_NAMES_CAPABILITY = "own-names";

/** Facts that a replica tells by REPLCONF before it asks for data. */
export class ReplicaTraits {
  /** 0: it has not said. */
  listeningPort = 0;
  /** Address to be shown instead of that of its connection. */
  announcedAddress = "";
  /** `eof`, `psync2`, `dual-channel`, `aikv`, `for-redis`. */
  readonly capabilities = new Set<string>();
  /** Version that it says it has: Valkey does, Redis does not. */
  version = "";
  /** It wants a snapshot and no stream (`redis-cli --rdb`). */
  isSnapshotOnly = false;
  /**
   * This is the second connection of a replica, for its snapshot; the stream goes
   * to the first one (`rdb-channel`, as Valkey has it).
   */
  isSnapshotChannel = false;
  /** Id of the client that is this replica's second connection; 0: there is none. */
  snapshotClientId = 0;
  /**
   * It is a tool that has sent SYNC to a cluster node, as `redis-cli --cluster backup`
   * does without saying that it takes a backup.
   */
  isClusterBackup = false;
  /** Parts of the data that the snapshot is to have (`rdb-filter-only`). */
  content: "all" | "functions" | "nothing" = "all";

  /** It is no replica, but passes on commands as a master has propagated them. */
  get isRelay(): boolean {
    return this.capabilities.has(RELAY_CAPABILITY);
  }

  /** It is `aikv-backup`, whose snapshot does not wait for other replicas to share it. */
  get isArchive(): boolean {
    return this.capabilities.has(ARCHIVE_CAPABILITY);
  }
}

/** A replica that has asked for data. */
export interface ReplicaFigures {
  /** Id of its client. */
  readonly clientId: number;
  readonly traits: ReplicaTraits;
  readonly state: ReplicaState;
  /** Address that others may reach it at, without the port. */
  readonly host: string;
  /** Offset that it has acknowledged. */
  readonly offset: number;
  /** The same, of what its disk has. */
  readonly syncedOffset: number;
  /** Unix time in milliseconds when it was last heard. */
  readonly heardMs: number;
  /** Bytes of the stream that wait for it. */
  readonly pendingBytes: number;
}
