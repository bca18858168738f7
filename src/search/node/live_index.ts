/** An index in a running server: the key observer that keeps an engine in step with the keys. */

import type {
  BackfillProgress,
  KeyObserver,
  KeySubscription,
  ObserverState,
  Services,
  StateTarget,
} from "../../framework/services.ts";
import { SLICE_MS } from "../../base/limits.ts";
import {
  joinPieces,
  type LazyPieces,
  PieceReader,
  type Pieces,
} from "../../base/pieces.ts";
import { EXPIRED } from "../../core/mod.ts";
import { OutOfMemory } from "../../keyspace/mod.ts";
import type { FieldValue } from "../../types/fields.ts";
import { definingCommands, type IndexDefinition } from "../catalog/catalog.ts";
import { DocumentReader, type StoredDocument } from "../catalog/documents.ts";
import { ExpiryQueue } from "../catalog/expiry_queue.ts";
import { compileFilter, type IndexFilter } from "../catalog/index_filter.ts";
import {
  encodeSummary,
  type Failures,
  OLDEST_VERSIONS,
  readSummary,
  ruleRevisionsOf,
} from "../catalog/index_state.ts";
import { Index, type Pool } from "../engine/mod.ts";
import { SEARCH_OPTIONS } from "../catalog/options.ts";
import { digestOf } from "../model/digest.ts";
import type { Schema, VectorField } from "../model/schema.ts";
import type { Work } from "../../base/work.ts";
import {
  analyze,
  IndexingFailure,
  type Synonyms,
  type ValueReader,
} from "../text/mod.ts";
import { WriteStamps } from "./write_stamps.ts";
import { ClientError } from "../../base/client_error.ts";

/** As in RediSearch, only this database has indexes. */
export const INDEXED_DB = 0;

const NO_FAILURES: Failures = [0, "N/A", "N/A"];
/** The most bytes that are kept of a failed key and its reason. */
const FAILURE_TEXT_BYTES_MAX = 512;

/** Writes count as heavy for this long after they have filled a mutable segment. */
const HEAVY_MS = 3000;

/** By their type, the fields with a value in all documents that were analyzed. */
export type FieldCounts = Record<
  "tag" | "numeric" | "geo" | "geoshape" | "vector",
  number
>;

export function noFieldCounts(): FieldCounts {
  return { tag: 0, numeric: 0, geo: 0, geoshape: 0, vector: 0 };
}

function filledCount(
  fields: readonly { values: ArrayLike<unknown> }[],
): number {
  return fields.reduce((sum, { values }) => sum + Math.sign(values.length), 0);
}

function isIdle(engine: Index | undefined): boolean {
  return engine === undefined ||
    engine.merger.isSettled("light") && !engine.isCorrupt;
}

/** The state that the indexes of a server share. */
export interface IndexHost {
  readonly server: Services;
  readonly pool: Pool;
  readonly fieldCounts: FieldCounts;
  /** The memory of the pool has changed. */
  noteMemory(): void;
}

/** An index with its subscription. `FT.ALTER` drops it and puts another in its place. */
export class LiveIndex implements KeyObserver {
  definition: IndexDefinition;
  engine: Index;
  /** Its engine has been freed, and must not be used. */
  isDropped = false;
  useCount = 0;
  /** The time of the last query or write, from which a temporary index expires. */
  usedMs: number;
  indexingMs = 0;
  /** The time that the cron has spent on merges; writes do the rest. */
  readonly collected = { totalMs: 0, lastMs: 0 };
  /** Those of each field by its position, and then those of the whole index. */
  failures: Failures[];
  /** Queries add their dialect, for `FT.INFO`. */
  readonly usedDialects = new Set<number>();
  readonly writes = new WriteStamps();
  readonly #host: IndexHost;
  readonly #reader: DocumentReader;
  /** Those of all values that the analysis reads. */
  readonly #selectors: readonly string[];
  readonly #filter: IndexFilter;
  readonly #subscription: KeySubscription;
  readonly #expiries: ExpiryQueue;
  #fillCount = 0;
  #heavyUntilMs = 0;

  /** `observerName` is unique in the server. Throws `OutOfMemory`. */
  constructor(
    host: IndexHost,
    definition: IndexDefinition,
    readonly observerName: string,
  ) {
    const { schema, skipsInitialScan } = this.definition = definition;
    this.#host = host;
    this.#reader = new DocumentReader(host.server, schema);
    this.#selectors = [
      ...new Set([
        ...schema.fields.map(({ selector }) => selector),
        schema.scoreField,
        schema.languageField,
      ]),
    ]
      .filter((selector) => selector !== undefined);
    this.usedMs = host.server.turns.nowMs;
    this.#filter = compileFilter(schema);
    this.#expiries = new ExpiryQueue(host.pool);
    this.failures = new Array(schema.fields.length + 1).fill(NO_FAILURES);
    this.engine = this.#newEngine();
    try {
      this.#subscription = host.server.observers.subscribe(observerName, {
        db: INDEXED_DB,
        prefixes: schema.prefixes,
        types: [this.#reader.type],
        skipsBackfill: skipsInitialScan,
      }, this);
    } catch (error) {
      this.engine.free();
      throw error;
    }
  }

  #newEngine(): Index {
    return new Index(
      this.#host.pool,
      this.schema,
      (key, field) => this.#vectorsOf(key, field),
    );
  }

  get schema(): Schema {
    return this.definition.schema;
  }

  get synonyms(): Synonyms {
    return this.definition.synonyms;
  }

  get progress(): BackfillProgress {
    return this.#subscription.progress;
  }

  /** Takes over the failures of an index to which this one only adds fields. */
  succeed({ definition: { args }, failures }: LiveIndex): void {
    if (args.some((word, at) => word !== this.definition.args[at])) return;
    this.failures.splice(0, failures.length - 1, ...failures.slice(0, -1));
    this.failures[this.failures.length - 1] = failures.at(-1)!;
  }

  get #valueGap(): number {
    return Number(
      this.#host.server.config.valuesOf(SEARCH_OPTIONS).searchMultiTextSlop,
    );
  }

  /** Analyzes all keys again, while queries still find them as they were. */
  rescan(): void {
    this.#subscription.rescan();
  }

  /** The engine, and the index of the expiry times if there is one. */
  get engines(): Index[] {
    const { index } = this.#expiries;
    return index === undefined ? [this.engine] : [this.engine, index];
  }

  get mergeDebt(): number {
    return this.engine.merger.debt + (this.#expiries.index?.merger.debt ?? 0);
  }

  /** One step of background work: merging, or starting over after corruption. True if there is more. */
  work(isMemoryShort: boolean): boolean {
    if (!isMemoryShort && isIdle(this.engine) && isIdle(this.#expiries.index)) {
      return false;
    }
    const { clock, log } = this.#host.server;
    const { collected, engines } = this;
    if (engines.some(({ isCorrupt }) => isCorrupt)) {
      log.storage.warning(
        `A segment of ${this.observerName} is corrupt; rebuilding it`,
      );
      this.reset();
      this.rescan();
      return true;
    }
    const startMs = clock.monotonicMs();
    const { fillCount } = this.engine.merger;
    if (fillCount > this.#fillCount) this.#heavyUntilMs = startMs + HEAVY_MS;
    this.#fillCount = fillCount;
    const writes = startMs < this.#heavyUntilMs ? "heavy" : "light";
    const pressure = isMemoryShort ? "short" : writes;
    if (!engines.map((one) => one.merge(pressure)).includes(true)) return false;
    collected.lastMs = clock.monotonicMs() - startMs;
    collected.totalMs += collected.lastMs;
    return true;
  }

  drop(): void {
    this.isDropped = true;
    this.#subscription.close();
    this.engine.free();
    this.#expiries.clear();
    this.#host.noteMemory();
  }

  // ----------------------------------------------------------------- reading

  /** The entry of a key that has the index's type and has not expired, or 0. It is not an access. */
  #entryOf(key: string): number {
    const { core } = this.#host.server;
    const ptr = core.putText(key);
    if (ptr === 0) throw new OutOfMemory();
    core.x.coldDropSurplus();
    const entry = core.x.lookup(INDEXED_DB, ptr, key.length, 0);
    if (entry === 0 || entry === EXPIRED) return 0;
    return core.x.entryType(entry) === this.#reader.type ? entry : 0;
  }

  /**
   * The value of a key; undefined if it is gone, expired or of another type. It is valid
   * until the next `read` or yield. Throws `OutOfMemory` and `StoreUnreadable`.
   */
  read(key: string): StoredDocument | undefined {
    const entry = this.#entryOf(key);
    return entry === 0 ? undefined : this.#reader.documentOf(entry);
  }

  #vectorsOf(key: string, field: VectorField): Uint8Array[] | undefined {
    const entry = this.#entryOf(key);
    return entry === 0 ? undefined : this.#reader.vectorsOf(entry, field);
  }

  // ----------------------------------------------------------------- writing

  has(key: string): boolean {
    return this.engine.has(key) || this.#expiries.has(key);
  }

  changed(key: string, entry: number): void {
    this.writes.note(key);
    if (entry !== 0) this.usedMs = this.#host.server.turns.nowMs;
    try {
      if (entry === 0) this.engine.remove(key);
      this.#expiries.set(key, entry === 0 ? Infinity : this.#put(key, entry));
    } catch (error) {
      // The key is reported again. Until then it must not match by its old value.
      this.engine.removeFailed(key);
      throw error;
    } finally {
      this.#host.noteMemory();
    }
  }

  /** Indexes a key if it belongs in the index. Returns the time at which to read it again. */
  #put(key: string, entry: number): number {
    const { clock, core, turns } = this.#host.server;
    const startMs = clock.monotonicMs();
    const expiryMs = Number(core.x.expiryOf(entry));
    let dueMs = expiryMs > 0 ? expiryMs : Infinity;
    let hasValues = false;
    const noted = (selector: string, values: FieldValue[]): FieldValue[] => {
      if (values.length === 0) return values;
      hasValues = true;
      dueMs = Math.min(dueMs, this.#reader.expiryOf(entry, selector));
      return values;
    };
    const read: ValueReader = (selector) =>
      noted(selector, this.#reader.valuesOf(entry, selector));
    try {
      if (!this.#filter(key, read)) this.engine.remove(key);
      else {
        const standIns = this.#selectors.map((selector) =>
          noted(selector, this.#reader.standInOf(entry, selector))
        );
        this.#putChanged(key, entry, standIns, read);
      }
    } catch (error) {
      if (!(error instanceof ClientError)) throw error;
      this.engine.remove(key);
      this.#noteFailure(key, error);
    }
    this.indexingMs += clock.monotonicMs() - startMs;
    if (hasValues) return dueMs;
    // A hash ends with its last field, which then is none that the index has read.
    const lastsMs = this.#reader.lastsUntil(entry, turns.nowMs);
    if (lastsMs !== undefined) return Math.min(dueMs, lastsMs);
    this.engine.remove(key);
    return Infinity;
  }

  /** Analyzes a key unless the index has it with the same values and synonyms. */
  #putChanged(
    key: string,
    entry: number,
    standIns: FieldValue[][],
    read: ValueReader,
  ): void {
    const { schema, synonyms } = this.definition;
    const digest = digestOf([synonyms.digest, standIns]);
    if (this.engine.hasDigest(key, digest)) return;
    const readBlob = (field: VectorField): Uint8Array[] | undefined =>
      schema.on === "HASH"
        ? this.#reader.vectorsOf(entry, field)?.map((view) => view.slice())
        : undefined;
    const document = analyze(
      schema,
      read,
      synonyms,
      this.#valueGap,
      readBlob,
    );
    this.engine.put(key, document, digest);
    const counts = this.#host.fieldCounts;
    counts.tag += filledCount(document.tags);
    counts.numeric += filledCount(document.numbers);
    counts.geo += filledCount(document.points);
    counts.vector += filledCount(document.vectors);
    counts.geoshape += document.shapes?.length ?? 0;
  }

  #noteFailure(key: string, error: Error): void {
    const places = [this.failures.length - 1];
    if (error instanceof IndexingFailure) places.push(error.field.position);
    for (const place of places) {
      this.failures[place] = [
        this.failures[place][0] + 1,
        error.message.slice(0, FAILURE_TEXT_BYTES_MAX),
        key.slice(0, FAILURE_TEXT_BYTES_MAX),
      ];
    }
  }

  reset(): void {
    this.engine.free();
    this.engine = this.#newEngine();
    this.failures.fill(NO_FAILURES);
    this.#expiries.clear();
    this.#host.noteMemory();
  }

  // ------------------------------------------------------------- catching up

  /** Whether neither `backfill` nor `expire` has anything to do. */
  get isCurrent(): boolean {
    return this.progress.isComplete &&
      !this.#expiries.mayBeDue(this.#host.server.turns.nowMs);
  }

  /** Runs the backfill until it has ended, cannot go on, or the monotonic clock is at `endMs`. */
  *backfill(endMs: number): Work<void> {
    const { clock } = this.#host.server;
    while (!this.progress.isComplete && clock.monotonicMs() < endMs) {
      const sliceEndMs = clock.monotonicMs() + SLICE_MS;
      const isTimeUp = (): boolean => clock.monotonicMs() >= sliceEndMs;
      if (!this.#subscription.advance(isTimeUp)) return;
      yield;
    }
  }

  /**
   * Reads the keys again that have expired, or have an indexed field that has. The server
   * may remove them much later, and a replica waits for its master.
   */
  *expire(): Work<void> {
    const { config } = this.#host.server;
    if (!config.valuesOf(SEARCH_OPTIONS).searchMonitorExpiration) return;
    yield* this.#expiries.eachDue(
      this.#host.server.turns.nowMs,
      (key) => this.changed(key, this.#entryOf(key)),
    );
  }

  // ------------------------------------------------------ saving and loading

  get state(): ObserverState {
    const commands = definingCommands(this.definition);
    return {
      version: JSON.stringify([
        ...OLDEST_VERSIONS,
        commands,
        ...ruleRevisionsOf(this.schema, this.#valueGap),
      ]),
      save: (target) => this.#save(target),
      load: (bytes) => this.#load(new PieceReader(bytes)),
    };
  }

  #save(target: StateTarget): LazyPieces {
    const parts: (Pieces | LazyPieces)[] = [encodeSummary(this.failures)];
    try {
      for (const one of this.engines) {
        parts.push(target === "snapshot" ? one.save() : one.checkpoint());
      }
    } catch (error) {
      joinPieces(parts).release();
      throw error;
    }
    return joinPieces(parts);
  }

  #load(reader: PieceReader): boolean {
    const failures = readSummary(reader);
    if (failures?.length !== this.failures.length) return false;
    if (!this.engine.load(reader)) return false;
    const hasExpiries = reader.remainingBytes === 0 ||
      this.#expiries.load(reader);
    this.failures = failures;
    this.#host.noteMemory();
    return hasExpiries;
  }
}
