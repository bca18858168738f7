/**
 * The cluster's store with delta encoding of documents. Its user reads and writes whole
 * documents of format 1. While a long one changes in quick succession, as in a reshard,
 * the store gets deltas of format 2 instead (src/cluster/topology/document_delta.ts).
 *
 * 1. Every change writes the document's own key, so conditions on its revision hold as ever.
 * 2. A base changes only in a transaction that writes the document's key.
 * 3. Deltas are written only while all nodes of the document run, and every running node
 *    of the store has announced that it reads them.
 * 4. When the changes stop, or a node appears that does not read deltas, the document is
 *    written whole again. So a store at rest holds format 1 only.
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
import { writableFormats } from "../topology/formats.ts";
import {
  ALIVE_PREFIX,
  aliveKey,
  BASE_PREFIX,
  CLUSTER_PREFIX,
} from "../topology/store_keys.ts";

const DELTA_FORMAT = 2;
/** Shorter documents are always written whole. */
const DOCUMENT_BYTES_MIN = 2048;
/** Changes that are further apart are written whole; so long after its delta, the writer folds it. */
const BURST_MS = 5000;
/** Other nodes fold a delta after so long, in case its writer is gone. */
const ORPHAN_MS = 15_000;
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

/** See the top of the file. Only the whole store can be read and watched. */
export class DeltaStore implements Store {
  readonly #store: Store;
  readonly #clock: Pick<Clock, "monotonicMs">;
  /** By the key of the document. */
  readonly #heads = new Map<string, Head>();
  readonly #foldTimers = new Map<string, ReturnType<typeof setTimeout>>();
  /** By digest, the most recently stored last. */
  readonly #bases = new Map<string, DeltaBase>();
  /** The formats that each running node reads, by its `alive/` key. */
  readonly #readers = new Map<string, string>();
  /** The latest revision that is known of the store. */
  #revision = 0;
  #isClosed = false;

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
    this.#foldForOldNodes();
    return { revision, entries };
  }

  #forgetAllBut(entries: Reading["entries"], revision: number): void {
    this.#revision = revision;
    this.#readers.clear();
    for (const [key, head] of this.#heads) {
      if (entries.get(key)?.revision !== head.revision) this.#forget(key);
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
    this.#foldForOldNodes();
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

  /** Keeps track of which nodes run, and of how documents are stored. */
  #note({ key, value }: Change, revision: number): void {
    if (key.startsWith(ALIVE_PREFIX)) {
      if (value === null) this.#readers.delete(key);
      else this.#readers.set(key, value);
    }
    if (!key.startsWith(CLUSTER_PREFIX)) return;
    if (revision <= (this.#heads.get(key)?.revision ?? 0)) return;
    this.#forget(key);
    const text = value ?? "";
    const base = this.#bases.get(parseDelta(text)?.base ?? "");
    const seenMs = this.#clock.monotonicMs();
    this.#heads.set(key, { revision, seenMs, delta: base && { text, base } });
    if (base !== undefined) this.#foldLater(key, ORPHAN_MS);
  }

  #forget(key: string): void {
    this.#heads.delete(key);
    clearTimeout(this.#foldTimers.get(key));
    this.#foldTimers.delete(key);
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
    if (outcome.kind !== "done") return outcome;
    const { revision } = outcome;
    const changes = transaction.changes
      .filter(({ key }) => !key.startsWith(ALIVE_PREFIX));
    this.#decodeCommit({ revision, changes });
    for (const { key } of changes) {
      const head = this.#heads.get(key);
      if (head?.delta && head.revision === revision) {
        this.#foldLater(key, BURST_MS);
      }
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
    if (value === null || !isInBurst || !this.#suitsDeltas(value)) {
      return { conditions: [], changes: wholeChanges(change) };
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

  #suitsDeltas(document: string): boolean {
    if (document.length < DOCUMENT_BYTES_MIN || this.#hasOldNodes) return false;
    const shards: Record<string, { readonly nodes: readonly string[] }> =
      JSON.parse(document).shards;
    return Object.values(shards).every(({ nodes }) =>
      nodes.every((node) => this.#readers.has(aliveKey(node)))
    );
  }

  get #hasOldNodes(): boolean {
    return writableFormats(this.#readers.values()).document < DELTA_FORMAT;
  }

  // -------------------------------------------------------------------- folding

  #foldForOldNodes(): void {
    if (this.#foldTimers.size === 0 || !this.#hasOldNodes) return;
    for (const key of this.#foldTimers.keys()) this.#foldLater(key, 0);
  }

  #foldLater(key: string, delayMs: number): void {
    if (this.#isClosed) return;
    clearTimeout(this.#foldTimers.get(key));
    this.#foldTimers.set(key, setTimeout(() => this.#fold(key), delayMs));
  }

  /** Writes a document whole that is stored as a delta. */
  async #fold(key: string): Promise<void> {
    this.#foldTimers.delete(key);
    const head = this.#heads.get(key);
    if (head?.delta === undefined) return;
    const { text, base } = head.delta;
    const document = base.decode(parseDelta(text)!);
    const { kind } = await this.#write({
      conditions: [{ key, revision: head.revision }, { key, value: text }],
      changes: wholeChanges({ key, value: document }),
    });
    if (kind === "done" || this.#heads.get(key) !== head) return;
    this.#foldLater(key, ORPHAN_MS);
  }

  openLease(ttlMs: number, onEnded: () => void): Promise<Lease> {
    return this.#store.openLease(ttlMs, onEnded);
  }

  /** Folds what is left, since this may be the last node. The store beneath stays open. */
  async close(): Promise<void> {
    this.#isClosed = true;
    for (const timer of this.#foldTimers.values()) clearTimeout(timer);
    const keys = [...this.#foldTimers.keys()];
    await Promise.all(keys.map((key) => this.#fold(key)));
  }
}

function baseKeyOf(key: string): string {
  return BASE_PREFIX + key.slice(CLUSTER_PREFIX.length);
}

function wholeChanges(change: Change): readonly Change[] {
  return [change, { key: baseKeyOf(change.key), value: null }];
}

/**
 * A delta grows by some bytes with each change, and a new base costs the whole document:
 * the sum of both is least with a limit near the square root of its length.
 */
function deltaBytesMax(documentBytes: number): number {
  return 512 + 4 * Math.sqrt(documentBytes);
}
