/** The catalog of a server, and the live indexes that follow from it. */

import { SearchCore } from "../../core/mod.ts";
import type { KeySubscription } from "../../framework/services.ts";
import { OutOfMemory } from "../../keyspace/mod.ts";
import {
  type Catalog,
  type Command,
  EMPTY_CATALOG,
  findIndex,
  type IndexDefinition,
} from "../catalog/catalog.ts";
import { Pool } from "../engine/mod.ts";
import { loadEngineCode, loadIndexCode } from "./index_code.ts";
import { SegmentedLabelIndex } from "./label_index.ts";
import {
  type FieldCounts,
  type IndexHost,
  LiveIndex,
  noFieldCounts,
} from "./live_index.ts";
import { accountMemory } from "./memory_accounting.ts";
import { catalogOf } from "../catalog/changes.ts";
import { toText } from "../../base/byte_string.ts";
import type { Server } from "../../server/server.ts";

/** Growth of the indexes after which the fast lane's memory limit is set again. */
const LANE_STEP_BYTES = 64 * 1024;

function isEqual(one: unknown, other: unknown): boolean {
  return one === other || JSON.stringify(one) === JSON.stringify(other);
}

/** Keeps one live index for each definition. */
export class Indexes implements IndexHost {
  catalog: Catalog = EMPTY_CATALOG;
  /** A catalog that must be accepted, but for whose indexes there was no memory yet. */
  #pending: Catalog | undefined = undefined;
  fieldCounts: FieldCounts = noFieldCounts();
  #live = new Map<string, LiveIndex>();
  /** The observer names of the live indexes, and of those that a rollback would bring back. */
  readonly #observerNames = new Set<string>();
  readonly #labelIndexes: SegmentedLabelIndex[] = [];
  #pool: Pool | undefined = undefined;
  #laneBytes = 0;
  /** The indexes take turns, so that a long merge does not starve the others. */
  #workSteps = 0;

  constructor(readonly server: Server) {}

  /** Created with the first index, so that a server without one does not load the module. */
  get pool(): Pool {
    if (this.#pool !== undefined) return this.#pool;
    const seed = new Uint8Array(16);
    const { server } = this;
    server.random.fill(seed);
    const module = loadEngineCode(server);
    return this.#pool = new Pool(new SearchCore(module, seed), () => ({
      files: server.engine.pageFiles,
      bytesMax: server.engine.indexBytesMax ??
        (server.config.values.maxmemory || Infinity),
    }));
  }

  /** An index for the labels of time series, which shares the pool and the cron. */
  newLabelIndex(subscription: KeySubscription): SegmentedLabelIndex {
    const index = new SegmentedLabelIndex(this, subscription);
    this.#labelIndexes.push(index);
    return index;
  }

  /** The search module, if it has been loaded. */
  get heap(): SearchCore | undefined {
    return this.#pool?.core;
  }

  /** The catalog that snapshots save. */
  get latest(): Catalog {
    return this.#pending ?? this.catalog;
  }

  get all(): LiveIndex[] {
    return [...this.#live.values()];
  }

  find(name: string): LiveIndex | undefined {
    const definition = findIndex(this.catalog, name);
    return definition && this.#live.get(definition.schema.name);
  }

  /** The catalog that saved commands define. Those that fail are logged and skipped. */
  parse(commands: readonly Command[]): Catalog {
    return catalogOf(
      commands,
      ([name, subject = ""], problem) =>
        this.server.log.storage.warning(
          toText(
            `Skipping the search definition ${name} ${subject}: ${problem}`,
          ),
        ),
    );
  }

  noteMemory(): void {
    const { server } = this;
    if (this.#pool === undefined) return;
    accountMemory(this.#pool, server.keyspace, server.config.values.maxmemory);
    const total = server.keyspace.indexBytes;
    if (Math.abs(total - this.#laneBytes) < LANE_STEP_BYTES) return;
    this.#laneBytes = total;
    server.limitLane(0);
  }

  /**
   * Puts a catalog in place, until the running script is rolled back. Throws
   * `OutOfMemory` or `CodeUnavailable`, and has changed nothing then.
   */
  change(catalog: Catalog, rescansSynonyms: boolean): void {
    const { observers, outcomes } = this.server;
    observers.drain();
    const [oldCatalog, old] = [this.catalog, this.#live];
    const live = this.#liveIndexesOf(catalog);
    const use = (next: Catalog, indexes: typeof live, rescans: boolean) => {
      this.catalog = next;
      this.#live = indexes;
      for (const [name, index] of indexes) {
        redefine(index, next.indexes.get(name)!, rescans);
      }
    };
    use(catalog, live, rescansSynonyms);
    this.#pending = undefined;
    outcomes.run(() => this.#dropAllBut(old, live));
    outcomes.onRollback(() => {
      use(oldCatalog, old, true);
      this.#dropAllBut(live, old);
    });
    this.noteMemory();
  }

  /** `change` for a catalog from a file or the cluster store. It is retried if memory is short. */
  adopt(catalog: Catalog): void {
    try {
      this.change(catalog, true);
    } catch (error) {
      if (!(error instanceof OutOfMemory)) throw error;
      this.#pending = catalog;
    }
  }

  /** The present indexes whose schemas the catalog has, and new ones for its other schemas. */
  #liveIndexesOf(catalog: Catalog): Map<string, LiveIndex> {
    const live = new Map<string, LiveIndex>();
    try {
      for (const [name, definition] of catalog.indexes) {
        const old = this.#live.get(name);
        const isKept = isEqual(old?.definition.args, definition.args);
        const index = isKept ? old! : this.#create(definition);
        if (!isKept && old !== undefined) index.succeed(old);
        live.set(name, index);
      }
      return live;
    } catch (error) {
      this.#dropAllBut(live, this.#live);
      throw error;
    }
  }

  #create(definition: IndexDefinition): LiveIndex {
    loadIndexCode(this.server, definition);
    const { name, fields } = definition.schema;
    // An altered index exists beside its predecessor for a moment.
    let label = `the index ${JSON.stringify(name)} (${fields.length} fields)`;
    while (this.#observerNames.has(label)) label += "'";
    const index = new LiveIndex(this, definition, label);
    this.#observerNames.add(label);
    return index;
  }

  #dropAllBut(
    indexes: ReadonlyMap<string, LiveIndex>,
    kept: ReadonlyMap<string, LiveIndex>,
  ): void {
    for (const [name, index] of indexes) {
      if (kept.get(name) === index) continue;
      this.#observerNames.delete(index.observerName);
      index.drop();
    }
  }

  /** The number of indexes whose backfill is under way. */
  get buildingCount(): number {
    return this.all.filter(({ progress }) =>
      progress.fraction < 1 && progress.failure === undefined
    ).length;
  }

  /** The sealed segments and running merges of all indexes, and the reads of pages that were not cached. */
  get segmentFigures(): { segments: number; merges: number; fetches: number } {
    const engines = this.all.flatMap(({ engines }) => engines);
    return {
      segments: engines.reduce((sum, one) => sum + one.segmentCount, 0),
      merges: engines.reduce((sum, one) => sum + one.merger.mergeCount, 0),
      fetches: this.#pool?.fetchCount ?? 0,
    };
  }

  /** The documents of the merges that are running or waiting to start. O(indexes). */
  get mergeDebt(): number {
    let debt = 0;
    for (const index of this.#live.values()) debt += index.mergeDebt;
    for (const index of this.#labelIndexes) debt += index.mergeDebt;
    return debt;
  }

  /** A time slice of the cron: merges segments. True while there is more. */
  work(isTimeUp: () => boolean): boolean {
    if (this.#pending !== undefined) this.adopt(this.#pending);
    if (this.#pool === undefined) return false;
    this.#pool.configure();
    this.#pool.trim();
    let hasMore = false;
    const indexes = [...this.#live.values(), ...this.#labelIndexes];
    // The memory is shared, so the garbage of any index may be what another lacks.
    const isUrgent = indexes.some((one) => one.progress.failure === "memory");
    for (let left = indexes.length; left > 0; left--) {
      const index = indexes[this.#workSteps++ % indexes.length];
      hasMore = index.work(isUrgent) || hasMore;
      if (hasMore && isTimeUp()) break;
    }
    this.noteMemory();
    return hasMore;
  }
}

/** Gives an index a definition with the same schema. */
function redefine(
  index: LiveIndex,
  definition: IndexDefinition,
  rescans: boolean,
): void {
  const old = index.definition;
  index.definition = definition;
  if (rescans && old.synonyms.digest !== definition.synonyms.digest) {
    index.rescan();
  }
}
