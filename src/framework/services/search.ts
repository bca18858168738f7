/** Search indexes, as the `FT.*` commands use them. All strings are byte strings. */

import type { Cursors } from "../../search/aggregate/cursors.ts";
import type { MemoryPool } from "../../search/aggregate/memory.ts";
import type { Catalog } from "../../search/catalog/catalog.ts";
import type { StoredDocument } from "../../search/catalog/documents.ts";
import type { Failures } from "../../search/catalog/index_state.ts";
import type { SearchOptions } from "../../search/catalog/options.ts";
import type { Index } from "../../search/engine/mod.ts";
import type { Schema } from "../../search/model/schema.ts";
import type { Work } from "../../search/model/work.ts";
import type { Synonyms } from "../../search/text/mod.ts";
import type { BackfillProgress } from "./observers.ts";

/** An index. `FT.ALTER` drops it and puts another in its place. */
export interface SearchIndex {
  readonly schema: Schema;
  readonly synonyms: Synonyms;
  readonly engine: Index;
  /** Its engine has been freed, and must not be used. */
  readonly isDropped: boolean;
  readonly progress: BackfillProgress;
  /** Those of each field by its position, and then those of the whole index. */
  readonly failures: readonly Failures[];
  readonly useCount: number;
  readonly indexingMs: number;
  /** The garbage collection that the cron has done; writes do the rest. */
  readonly collected: {
    readonly bytes: number;
    readonly totalMs: number;
    readonly lastMs: number;
  };
  /** Queries add their dialect, for `FT.INFO`. */
  readonly usedDialects: Set<number>;
  readonly writes: {
    /** The stamp of the present. */
    now(): number;
    /** False only if the key has not been written since. */
    mayHaveChanged(key: string, stamp: number): boolean;
  };
  /**
   * The value of a key; undefined if it is gone, expired or of another type. It is valid
   * until the next `read` or yield. Throws `OutOfMemory` and `StoreUnreadable`.
   */
  read(key: string): StoredDocument | undefined;
  /** Runs the backfill until it has ended, cannot go on, or the monotonic clock is at `endMs`. */
  backfill(endMs: number): Work<void>;
  /** Takes the keys and fields out that have expired, but are not removed yet. */
  expire(): Work<void>;
}

/** The limits and the end of a computation. `Call` is not the one that began it, if it has yielded. */
export interface WorkOptions<Call, Result> {
  /** 0 for no limit. */
  readonly timeoutMs: number;
  /** For a shard's part of a query: the first argument that `askShards` has sent. */
  readonly scope?: string | undefined;
  /** Replies. */
  onDone(call: Call, result: Result): void;
  /** Replies in place of the timeout error, after the work has been ended with `return`. */
  onTimeout?(call: Call): void;
  /** If present, the work waits only a moment for a backfill, and this is called if that goes on. */
  readonly onUnbuilt?: () => void;
}

/** A change of the catalog. */
export interface CatalogChange<Call> {
  /** Returns the new catalog, or throws `SearchError`. In a cluster it may run several times. */
  edit(catalog: Catalog): Catalog;
  /** Documents that are indexed keep the synonyms that they have. */
  readonly skipsScan?: boolean;
  /** The name of an index whose keys are deleted first. */
  readonly deletesKeysOf?: string | undefined;
  /** Replies; `OK` if absent. */
  onDone?(call: Call, before: Catalog, after: Catalog): void;
}

/** The indexes and dictionaries of a server. */
export interface SearchControl<Call> {
  /** The number of indexes whose backfill is under way. */
  readonly buildingCount: number;
  readonly options: SearchOptions;
  readonly catalog: Catalog;
  readonly cursors: Cursors<Call>;
  /** The memory of running queries and of cursors. */
  readonly memory: MemoryPool;
  /** Whether queries must go through `askShards`. */
  readonly spansShards: boolean;
  /** The index with this name or alias, with all writes so far. Throws `SearchError` outside database 0. */
  open(call: Call, name: string): SearchIndex | undefined;
  /**
   * A cluster's catalogs after one time and up to another. The first call for a client
   * also returns the one in force at `afterMs`. Empty outside a cluster.
   */
  catalogsBetween(call: Call, afterMs: number, untilMs: number): DatedCatalog[];
  dictionary(name: string): ReadonlySet<string> | undefined;
  /** Tests keys against the client's ACL; undefined if it may read all. */
  readableKeys(call: Call): ((key: string) => boolean) | undefined;
  /** Tests whether the client may see a key, by ACL and slot; undefined if it may see all. */
  keyFilter(call: Call): ((key: string) => boolean) | undefined;
  /**
   * Waits for the index's backfill, takes expired keys and fields out of it, runs `work`,
   * and replies. If the client can be blocked, other clients are served between slices.
   * The reply is an error if the index lacks keys or is dropped, or if `work` or `onDone`
   * throws `SearchError`, `FieldError`, `OutOfMemory` or `StoreUnreadable`. `work` must
   * not use the call.
   */
  run<Result>(
    call: Call,
    index: SearchIndex,
    work: Work<Result>,
    options: WorkOptions<Call, Result>,
  ): void;
  /**
   * Runs `name scope ...args` at the leader of every shard, as the client's user. Each
   * must reply with one bulk string; an error is passed on to the client. If slots move
   * meanwhile, all are asked again. Throws `SearchError` if the client cannot be blocked.
   * `timeoutMs` is the shards' own time limit, soon after which the client gets an error.
   */
  askShards(
    call: Call,
    name: string,
    args: readonly string[],
    onDone: (call: Call, replies: string[]) => void,
    timeoutMs?: number,
  ): void;
  /** Changes the catalog, and replies. Throws `SearchError` and `OutOfMemory`. */
  change(call: Call, change: CatalogChange<Call>): void;
  /** Database 0 has been flushed, which empties the catalog as in RediSearch. */
  flushed(call: Call): void;
}

/** The commands that recreate a catalog, and the Unix time from which a node had it. */
export interface DatedCatalog {
  readonly timeMs: number;
  readonly commands: readonly (readonly string[])[];
}
