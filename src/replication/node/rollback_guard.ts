/**
 * Decides whether a full sync needs a rollback copy. It compares this server's position
 * with the snapshot's, so it also protects against a wrong election.
 */

import { SnapshotAborted } from "../../persistence/mod.ts";
import { Storage } from "../../persistence/node/storage.ts";
import type { Server } from "../../server/server.ts";
import {
  LinkLost,
  type Position,
  type ReplicationStream,
} from "../protocol/mod.ts";

/** The data that full syncs are trying to replace. */
interface OldData extends Position {
  readonly keys: number;
  /** The core's count of changes, which also moves while no offset does. */
  readonly changes: number;
  /** Set once a copy has been attempted, so that a repeated sync does not wait again. */
  copy?: { readonly path: string | undefined };
}

/** Has the data set aside before a sync that may discard writes. */
export class RollbackGuard {
  readonly #server: Server;
  readonly #stream: ReplicationStream;
  #old: OldData | undefined = undefined;

  constructor(server: Server, stream: ReplicationStream) {
    this.#server = server;
    this.#stream = stream;
  }

  /** A function library counts as a key. */
  #countKeys(): number {
    const { keyspace } = this.#server;
    let keys = this.#server.get(Storage).scripting.libraries.count;
    for (let db = 0; db < keyspace.databases; db++) keys += keyspace.size(db);
    return keys;
  }

  #describe(): OldData {
    const { history: { id }, offset } = this.#stream;
    const changes = this.#server.core.x.dirtyCount();
    const old = this.#old;
    const isSame = old?.id === id && old.offset === offset &&
      old.changes === changes;
    const { isOnlyInFiles } = this.#server.get(Storage).rollback;
    if (old !== undefined && (isSame || isOnlyInFiles)) return old;
    return this.#old = { id, offset, changes, keys: this.#countKeys() };
  }

  /**
   * Resolves when a snapshot may replace the data. Rejects with {@linkcode LinkLost}.
   *
   * @param isBehind whether the shard, if there is one, takes the data for a prefix of the snapshot's
   */
  async protect(
    snapshot: Position,
    isBehind: boolean | undefined,
  ): Promise<void> {
    const { rollback } = this.#server.get(Storage);
    const old = this.#describe();
    if (!rollback.isEnabled || old.keys === 0 || old.copy) return;
    const aheadBytes = Math.max(0, old.offset - snapshot.offset);
    if (aheadBytes === 0 && (isBehind ?? old.id === snapshot.id)) return;
    this.#server.log.replication.warning(
      `This full sync may discard writes that the master lacks: the data is at ${old.id}:${old.offset}, and the snapshot at ${snapshot.id}:${snapshot.offset}`,
    );
    const lostShare = snapshot.offset === 0
      ? 1
      : aheadBytes / (old.offset || 1);
    try {
      old.copy = {
        path: await rollback.setAside(Math.ceil(old.keys * lostShare)),
      };
    } catch (error) {
      if (!(error instanceof SnapshotAborted)) throw error;
      throw new LinkLost("its rollback copy was interrupted");
    }
  }

  /** The snapshot is loaded, which shows how many keys have gone. */
  noteReplaced(snapshot: Position): void {
    const old = this.#old;
    this.#old = undefined;
    if (old?.copy?.path === undefined) return;
    // Writes that have only changed keys are lost too.
    const leastKeys = Number(old.offset > snapshot.offset);
    const lostKeys = Math.max(old.keys - this.#countKeys(), leastKeys);
    this.#server.get(Storage).rollback.rank(old.copy.path, lostKeys);
  }
}
