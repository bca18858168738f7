/**
 * A store in memory, for simulations: one database, and a store object for each
 * process that uses it, over a link that may be slow or lose what it carries.
 */

import { sleep } from "../../src/base/sleep.ts";
import { KeptLeases } from "../../src/cluster/metadata_store/kept_lease.ts";
import {
  assertTransaction,
  type Lease,
  type Outcome,
  type Reading,
  type Store,
  StoreError,
  type Transaction,
  type Watch,
  type Watcher,
} from "../../src/cluster/metadata_store/store.ts";
import {
  StoreTable,
  type TableImage,
} from "../../src/cluster/metadata_store/table.ts";

/** Way between a process and the database. */
export interface MemoryLink {
  /** Resolves when a message has arrived at the other side; rejects if it never will. */
  carry(to: "database" | "process"): Promise<void>;
}

/** How a process reaches the database. */
export interface MemoryStoreOptions {
  /** By default one that carries everything at once. */
  readonly link?: MemoryLink;
  /** Time after which the store no longer waits for an answer. */
  readonly answerMsMax?: number;
}

const DIRECT: MemoryLink = { carry: () => Promise.resolve() };
const ANSWER_MS_MAX = 3000;
/** Pause before a change is sent again to somebody who watches. */
const RETRY_MS = 100;

/** The data of all {@linkcode MemoryStore}s that are one store. */
export class MemoryDatabase {
  readonly table = new StoreTable();
  /** By the ids of leases: what ends them. */
  readonly #timers = new Map<string, ReturnType<typeof setTimeout>>();
  #lastLease = 0;
  /** Called when the database has been restored. */
  readonly onRestored = new Set<() => void>();

  /** Restarts from a snapshot, as etcd does: its leases get their full time again. */
  restore(image: TableImage): void {
    for (const timer of this.#timers.values()) clearTimeout(timer);
    this.#timers.clear();
    this.table.load(image);
    for (const { id } of image.leases) this.renewLease(id);
    for (const notify of this.onRestored) notify();
  }

  commit(transaction: Transaction): Outcome {
    const step = this.table.planCommit(transaction);
    if (typeof step === "string") return { kind: "refused", reason: step };
    this.table.apply(step);
    return { kind: "done", revision: step.revision };
  }

  openLease(ttlMs: number): string {
    const id = String(++this.#lastLease);
    this.table.apply(this.table.planBeginning({ id, ttlMs }));
    this.renewLease(id);
    return id;
  }

  renewLease(id: string): boolean {
    const terms = this.table.leases.get(id);
    if (terms === undefined) return false;
    clearTimeout(this.#timers.get(id));
    this.#timers.set(id, setTimeout(() => this.endLease(id), terms.ttlMs));
    return true;
  }

  endLease(id: string): void {
    clearTimeout(this.#timers.get(id));
    this.#timers.delete(id);
    this.table.apply(this.table.planEnd(id));
  }

  /** Ends all leases, and with them their timers. */
  close(): void {
    for (const id of [...this.#timers.keys()]) this.endLease(id);
  }
}

export class MemoryStore implements Store {
  readonly #database: MemoryDatabase;
  readonly #link: MemoryLink;
  readonly #answerMsMax: number;
  readonly #watches = new Set<Watch>();
  readonly #leases = new KeptLeases({
    renew: (id) => this.#ask(() => this.#database.renewLease(id)),
    release: (id) => this.#ask(() => this.#database.endLease(id)),
  });

  constructor(database: MemoryDatabase, options: MemoryStoreOptions = {}) {
    this.#database = database;
    this.#link = options.link ?? DIRECT;
    this.#answerMsMax = options.answerMsMax ?? ANSWER_MS_MAX;
  }

  read(prefix: string): Promise<Reading> {
    return this.#ask(() => this.#database.table.read(prefix));
  }

  async commit(transaction: Transaction): Promise<Outcome> {
    assertTransaction(transaction);
    try {
      return await this.#ask(() => this.#database.commit(transaction));
    } catch (error) {
      if (!(error instanceof StoreError)) throw error;
      return { kind: "unknown", reason: error.message };
    }
  }

  watch(prefix: string, after: number, watcher: Watcher): Watch {
    let isClosed = false;
    let last = Promise.resolve();
    const deliver = (tell: () => void) => {
      last = last.then(async () => {
        while (!isClosed && !await this.#arrives("process")) {
          await sleep(RETRY_MS);
        }
        if (!isClosed) tell();
      });
    };
    let restoreCount = 0;
    const source = this.#database.table.watch(prefix, after, {
      onCommit: (commit) => {
        const before = restoreCount;
        // Changes under way are lost with the connection.
        deliver(() => before === restoreCount && watcher.onCommit(commit));
      },
      onForgotten: () =>
        deliver(() => {
          watch.close();
          watcher.onForgotten();
        }),
    });
    const interrupt = () => {
      restoreCount++;
      deliver(() => watcher.onInterrupted?.());
    };
    this.#database.onRestored.add(interrupt);
    const watch = {
      close: () => {
        isClosed = true;
        this.#database.onRestored.delete(interrupt);
        source.close();
        this.#watches.delete(watch);
      },
    };
    this.#watches.add(watch);
    return watch;
  }

  async openLease(ttlMs: number, onEnded: () => void): Promise<Lease> {
    const id = await this.#ask(() => this.#database.openLease(ttlMs));
    return this.#leases.keep(id, ttlMs, onEnded);
  }

  close(): Promise<void> {
    for (const watch of [...this.#watches]) watch.close();
    this.#leases.abandon();
    return Promise.resolve();
  }

  #arrives(to: "database" | "process"): Promise<boolean> {
    return this.#link.carry(to).then(() => true, () => false);
  }

  /** Runs `act` at the database; that may happen after the caller has given up. */
  async #ask<T>(act: () => T): Promise<T> {
    let timer: ReturnType<typeof setTimeout> | undefined = undefined;
    const silence = new Promise<never>((_, reject) => {
      timer = setTimeout(
        () => reject(new StoreError("the store is not responding")),
        this.#answerMsMax,
      );
    });
    const answer = async () => {
      if (!await this.#arrives("database")) return await silence;
      const result = act();
      return await this.#arrives("process") ? result : await silence;
    };
    try {
      return await Promise.race([answer(), silence]);
    } finally {
      clearTimeout(timer);
    }
  }
}
