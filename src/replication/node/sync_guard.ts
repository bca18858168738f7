/**
 * Protects a replica's data from a full sync. It refuses a master that has lost them, and
 * has a rollback copy made where the sync may discard writes. That compares this server's
 * position with the snapshot's, so it also protects against a wrong election.
 */

import { randomId } from "../../base/random_id.ts";
import { scanHeader, SnapshotAborted } from "../../persistence/mod.ts";
import { Storage } from "../../persistence/node/storage.ts";
import type { Server } from "../../server/server.ts";
import {
  emptyStartId,
  emptyStartOf,
  lineageOf,
  LinkLost,
  type Position,
  relatedId,
  type ReplicationStream,
  type Transfer,
} from "../protocol/mod.ts";
import type { SyncRefusal } from "./figures.ts";

const ABANDONED_MAX = 8;

const REASONS: Readonly<Record<SyncRefusal, string>> = {
  master_started_empty: "has started without data",
  master_lacks_keys: "lacks most of this replica's keys",
};

/** The data that full syncs are trying to replace. */
interface OldData extends Position {
  readonly keys: number;
  /** The ID comes from a master or from the files. */
  readonly isKnown: boolean;
  readonly keysByDb: readonly number[];
  /** The core's count of changes, which also moves while no offset does. */
  readonly changes: number;
  /** Set once a copy has been attempted, so that a repeated sync does not wait again. */
  copy?: { readonly path: string | undefined };
}

function sum(counts: readonly number[]): number {
  return counts.reduce((total, count) => total + count, 0);
}

/** Decides whether a full sync may replace the data, and whether they are set aside first. */
export class SyncGuard {
  /** The lineages that this server has left by order, the latest first. */
  abandoned: readonly string[] = [];
  readonly #server: Server;
  readonly #storage: Storage;
  readonly #stream: ReplicationStream;
  #old: OldData | undefined = undefined;
  /** A command has named the master, and its stream has not begun since. */
  #isOrdered = false;
  #refused: { readonly id: string; readonly why: SyncRefusal } | undefined =
    undefined;
  /** The last ID that this process made up, for lack of one that names the data's history. */
  #unknownId: string | undefined = undefined;

  constructor(server: Server, stream: ReplicationStream) {
    this.#server = server;
    this.#storage = server.get(Storage);
    this.#stream = stream;
  }

  get refusal(): SyncRefusal | undefined {
    return this.#refused?.why;
  }

  /** Puts the first history of this process into the lineage of the loaded data. */
  start(): void {
    const { id } = this.#stream.history;
    const { loadedHistoryId } = this.#storage.appendOnly;
    if (loadedHistoryId !== undefined) {
      return this.#stream.begin(relatedId(id, loadedHistoryId));
    }
    if (this.#countKeys() === 0) this.beginEmpty(id);
    else this.#unknownId = id;
  }

  /** There are no data, so a new lineage begins. */
  beginEmpty(id = randomId(this.#server.random)): void {
    const start = this.#storage.isPersistent ? "persistent" : "volatile";
    this.#stream.begin(this.#unknownId = emptyStartId(id, start));
  }

  /** Ends a refusal. After an order, the next full sync is accepted whatever it brings. */
  reset(isOrdered: boolean): void {
    this.#isOrdered = isOrdered;
    this.#refused = undefined;
  }

  #keysByDb(): number[] {
    const { keyspace } = this.#server;
    return Array.from(
      { length: keyspace.databases },
      (_, db) => keyspace.size(db),
    );
  }

  /** A function library counts as a key. */
  #countKeys(): number {
    return sum(this.#keysByDb()) + this.#storage.scripting.libraries.count;
  }

  #describe(): OldData {
    const { history: { id }, offset } = this.#stream;
    const changes = this.#server.core.x.dirtyCount();
    const old = this.#old;
    const isSame = old?.id === id && old.offset === offset &&
      old.changes === changes;
    const { isOnlyInFiles } = this.#storage.rollback;
    if (old !== undefined && (isSame || isOnlyInFiles)) return old;
    return this.#old = {
      id,
      offset,
      changes,
      keys: this.#countKeys(),
      isKnown: id !== this.#unknownId,
      keysByDb: this.#keysByDb(),
    };
  }

  /**
   * Rejects with {@linkcode LinkLost} if the master seems to have lost the data, and nobody
   * has ordered the sync. In a cluster the shard decides instead.
   *
   * @param abandoned the lineages that the master has left by order
   */
  async admit(
    { id }: Position,
    transfer: Transfer,
    abandoned: readonly string[],
  ): Promise<void> {
    const old = this.#describe();
    const lineage = lineageOf(old.id);
    if (lineage === lineageOf(id)) return;
    if (this.#isOrdered || abandoned.includes(lineage)) {
      this.abandoned = [...new Set([lineage, ...abandoned, ...this.abandoned])]
        .filter((one) => one !== lineageOf(id)).slice(0, ABANDONED_MAX);
      return;
    }
    // A master that was refused stays so, however many new keys it gets.
    const why = id === this.#refused?.id
      ? this.#refused.why
      : await this.#lossIn(id, transfer, old);
    this.#refused = why && { id, why };
    if (why === undefined) return;
    const keep = this.#storage.rollback.isOnlyInFiles
      ? "restart this server without replicaof"
      : "run REPLICAOF NO ONE here";
    throw new LinkLost(
      `Refusing a full sync: the master ${
        REASONS[why]
      }, and its replication ID is unrelated to this replica's. To keep this replica's data, ${keep} and make the master its replica, or restart the master with its files. To discard it, run REPLICAOF with the master's address here.`,
      true,
    );
  }

  /** The sign, if there is one, that a master of another lineage has lost the data. */
  async #lossIn(
    id: string,
    transfer: Transfer,
    old: OldData,
  ): Promise<SyncRefusal | undefined> {
    const start = emptyStartOf(id);
    // Servers that both persist nothing are a cache, which must not need an operator.
    const isCache = !this.#storage.isPersistent && start !== "persistent";
    if (old.keys === 0 || isCache) return undefined;
    if (start !== undefined && old.isKnown) {
      return "master_started_empty";
    }
    // One of the IDs says nothing about the data: a healthy Redis changes its own too.
    const counts = await transfer.peek(scanHeader);
    if (counts === undefined) return undefined;
    const missing = sum(old.keysByDb.slice(0, counts.endDb)) - counts.keys;
    return missing > sum(old.keysByDb) / 2 ? "master_lacks_keys" : undefined;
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
    const { rollback } = this.#storage;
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
    this.#storage.rollback.rank(old.copy.path, lostKeys);
  }
}
