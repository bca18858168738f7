/**
 * The cluster's store with delta encoding of documents. Its user reads and writes whole
 * documents of format 1. While a long one changes in quick succession, as in a reshard,
 * the store gets deltas of format 2 instead (src/cluster/topology/document_delta.ts).
 *
 * 1. Every change writes the document's own key, so conditions on its revision hold as ever.
 * 2. A base changes only in a transaction that writes the document's key.
 * 3. The first change after a pause is written whole, and deletes the base.
 */

import { assert } from "../../base/assert.ts";
import type { Clock } from "../../base/interfaces.ts";
import type {
  Change,
  Commit,
  Entry,
  Lease,
  Outcome,
  Reading,
  Store,
  Transaction,
  Watch,
  Watcher,
} from "../metadata_store/store.ts";
import { DeltaBase, parseDelta } from "../topology/document_delta.ts";
import { BASE_PREFIX, CLUSTER_PREFIX } from "../topology/store_keys.ts";

/** Shorter documents are always written whole. */
const DOCUMENT_BYTES_MIN = 2048;
/** Changes that are further apart are written whole. */
const BURST_MS = 5000;
/** Bases that are remembered for changes that the watch has yet to deliver. */
const BASES_MAX = 8;

/** A document as the store has it. */
interface Head {
  readonly revision: number;
  /** When this node learned of it, on the monotonic clock. */
  readonly seenMs: number;
  /** Present if it is stored as a delta. */
  readonly delta?: { readonly text: string; readonly base: DeltaBase };
}

/** A store that encodes and decodes the deltas. Only the whole store can be read and watched. */
export class DeltaStore implements Store {
  readonly #store: Store;
  readonly #clock: Pick<Clock, "monotonicMs">;
  /** By the key of the document. */
  readonly #heads = new Map<string, Head>();
  /** By digest, the most recently stored last. */
  readonly #bases = new Map<string, DeltaBase>();
  /** The latest revision that is known of the store. */
  #revision = 0;

  constructor(store: Store, clock: Pick<Clock, "monotonicMs">) {
    this.#store = store;
    this.#clock = clock;
  }

  // -------------------------------------------------------------------- reading

  async read(prefix: string): Promise<Reading> {
    if (prefix !== "") {
      assert(
        !CLUSTER_PREFIX.startsWith(prefix.slice(0, CLUSTER_PREFIX.length)),
        "a delta is read without its base",
      );
      return await this.#store.read(prefix);
    }
    const before = this.#revision;
    const { revision, entries: stored } = await this.#store.read(prefix);
    // One that is older than the call is of a store that was wiped or restored.
    const isNewest = revision >= this.#revision || revision < before;
    if (isNewest) this.#forgetAllBut(stored, revision);
    const entries = new Map<string, Entry>();
    for (const entry of stored.values()) {
      const { key } = entry;
      if (key.startsWith(BASE_PREFIX)) continue;
      const base = key.startsWith(CLUSTER_PREFIX) && stored.get(baseKeyOf(key));
      if (base) this.#keepBase(base.value);
      if (isNewest) this.#note(entry, entry.revision);
      // A delta without its base is left to be reported as a corrupt document.
      const value = this.#decode(entry) ?? entry.value;
      entries.set(key, { ...entry, value });
    }
    return { revision, entries };
  }

  #forgetAllBut(entries: Reading["entries"], revision: number): void {
    this.#revision = revision;
    for (const [key, head] of this.#heads) {
      if (entries.get(key)?.revision !== head.revision) this.#heads.delete(key);
    }
  }

  watch(prefix: string, after: number, watcher: Watcher): Watch {
    assert(prefix === "", "a delta is watched without its base");
    const watch = this.#store.watch(prefix, after, {
      ...watcher,
      onForgotten: () => watcher.onForgotten(),
      onCommit: (stored) => {
        const commit = this.#decodeCommit(stored);
        if (commit !== undefined) return watcher.onCommit(commit);
        watch.close();
        watcher.onForgotten();
      },
    });
    return watch;
  }

  /** Undefined if a base is not known here. */
  #decodeCommit({ revision, changes: stored }: Commit): Commit | undefined {
    this.#revision = Math.max(this.#revision, revision);
    for (const { key, value } of stored) {
      if (key.startsWith(BASE_PREFIX) && value !== null) this.#keepBase(value);
    }
    const changes: Change[] = [];
    for (const change of stored) {
      if (change.key.startsWith(BASE_PREFIX)) continue;
      const value = this.#decode(change);
      if (value === undefined) return undefined;
      this.#note(change, revision);
      changes.push({ key: change.key, value });
    }
    return { revision, changes };
  }

  #keepBase(text: string): void {
    const base = [...this.#bases.values()].find((one) => one.text === text) ??
      new DeltaBase(text);
    this.#bases.delete(base.digest);
    this.#bases.set(base.digest, base);
    const [oldest] = this.#bases.keys();
    if (this.#bases.size > BASES_MAX) this.#bases.delete(oldest);
  }

  /** The whole text of a stored value; undefined if its base is not known here. */
  #decode({ key, value }: Change): string | null | undefined {
    if (value === null || !key.startsWith(CLUSTER_PREFIX)) return value;
    const delta = parseDelta(value);
    if (delta === undefined) return value;
    return this.#bases.get(delta.base)?.decode(delta);
  }

  /** Keeps track of how documents are stored. */
  #note({ key, value }: Change, revision: number): void {
    if (!key.startsWith(CLUSTER_PREFIX)) return;
    if (revision <= (this.#heads.get(key)?.revision ?? 0)) return;
    const text = value ?? "";
    const base = this.#bases.get(parseDelta(text)?.base ?? "");
    const seenMs = this.#clock.monotonicMs();
    this.#heads.set(key, { revision, seenMs, delta: base && { text, base } });
  }

  // -------------------------------------------------------------------- writing

  commit(transaction: Transaction): Promise<Outcome> {
    const documents = transaction.changes
      .filter(({ key }) => key.startsWith(CLUSTER_PREFIX));
    if (documents.length === 0) return this.#store.commit(transaction);
    const conditions = [...transaction.conditions];
    const changes = transaction.changes
      .filter((change) => !documents.includes(change));
    for (const document of documents) {
      const encoded = this.#encode(document, transaction);
      conditions.push(...encoded.conditions);
      changes.push(...encoded.changes);
    }
    return this.#write({ conditions, changes });
  }

  async #write(transaction: Transaction): Promise<Outcome> {
    const outcome = await this.#store.commit(transaction);
    if (outcome.kind === "done") {
      this.#decodeCommit({
        revision: outcome.revision,
        changes: transaction.changes,
      });
    }
    return outcome;
  }

  /** The changes that store a document, and further conditions for them. */
  #encode(change: Change, { conditions }: Transaction): Transaction {
    const { key, value } = change;
    const head = this.#heads.get(key);
    const isInBurst = head !== undefined &&
      this.#clock.monotonicMs() - head.seenMs < BURST_MS &&
      conditions.some((one) =>
        one.key === key && "revision" in one && one.revision === head.revision
      );
    if (value === null || !isInBurst || value.length < DOCUMENT_BYTES_MIN) {
      return {
        conditions: [],
        changes: [change, { key: baseKeyOf(key), value: null }],
      };
    }
    if (head.delta !== undefined) {
      const text = head.delta.base.encode(value);
      if (text.length <= deltaBytesMax(value.length)) {
        // A restored store gives out revisions again: the text names the base for certain.
        const isOnBase = { key, value: head.delta.text };
        return { conditions: [isOnBase], changes: [{ key, value: text }] };
      }
    }
    const changes = [
      { key: baseKeyOf(key), value },
      { key, value: new DeltaBase(value).encode(value) },
    ];
    return { conditions: [], changes };
  }

  openLease(ttlMs: number, onEnded: () => void): Promise<Lease> {
    return this.#store.openLease(ttlMs, onEnded);
  }

  /** The store beneath stays open. */
  close(): Promise<void> {
    return Promise.resolve();
  }
}

function baseKeyOf(key: string): string {
  return BASE_PREFIX + key.slice(CLUSTER_PREFIX.length);
}

/**
 * A delta grows by some bytes with each change, and a new base costs the whole document:
 * the sum of both is least with a limit near the square root of its length.
 */
function deltaBytesMax(documentBytes: number): number {
  return 512 + 4 * Math.sqrt(documentBytes);
}
