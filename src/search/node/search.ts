/** Search in a running server (decision 0080). */

import * as errors from "../../framework/errors.ts";
import { coversPrefix, type PrefixUse, READ } from "../../acl/mod.ts";
import { fromBytes, toBytes, toText } from "../../base/byte_string.ts";
import type { ModuleData } from "../../base/rdb_names.ts";
import { commandsOf } from "../../base/resp/commands.ts";
import type { Call } from "../../framework/call.ts";
import type { CommandEntry } from "../../framework/entries.ts";
import type { TextArguments } from "../../framework/spec.ts";
import { NOTHING } from "../../framework/translation.ts";
import type { DecayingHeap } from "../../core/mod.ts";
import type { CatalogKeeper, SavedCatalog } from "../../persistence/mod.ts";
import { REDIS_REPLICA_WARNING } from "../../replication/protocol/mod.ts";
import { LabelIndexes } from "../../types/time_series/multi/node/label_indexes.ts";
import { Cursors } from "../aggregate/cursors.ts";
import { MemoryPool } from "../aggregate/memory.ts";
import {
  type Catalog,
  catalogCommands,
  EMPTY_CATALOG,
  isEmpty,
} from "../catalog/catalog.ts";
import { catalogOf, checkSize } from "../catalog/changes.ts";
import { CATALOG_BYTES_MAX } from "../catalog/limits.ts";
import { SEARCH_OPTIONS, type SearchOptions } from "../catalog/options.ts";
import { importModuleData } from "../catalog/redisearch_rdb.ts";
import type { MatchOptions, ReadableKeys } from "../engine/mod.ts";
import { noSuchIndex, SearchError } from "../model/errors.ts";
import type { Work } from "../../base/work.ts";
import { Activity } from "./activity.ts";
import { type CatalogChange, ClusterCatalog } from "./cluster_catalog.ts";
import { deleteKeys, deleteKeysInSlices, hasManyKeys } from "./delete_keys.ts";
import { loadEngineCode, loadIndexCode } from "./index_code.ts";
import { Indexes } from "./indexes.ts";
import { INDEXED_DB, type LiveIndex, noFieldCounts } from "./live_index.ts";
import { prefixFinder } from "./prefix_uses.ts";
import { TemporaryIndexes } from "./temporary_indexes.ts";
import { WorkDriver, type WorkOptions } from "./work_driver.ts";
import type { DatedCatalog } from "./catalog_history.ts";
import type { Server } from "../../server/server.ts";
import type { ClusterNode } from "../../cluster/node/cluster_node.ts";
import type { ShardQueries } from "../../cluster/node/shard_queries.ts";
import { FrameArguments } from "../../framework/frame_arguments.ts";
import { runInSlices } from "../../server/clients/sliced_command.ts";
import { UnfinishedCommand } from "../../server/clients/unfinished_command.ts";
import { withClientErrors } from "../../base/client_error.ts";

/** The options of the engine that follow from a query's client and server. */
export type Reader = Pick<MatchOptions, "accepts" | "readable" | "memory">;

/** The indexes and dictionaries of a server. All names and keys are byte strings. */
export class Search implements CatalogKeeper {
  readonly cursors: Cursors<Call> = new Cursors();
  activity: Activity = new Activity();
  /** The memory of running queries and of cursors. */
  readonly memory: MemoryPool;
  readonly indexes: Indexes;
  readonly #server: Server;
  readonly #temporary: TemporaryIndexes;
  /** Both are present in a node of a cluster. */
  #shared: ClusterCatalog | undefined = undefined;
  #shards: ShardQueries | undefined = undefined;

  constructor(server: Server) {
    this.#server = server;
    this.memory = new MemoryPool(
      (bytes) => server.heapRoom.take(bytes),
      server.keyspace.queries,
      () => server.transient.queryBytesMax,
    );
    const indexes = this.indexes = new Indexes(server);
    this.#temporary = new TemporaryIndexes(indexes);
    const labels = server.get(LabelIndexes);
    labels.loadCode = () => void loadEngineCode(server);
    labels.newIndex = (subscription) => indexes.newLabelIndex(subscription);
  }

  /** From now on the catalog is the cluster's. */
  joinCluster(node: ClusterNode): void {
    this.#shards = node.queries;
    node.catalog.document = this.#shared = new ClusterCatalog(
      node,
      this.indexes,
    );
    this.#temporary.joinCluster(node, this.#shared);
    this.#shared.adopt();
  }

  get options(): SearchOptions {
    return this.#server.config.valuesOf(SEARCH_OPTIONS);
  }

  get catalog(): Catalog {
    return this.indexes.catalog;
  }

  resetStatistics(): void {
    this.activity = new Activity();
    this.indexes.fieldCounts = noFieldCounts();
  }

  get heap(): DecayingHeap | undefined {
    return this.indexes.heap;
  }

  /** Whether a replica has to know the `FT.*` commands. */
  get isReplicated(): boolean {
    return this.#shared === undefined && !isEmpty(this.indexes.latest);
  }

  /** A time slice of the cron; true while there is more. */
  work(isTimeUp: () => boolean): boolean {
    this.cursors.expire(this.#server.clock.monotonicMs());
    // Data may have taken the memory that was free when the cursors were opened.
    while (this.memory.isExceeded && this.cursors.deleteLargest());
    this.#temporary.work();
    return this.indexes.work(isTimeUp);
  }

  // ----------------------------------------------------------------- queries

  /** Whether queries must go through `askShards`. */
  get spansShards(): boolean {
    return this.#shards?.areNeeded === true;
  }

  /** The index with this name or alias, with all writes so far. Throws `SearchError` outside database 0. */
  open(call: Call, name: string): LiveIndex | undefined {
    if (call.db !== INDEXED_DB) {
      throw new SearchError("Cannot use index on db != 0", null);
    }
    this.#server.observers.drain();
    const index = this.indexes.find(name);
    if (index !== undefined) index.useCount++;
    return index;
  }

  /** `open` for a use that renews a temporary index. Throws `SearchError` for an unknown name. */
  need(call: Call, name: string): LiveIndex {
    const index = this.open(call, name);
    if (index === undefined) throw noSuchIndex(name);
    index.usedMs = this.#server.turns.nowMs;
    return index;
  }

  /**
   * A cluster's catalogs after one time and up to another. The first call for a client
   * also returns the one in force at `afterMs`. Empty outside a cluster.
   */
  catalogsBetween(
    call: Call,
    afterMs: number,
    untilMs: number,
  ): DatedCatalog[] {
    const nowMs = call.services.clock.nowMs();
    return this.#shared?.history.between(
      call.client,
      afterMs,
      untilMs,
      nowMs,
    ) ?? [];
  }

  /** The key prefixes of the indexes that a call names. */
  prefixUses(entry: CommandEntry, args: TextArguments): readonly PrefixUse[] {
    if (entry.spec.group !== "search") return [];
    const allowsPartial = this.options.searchPartialAccess === "filter";
    return prefixFinder(entry, args, allowsPartial)(this.catalog);
  }

  /** The keys that the client may read; undefined if those are all that the index covers. */
  readableKeys(
    { client, entry, services }: Call,
    { schema }: LiveIndex,
  ): ReadableKeys | undefined {
    const has = services.access.usableKeys(client, entry, READ);
    if (has === undefined) return undefined;
    const { patterns } = has;
    const isCovered = (prefix: string): boolean =>
      patterns.some((pattern) => coversPrefix(pattern, prefix));
    if (schema.prefixes.every(isCovered)) return undefined;
    const prefixes = patterns.map((pattern) => /^[^*?[\\]*/.exec(pattern)![0]);
    return { id: JSON.stringify(patterns), prefixes, has };
  }

  /** The client sees the keys that it may read, in the slots that this node serves. */
  readerOf(call: Call, index: LiveIndex): Reader {
    return {
      accepts: this.#shards?.keyFilter(INDEXED_DB),
      readable: this.readableKeys(call, index),
      memory: this.memory,
    };
  }

  /**
   * Waits for the index's backfill, takes expired keys and fields out of it, runs `work`,
   * and replies. If the client can be blocked, other clients are served between slices.
   * The reply is an error if the index lacks keys or is dropped, or if `work` or `onDone`
   * throws `SearchError`, `FieldError`, `OutOfMemory` or `StoreUnreadable`. `work` must
   * not use the call.
   */
  run<Result>(
    call: Call,
    index: LiveIndex,
    work: Work<Result>,
    options: WorkOptions<Result>,
  ): void {
    const check = this.#shards?.checker(INDEXED_DB, options.scope);
    runInSlices(call, new WorkDriver(call, index, work, options, check));
  }

  /** `ShardQueries.gather`, with the replies as byte strings. */
  askShards(
    call: Call,
    name: string,
    args: readonly string[],
    onDone: (call: Call, replies: string[]) => void,
    timeoutMs = 0,
  ): void {
    this.#shards!.gather(
      call,
      name,
      args,
      (later, replies) => onDone(later, replies.map(fromBytes)),
      timeoutMs,
    );
  }

  // ----------------------------------------------------------------- changes

  /** Changes the catalog, and replies. Throws `SearchError` and `OutOfMemory`. */
  change(call: Call, change: CatalogChange): void {
    if (call.db !== INDEXED_DB && !call.isReplay) {
      const use = call.entry.spec.indexUse?.(new FrameArguments(call.core, 0));
      const verb = use === "create" ? "create" : "use";
      throw new SearchError(`Cannot ${verb} index on db != 0`, null);
    }
    if (this.#shared !== undefined && !call.isReplay) {
      return this.#shared.change(call, change);
    }
    // A cluster's catalog is that of its store, whatever a node's log says.
    if (this.#shared?.isKnown) return call.reply.ok();
    const name = change.deletesKeysOf;
    const index = name === undefined ? undefined : this.indexes.find(name);
    if (index === undefined || !hasManyKeys(call, index)) {
      return this.#changeNow(call, change);
    }
    const exists = (): boolean => this.indexes.find(name!) === index;
    const { db, services } = call;
    const finish = withClientErrors((last: Call) =>
      this.#changeNow(last, change)
    );
    UnfinishedCommand.replyAfter(call, async () => {
      await deleteKeysInSlices(services, db, index, exists);
      return (later) => {
        if (services.state.followsMaster) later.reply.error(errors.READ_ONLY);
        else if (!exists()) later.reply.ok();
        else finish(later);
      };
    });
  }

  /** Changes the catalog as a part of a write, which is propagated as it was sent. Throws `SearchError` and `OutOfMemory`. */
  amend(edit: (catalog: Catalog) => Catalog, refusal: string): void {
    if (this.#shared !== undefined) throw new SearchError(refusal, "ADD_ARGS");
    this.indexes.change(edit(this.catalog), false);
  }

  #changeNow(call: Call, change: CatalogChange): void {
    const before = this.catalog;
    const after = change.edit(before);
    if (!call.isReplay) checkSize(before, after, CATALOG_BYTES_MAX);
    // A Redis may lack the module, and would discard a transaction with an unknown command.
    call.translate(NOTHING);
    if (change.deletesKeysOf !== undefined) {
      deleteKeys(call, this.indexes.find(change.deletesKeysOf)!);
    }
    this.indexes.change(after, !change.skipsScan);
    if (call.isRewritten) call.rewrite(["FT.DROPINDEX", change.deletesKeysOf!]);
    call.addDirty(1);
    const { log, replication } = call.services;
    if (replication.hasRedisReplicas && isEmpty(before) && !isEmpty(after)) {
      log.replication.warning(REDIS_REPLICA_WARNING);
    }
    if (change.onDone === undefined) call.reply.ok();
    else change.onDone(call, before, after);
  }

  /** Database 0 has been flushed, which empties the catalog as in RediSearch. */
  flushed(call: Call): void {
    if (this.#shared === undefined) this.clear();
    else if (!call.isReplay && !this.spansShards && !call.client.isScript) {
      call.client.port.holdReplies(this.#shared.clear());
    }
  }

  // ------------------------------------------------------ saving and loading

  clear(): void {
    if (!this.#shared?.isKnown) this.indexes.adopt(EMPTY_CATALOG);
  }

  save(): Uint8Array {
    const bulk = (text: string): string => `$${text.length}\r\n${text}\r\n`;
    return toBytes(
      catalogCommands(this.indexes.latest)
        .map((words) => `*${words.length}\r\n${words.map(bulk).join("")}`)
        .join(""),
    );
  }

  omissionsOf(data: ModuleData): readonly string[] {
    return importModuleData(data).omissions;
  }

  loadCode({ commands, moduleData }: SavedCatalog): void {
    const all = [
      ...(commandsOf(commands) ?? []).map((words) => words.map(fromBytes)),
      ...moduleData.flatMap((data) => importModuleData(data).commands),
    ];
    for (const definition of catalogOf(all, () => {}).indexes.values()) {
      loadIndexCode(this.#server, definition);
    }
  }

  load({ commands, moduleData }: SavedCatalog): void {
    const warn = (text: string): void => this.#server.log.storage.warning(text);
    const imported = moduleData.flatMap((data) =>
      importModuleData(data).commands
    );
    if (this.#shared?.isKnown) {
      // This is no reason to refuse the file: the index may have been dropped since its import.
      for (const [command, name] of imported) {
        if (command !== "FT.CREATE" || this.catalog.indexes.has(name)) continue;
        warn(
          `The RDB file is loaded without the index ${
            toText(name)
          }, which the cluster does not have. Create it again, or import the file with aikv-backup restore --rdb`,
        );
      }
      return;
    }
    const own = commandsOf(commands)?.map((words) => words.map(fromBytes));
    if (own === undefined) {
      warn("The saved search index definitions are corrupt; create them again");
    }
    const all = [...own ?? [], ...imported];
    if (all.length > 0) this.indexes.adopt(this.indexes.parse(all));
  }
}
