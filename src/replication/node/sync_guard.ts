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
  type MasterLink,
  originWords,
  type Position,
  relatedId,
  type ReplicationStream,
  type Restart,
  type Transfer,
} from "../protocol/mod.ts";
import type { SyncRefusal } from "./figures.ts";
import { liveKeys } from "./live_keys.ts";

const ABANDONED_MAX = 8;

const REASONS: Readonly<Record<SyncRefusal, string>> = {
  master_started_empty:
    "has started without data, and its replication ID is unrelated to this replica's",
  master_lacks_keys:
    "lacks most of this replica's keys, and its replication ID does not show whether they were lost or deleted",
  master_lost_writes:
    "has restarted from older files, and lacks most of this replica's keys",
};

/** The data that full syncs are trying to replace. */
interface OldData extends Position {
  readonly keys: number;
  /** The ID comes from a master or from the files. */
  readonly isKnown: boolean;
  /** The keys without a TTL. */
  readonly lastingKeys: number;
  /** The core's count of changes, which also moves while no offset does. */
  readonly changes: number;
  /** Set once a copy has been attempted, so that a repeated sync does not wait again. */
  copy?: { readonly path: string | undefined };
}

/** Decides whether a full sync may replace the data, and whether they are set aside first. */
export class SyncGuard {
  /** The lineages that this server has left by order, the latest first. */
  #abandoned: readonly string[] = [];
  #restart: Restart | undefined = undefined;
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

  /** What this server tells its AiKv replicas of its data's past. */
  get originWords(): readonly string[] {
    const { previous } = this.#stream.history;
    const restart = previous?.id === this.#restart?.id
      ? this.#restart
      : undefined;
    return originWords({ abandoned: this.#abandoned, restart });
  }

  /** This master has loaded files that stood at a position. */
  noteRestart({ id, offset }: Position): void {
    this.#restart = { id, offset, keys: this.#countKeys() };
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

  #sumOverDbs(count: (db: number) => number): number {
    const { databases } = this.#server.keyspace;
    let total = 0;
    for (let db = 0; db < databases; db++) total += count(db);
    return total;
  }

  /** A function library counts as a key. */
  #countKeys(): number {
    const { keyspace } = this.#server;
    return this.#sumOverDbs((db) => keyspace.size(db)) +
      this.#storage.scripting.libraries.count;
  }

  #describe(): OldData {
    const { history: { id }, offset } = this.#stream;
    const { core, keyspace } = this.#server;
    const changes = core.x.dirtyCount();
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
      lastingKeys: this.#sumOverDbs((db) =>
        keyspace.size(db) - keyspace.volatileSize(db)
      ),
    };
  }

  /**
   * Rejects with {@linkcode LinkLost} if the master seems to have lost the data, and nobody
   * has ordered the sync. In a cluster the shard decides instead.
   */
  async admit(
    { id }: Position,
    transfer: Transfer,
    link: MasterLink,
  ): Promise<void> {
    const { abandoned } = link.origin;
    const old = this.#describe();
    const lineage = lineageOf(old.id);
    if (this.#isOrdered || abandoned.includes(lineage)) {
      if (lineage === lineageOf(id)) return;
      this.#abandoned = [
        ...new Set([lineage, ...abandoned, ...this.#abandoned]),
      ]
        .filter((one) => one !== lineageOf(id)).slice(0, ABANDONED_MAX);
      return;
    }
    // A master that was refused stays so, however many new keys it gets.
    const why = id === this.#refused?.id
      ? this.#refused.why
      : await this.#lossIn(id, transfer, link, old);
    if (link.transfer !== transfer) throw new LinkLost("attempt cancelled");
    this.#refused = why && { id, why };
    if (why === undefined) return;
    const keep = this.#storage.rollback.isOnlyInFiles
      ? "restart this server without replicaof"
      : "run REPLICAOF NO ONE here";
    throw new LinkLost(
      `Refusing a full sync: the master ${
        REASONS[why]
      }. To keep this replica's data, ${keep} and make the master its replica, or restart the master with its files. To discard it, as after a deliberate FLUSHALL, run REPLICAOF with the master's address here.`,
      true,
    );
  }

  /** The sign, if there is one, that a master has lost the data. */
  async #lossIn(
    id: string,
    transfer: Transfer,
    link: MasterLink,
    old: OldData,
  ): Promise<SyncRefusal | undefined> {
    const start = emptyStartOf(id);
    // Servers that both persist nothing are a cache, which must not need an operator.
    const isCache = !this.#storage.isPersistent && start !== "persistent";
    if (old.keys === 0 || isCache) return undefined;
    if (lineageOf(id) === lineageOf(old.id)) {
      const isLost = this.#isFromOlderFiles(id, link.origin.restart, old) &&
        await this.#lacksKeys(transfer, link, old);
      return isLost ? "master_lost_writes" : undefined;
    }
    if (start !== undefined && old.isKnown) {
      return "master_started_empty";
    }
    // One of the IDs says nothing about the data: a healthy Redis changes its own too.
    const isLost = await this.#lacksKeys(transfer, link, old);
    return isLost ? "master_lacks_keys" : undefined;
  }

  #liveKeys(old: OldData): number {
    return this.#storage.rollback.isOnlyInFiles
      ? old.lastingKeys
      : this.#sumOverDbs((db) => liveKeys(this.#server, db));
  }

  /**
   * Whether the master has restarted from an earlier state of this replica's data, with fewer
   * than half of the keys. No command has deleted those, or this replica would lack them too.
   */
  #isFromOlderFiles(
    id: string,
    restart: Restart | undefined,
    old: OldData,
  ): boolean {
    const { history } = this.#stream;
    if (history.endOf(id) !== undefined) return false;
    // A further restart may have hidden the first.
    if (this.refusal === "master_lost_writes") return true;
    return restart !== undefined && restart.offset < old.offset &&
      history.includes(restart.id, restart.offset) &&
      restart.keys < this.#liveKeys(old) / 2;
  }

  /** Whether the master has fewer than half of this replica's live keys. */
  async #lacksKeys(
    transfer: Transfer,
    link: MasterLink,
    old: OldData,
  ): Promise<boolean> {
    const { keys = 0, endDb = 0 } = await transfer.peek(scanHeader) ?? {};
    const half = this.#liveKeys(old) / 2;
    if (keys >= half) return false;
    // The header of a Redis counts only its first database.
    const rest = endDb === Infinity ? 0 : await link.countKeys(endDb);
    if (rest !== undefined) return keys + rest < half;
    this.#server.log.replication.warning(
      `Cannot tell whether the master still has the keys of database ${endDb} and above, so they count as missing. Allow this replica's user to run INFO on the master.`,
    );
    return true;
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
