/**
 * Compaction of a store that keeps every revision until it is told otherwise. A node
 * whose watch is behind the compacted revision reads everything again, so AiKv needs no
 * history. Other users of the same etcd may, and compaction is for all of its keys.
 */

import {
  probeRead,
  type Store,
  StoreError,
  type StoreHistory,
} from "./store.ts";

/** Values of `cluster-store-compaction`. */
export type CompactionPolicy = "auto" | "yes" | "no";

/** Dependencies of {@linkcode StoreCompactor}. */
export interface StoreCompactorParts {
  readonly store: Store;
  readonly log: { notice(text: string): void; warning(text: string): void };
  policy(): CompactionPolicy;
  /** Whether it is this node's job. Two that both think so do no harm. */
  isResponsible(): boolean;
}

const ROUND_MS = 10_000;
/** Rounds of history that stay in a shared store: five minutes. */
const SHARED_ROUNDS = 30;
/** Fewer revisions are not worth a compaction. */
const REVISIONS_MIN = 100;

const SHARED =
  "AiKv does not compact etcd, because other applications may have keys in it. Either run etcd with --auto-compaction-retention and set cluster-store-compaction to no, or set cluster-store-compaction to yes";

/** Compacts the store's history at intervals, if that is allowed. */
export class StoreCompactor {
  readonly #parts: StoreCompactorParts;
  /** The store's revision at the latest rounds, the oldest first. */
  #revisions: number[] = [];
  #compacted = 0;
  /** The latest line in the log, which is not repeated. */
  #logged = "";
  #timer: ReturnType<typeof setInterval> | undefined = undefined;

  constructor(parts: StoreCompactorParts) {
    this.#parts = parts;
  }

  start(): void {
    if (this.#parts.store.history === undefined) return;
    this.#timer = setInterval(() => this.runRound(), ROUND_MS);
  }

  /** Compacts up to the revision of an earlier round, if that is due. */
  async runRound(): Promise<void> {
    const { isResponsible, policy, store } = this.#parts;
    if (store.history === undefined || policy() === "no") return;
    if (!isResponsible()) return;
    try {
      this.#note(await probeRead(store));
    } catch (error) {
      // The node's health check reports it.
      if (error instanceof StoreError) return;
      throw error;
    }
    try {
      await this.#compact(store.history);
    } catch (error) {
      if (!(error instanceof StoreError)) throw error;
      const text = `Cannot compact the cluster store: ${error.message}`;
      this.#logOnce("warning", text);
    }
  }

  #note(revision: number): void {
    if (revision < (this.#revisions.at(-1) ?? 0)) {
      // It was wiped or restored.
      this.#revisions = [];
      this.#compacted = 0;
    }
    this.#revisions = [...this.#revisions.slice(-SHARED_ROUNDS), revision];
  }

  async #compact(history: StoreHistory): Promise<void> {
    const dueBefore = (rounds: number) => {
      const revision = this.#revisions.at(-1 - rounds) ?? 0;
      return revision - this.#compacted >= REVISIONS_MIN ? revision : undefined;
    };
    if (dueBefore(1) === undefined) return;
    const isShared = await history.isShared();
    if (isShared && this.#parts.policy() !== "yes") {
      return this.#logOnce("notice", SHARED);
    }
    const revision = dueBefore(isShared ? SHARED_ROUNDS : 1);
    if (revision === undefined) return;
    await history.compact(revision);
    this.#compacted = revision;
    this.#logged = "";
  }

  #logOnce(level: "notice" | "warning", text: string): void {
    if (text !== this.#logged) this.#parts.log[level](text);
    this.#logged = text;
  }

  close(): void {
    clearInterval(this.#timer);
  }
}
