/**
 * Keys, revisions and leases of a store that AiKv keeps itself, in memory or in
 * files. What somebody asks for becomes a step; the same steps make the same table
 * everywhere.
 */

import { STORE_HISTORY_MAX } from "../../base/limits.ts";
import type {
  Commit,
  Condition,
  Entry,
  Reading,
  Transaction,
  Watch,
  Watcher,
} from "./store.ts";

/** A key and its new value; `null` removes it. */
interface StepChange {
  readonly key: string;
  readonly value: string | null;
  readonly leaseId?: string;
}

/** A lease, and how long it lasts when its owner is gone. */
export interface LeaseTerms {
  readonly id: string;
  readonly ttlMs: number;
}

/** All that happens at a revision. Without a change, that is the one before. */
export interface Step {
  readonly revision: number;
  readonly changes: readonly StepChange[];
  readonly begun?: LeaseTerms;
  /** Id of a lease that ends. */
  readonly ended?: string;
}

/** A whole table without its history. */
export interface TableImage {
  readonly revision: number;
  readonly items: readonly Item[];
  readonly leases: readonly LeaseTerms[];
}

interface Item extends Entry {
  readonly leaseId?: string;
}

interface TableWatch {
  readonly prefix: string;
  readonly watcher: Watcher;
  /** All changes up to this revision have been told. */
  after: number;
}

/** Revision of an empty store, as etcd's. */
const FIRST_REVISION = 1;

/** The deterministic state machine of a store's keys, revisions and leases. */
export class StoreTable {
  #revision = FIRST_REVISION;
  #items = new Map<string, Item>();
  #leases = new Map<string, LeaseTerms>();
  /** Steps that changed keys, the latest last. */
  #history: Step[] = [];
  /** Changes after this revision are all in the history. */
  #forgotten = FIRST_REVISION;
  readonly #watches = new Set<TableWatch>();
  #isTelling = false;

  constructor(image?: TableImage) {
    if (image !== undefined) this.load(image);
  }

  get revision(): number {
    return this.#revision;
  }

  get leases(): ReadonlyMap<string, LeaseTerms> {
    return this.#leases;
  }

  image(): TableImage {
    return {
      revision: this.#revision,
      items: [...this.#items.values()],
      leases: [...this.#leases.values()],
    };
  }

  /** Becomes another table, whose history is not known. */
  load(image: TableImage): void {
    this.#revision = image.revision;
    this.#items = new Map(image.items.map((item) => [item.key, item]));
    this.#leases = new Map(image.leases.map((terms) => [terms.id, terms]));
    this.#history = [];
    this.#forgotten = image.revision;
    this.#tellLater();
  }

  read(prefix: string): Reading {
    const entries = new Map<string, Entry>();
    for (const { key, value, revision } of this.#items.values()) {
      if (key.startsWith(prefix)) entries.set(key, { key, value, revision });
    }
    return { revision: this.#revision, entries };
  }

  // ------------------------------------------------------------------ steps

  /** The step that a transaction amounts to, or why it is refused. */
  planCommit({ conditions, changes }: Transaction): Step | string {
    const broken = conditions.find((condition) => !this.#holds(condition));
    if (broken !== undefined) return `${broken.key} has changed`;
    const orphan = changes.find(({ lease }) =>
      lease !== undefined && !this.#leases.has(lease.id)
    );
    if (orphan !== undefined) return `the lease of ${orphan.key} has expired`;
    return this.#stepOf(
      changes.map(({ key, value, lease }) => ({
        key,
        value,
        ...lease !== undefined && { leaseId: lease.id },
      })),
    );
  }

  planBeginning(begun: LeaseTerms): Step {
    return { revision: this.#revision, changes: [], begun };
  }

  /** Also of a lease that has ended already. */
  planEnd(leaseId: string): Step {
    const bound = [...this.#items.values()]
      .filter((item) => item.leaseId === leaseId)
      .map(({ key }) => ({ key, value: null }));
    return { ...this.#stepOf(bound), ended: leaseId };
  }

  #holds(condition: Condition): boolean {
    const item = this.#items.get(condition.key);
    return "value" in condition
      ? item?.value === condition.value
      : (item?.revision ?? 0) === condition.revision;
  }

  /** Removing what is absent is no change, and alone no revision. */
  #stepOf(wanted: readonly StepChange[]): Step {
    const changes = wanted.filter(({ key, value }) =>
      value !== null || this.#items.has(key)
    );
    return { revision: this.#revisionAfter(changes), changes };
  }

  #revisionAfter(changes: readonly StepChange[]): number {
    return this.#revision + (changes.length > 0 ? 1 : 0);
  }

  /** Takes the next step; watchers hear of it after the caller's turn. */
  apply(step: Step): void {
    const { revision, changes, begun, ended } = step;
    if (revision !== this.#revisionAfter(changes)) {
      throw new Error(`revision ${revision} after ${this.#revision}`);
    }
    for (const { key, value, leaseId } of changes) {
      if (value === null) this.#items.delete(key);
      else this.#items.set(key, { key, value, revision, leaseId });
    }
    if (begun !== undefined) this.#leases.set(begun.id, begun);
    if (ended !== undefined) this.#leases.delete(ended);
    if (changes.length === 0) return;
    this.#revision = revision;
    this.#history.push(step);
    // Now and then, since it moves all that is left.
    if (this.#history.length >= 2 * STORE_HISTORY_MAX) {
      this.forget(this.#history[STORE_HISTORY_MAX - 1].revision);
    }
    this.#tellLater();
  }

  // ---------------------------------------------------------------- history

  /** Drops the history up to a revision, that included. */
  forget(revision: number): void {
    this.#history = this.#history.filter((step) => step.revision > revision);
    this.#forgotten = Math.max(this.#forgotten, revision);
  }

  /** The steps after a revision; `undefined` if not all are known any more, or it is of another store. */
  since(revision: number): readonly Step[] | undefined {
    if (revision < this.#forgotten || revision > this.#revision) {
      return undefined;
    }
    const known = this.#history.findLastIndex((step) =>
      step.revision <= revision
    );
    return this.#history.slice(known + 1);
  }

  watch(prefix: string, after: number, watcher: Watcher): Watch {
    const watch = { prefix, after, watcher };
    this.#watches.add(watch);
    this.#tellLater();
    return { close: () => void this.#watches.delete(watch) };
  }

  /** In a turn of its own, so that a watcher that throws breaks nothing half done. */
  #tellLater(): void {
    if (this.#isTelling || this.#watches.size === 0) return;
    this.#isTelling = true;
    queueMicrotask(() => {
      this.#isTelling = false;
      for (const watch of [...this.#watches]) this.#advance(watch);
    });
  }

  /** Tells a watcher of all that has happened since it was told last. */
  #advance(watch: TableWatch): void {
    if (!this.#watches.has(watch)) return;
    const steps = this.since(watch.after);
    if (steps === undefined) {
      this.#watches.delete(watch);
      return watch.watcher.onForgotten();
    }
    for (const step of steps) {
      // A watcher may close its watch.
      if (!this.#watches.has(watch)) return;
      watch.after = step.revision;
      const commit = commitOf(step, watch.prefix);
      if (commit.changes.length > 0) watch.watcher.onCommit(commit);
    }
  }
}

function commitOf({ revision, changes }: Step, prefix: string): Commit {
  return {
    revision,
    changes: changes.filter(({ key }) => key.startsWith(prefix))
      .map(({ key, value }) => ({ key, value })),
  };
}
