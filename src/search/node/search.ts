/** Search in a running server (decision 0080). */

import { type PrefixUse, READ } from "../../acl/mod.ts";
import { fromBytes, toBytes, toText } from "../../base/byte_string.ts";
import { commandsOf } from "../../base/resp/commands.ts";
import type {
  ShardsNode,
  ShardsParts,
} from "../../cluster/node/shard_queries.ts";
import type { ClusterView } from "../../cluster/topology/view.ts";
import type { Call } from "../../framework/call.ts";
import type { CommandEntry } from "../../framework/entries.ts";
import type {
  CatalogChange,
  DatedCatalog,
  SearchControl,
  SearchIndex,
  WorkOptions,
} from "../../framework/services/search.ts";
import type { TextArguments } from "../../framework/spec.ts";
import { NOTHING } from "../../framework/translation.ts";
import type { Config } from "../../config/mod.ts";
import type { DecayingHeap } from "../../core/mod.ts";
import type { Logs } from "../../monitoring/log/log.ts";
import type { CatalogKeeper, SavedCatalog } from "../../persistence/mod.ts";
import { REDIS_REPLICA_WARNING } from "../../replication/protocol/mod.ts";
import { Cursors } from "../aggregate/cursors.ts";
import { MemoryPool } from "../aggregate/memory.ts";
import {
  type Catalog,
  catalogCommands,
  type Command,
  EMPTY_CATALOG,
  isEmpty,
} from "../catalog/catalog.ts";
import { catalogOf, checkSize } from "../catalog/changes.ts";
import { CATALOG_BYTES_MAX } from "../catalog/limits.ts";
import { SEARCH_OPTIONS, type SearchOptions } from "../catalog/options.ts";
import { importedCommands } from "../catalog/redisearch_rdb.ts";
import { SearchError } from "../model/errors.ts";
import type { Work } from "../model/work.ts";
import { ClusterCatalog, type ClusterNodeParts } from "./cluster_catalog.ts";
import { deleteKeys } from "./delete_keys.ts";
import { Indexes, type IndexesParts } from "./indexes.ts";
import { INDEXED_DB } from "./live_index.ts";
import { prefixFinder } from "./prefix_uses.ts";
import { Shards } from "./shards.ts";
import { type DriverParts, WorkDriver } from "./work_driver.ts";

/** Parts of the server that search uses. */
export type SearchParts = DriverParts & IndexesParts & ShardsParts & {
  readonly config: Config;
  readonly log: Logs;
  readonly heapRoom: { take(bytes: number): boolean };
};

/** The indexes and dictionaries of a server. */
export class Search implements SearchControl<Call>, CatalogKeeper {
  readonly cursors: Cursors<Call> = new Cursors();
  readonly memory: MemoryPool = new MemoryPool((bytes) =>
    this.#parts.heapRoom.take(bytes)
  );
  readonly #parts: SearchParts;
  readonly #indexes: Indexes;
  /** Both are present in a node of a cluster. */
  #shared: ClusterCatalog | undefined = undefined;
  #shards: Shards | undefined = undefined;

  /** `compile` gives `wasm/aikv_search.wasm`, when the first index needs it. */
  constructor(parts: SearchParts, compile: () => WebAssembly.Module) {
    this.#parts = parts;
    this.#indexes = new Indexes(parts, compile);
  }

  /** From now on the catalog is the cluster's. The arguments are parts of the cluster node. */
  joinCluster(
    keeper: Pick<ClusterNodeParts, "mirror" | "membership"> & {
      readonly view: ClusterView;
    },
    { links, forwarding }:
      & Pick<ClusterNodeParts, "links">
      & Pick<ShardsNode, "forwarding">,
    shard: ShardsNode["shard"],
  ): void {
    const { mirror, membership } = keeper;
    const view = (): ClusterView => keeper.view;
    const node = { mirror, membership, view, links, forwarding, shard };
    const shards = this.#shards = new Shards(this.#parts, node);
    this.#shared = new ClusterCatalog(this.#parts, node, {
      shards,
      indexes: this.#indexes,
      parse: (commands) => this.#catalogOf(commands),
    });
  }

  /** The cluster store has changed. */
  followCluster(): void {
    this.#shared?.follow();
  }

  get options(): SearchOptions {
    return this.#parts.config.valuesOf(SEARCH_OPTIONS);
  }

  get catalog(): Catalog {
    return this.#indexes.catalog;
  }

  get buildingCount(): number {
    return this.#indexes.buildingCount;
  }

  get heap(): DecayingHeap | undefined {
    return this.#indexes.heap;
  }

  /** Whether a replica has to know the `FT.*` commands. */
  get isReplicated(): boolean {
    return this.#shared === undefined && !isEmpty(this.#indexes.latest);
  }

  /** A time slice of the cron; true while there is more. */
  work(isTimeUp: () => boolean): boolean {
    this.cursors.expire(this.#parts.clock.monotonicMs());
    return this.#indexes.work(isTimeUp);
  }

  // ----------------------------------------------------------------- queries

  get spansShards(): boolean {
    return this.#shards?.areNeeded === true;
  }

  open(call: Call, name: string): SearchIndex | undefined {
    if (call.db !== INDEXED_DB) {
      throw new SearchError("Cannot use index on db != 0");
    }
    this.#parts.observers.drain();
    const index = this.#indexes.find(name);
    if (index !== undefined) index.useCount++;
    return index;
  }

  catalogsBetween(
    call: Call,
    afterMs: number,
    untilMs: number,
  ): DatedCatalog[] {
    return this.#shared?.history.between(call.client, afterMs, untilMs) ?? [];
  }

  dictionary(name: string): ReadonlySet<string> | undefined {
    return this.catalog.dictionaries.get(name);
  }

  /** The key prefixes of the indexes that a call names. */
  prefixUses(entry: CommandEntry, args: TextArguments): readonly PrefixUse[] {
    if (entry.spec.group !== "search") return [];
    const allowsPartial = this.options.searchPartialAccess === "filter";
    return prefixFinder(entry, args, allowsPartial)(this.catalog);
  }

  readableKeys(
    { client, entry, services }: Call,
  ): ((key: string) => boolean) | undefined {
    return services.access.usableKeys(client, entry, READ);
  }

  keyFilter(call: Call): ((key: string) => boolean) | undefined {
    const isReadable = this.readableKeys(call);
    const isServed = this.#shards?.keyFilter(INDEXED_DB);
    if (isReadable === undefined) return isServed;
    return (key) => isReadable(key) && isServed?.(key) !== false;
  }

  run<Result>(
    call: Call,
    index: SearchIndex,
    work: Work<Result>,
    options: WorkOptions<Call, Result>,
  ): void {
    new WorkDriver(this.#parts, index, work, {
      ...options,
      check: this.#shards?.checker(INDEXED_DB, options.scope),
    }).start(call);
  }

  askShards(
    call: Call,
    name: string,
    args: readonly string[],
    onDone: (call: Call, replies: string[]) => void,
    timeoutMs = 0,
  ): void {
    const shards = this.#shards!;
    const ask = async () =>
      (await shards.ask(call.client, name, args, timeoutMs)).map(fromBytes);
    shards.finishLater(call, ask, onDone);
  }

  // ----------------------------------------------------------------- changes

  change(call: Call, change: CatalogChange<Call>): void {
    if (call.db !== INDEXED_DB && !call.isReplay) {
      const verb = call.entry.fullName.includes("create") ? "create" : "use";
      throw new SearchError(`Cannot ${verb} index on db != 0`);
    }
    if (this.#shared !== undefined && !call.isReplay) {
      return this.#shared.change(call, change);
    }
    // A cluster's catalog is that of its store, whatever a node's log says.
    if (this.#shared?.isKnown) return call.reply.ok();
    const before = this.catalog;
    const after = change.edit(before);
    if (!call.isReplay) checkSize(before, after, CATALOG_BYTES_MAX);
    // A Redis may lack the module, and would discard a transaction with an unknown command.
    call.translate(NOTHING);
    if (change.deletesKeysOf !== undefined) {
      deleteKeys(call, this.#indexes.find(change.deletesKeysOf)!);
    }
    this.#indexes.change(after, !change.skipsScan);
    if (call.isRewritten) call.rewrite(["FT.DROPINDEX", change.deletesKeysOf!]);
    call.addDirty(1);
    const { log, replication } = call.services;
    replication.refuseUnfit();
    if (replication.hasRedisReplicas && isEmpty(before) && !isEmpty(after)) {
      log.replication.warning(REDIS_REPLICA_WARNING);
    }
    if (change.onDone === undefined) call.reply.ok();
    else change.onDone(call, before, after);
  }

  flushed(call: Call): void {
    if (this.#shared === undefined) this.clear();
    else if (!call.isReplay && !this.spansShards && !call.client.isScript) {
      call.client.port.holdReplies(this.#shared.clear());
    }
  }

  /** A client has flushed database 0 in all shards. Resolves when the catalog is empty, too. */
  clusterFlushed(): Promise<void> {
    return this.#shared!.clear();
  }

  // ------------------------------------------------------ saving and loading

  clear(): void {
    if (!this.#shared?.isKnown) this.#indexes.adopt(EMPTY_CATALOG);
  }

  save(): Uint8Array {
    const bulk = (text: string): string => `$${text.length}\r\n${text}\r\n`;
    return toBytes(
      catalogCommands(this.#indexes.latest)
        .map((words) => `*${words.length}\r\n${words.map(bulk).join("")}`)
        .join(""),
    );
  }

  load({ commands, moduleData }: SavedCatalog): void {
    if (this.#shared?.isKnown) return;
    const warn = (text: string): void => this.#parts.log.storage.warning(text);
    const own = commandsOf(commands)?.map((words) => words.map(fromBytes));
    if (own === undefined) {
      warn("The saved search index definitions are corrupt; create them again");
    }
    const all = [
      ...own ?? [],
      ...moduleData.flatMap((data) => importedCommands(data, warn)),
    ];
    if (all.length > 0) this.#indexes.adopt(this.#catalogOf(all));
    this.#shared?.follow();
  }

  #catalogOf(commands: readonly Command[]): Catalog {
    return catalogOf(
      commands,
      ([name, subject = ""], problem) =>
        this.#parts.log.storage.warning(
          toText(
            `Skipping the search definition ${name} ${subject}: ${problem}`,
          ),
        ),
    );
  }
}
