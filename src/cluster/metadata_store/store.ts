/**
 * The cluster's store: a few keys with texts, which say who leads which shard, who
 * is in sync, and which shard owns a slot. Whatever is changed there is changed by
 * compare-and-swap, in an order that all see alike.
 *
 * Every transaction that changes something gets the next revision, and a key has
 * the revision of its last change. So a condition on the revision of a key says
 * "as I have read it", and a reading says from where on to watch.
 */

import { STORE_OPERATIONS_MAX } from "../../base/limits.ts";

/** A key that is there. Keys and values are well-formed Unicode. */
export interface Entry {
  readonly key: string;
  readonly value: string;
  /** Revision of its last change. */
  readonly revision: number;
}

/** All entries under a prefix, at one moment. */
export interface Reading {
  /** Revision of the whole store at that moment; at least 1. */
  readonly revision: number;
  readonly entries: ReadonlyMap<string, Entry>;
}

/** A key is as it was at this revision (0: it is absent), or has this value. */
export type Condition =
  | { readonly key: string; readonly revision: number }
  | { readonly key: string; readonly value: string };

/** A new value of a key, or `null`: it is to be absent. */
export interface Change {
  readonly key: string;
  readonly value: string | null;
  /** The key goes when this {@linkcode Lease} ends. Without one it stays, also if it had one. */
  readonly lease?: { readonly id: string };
}

/** Changes that happen together if all conditions hold, or not at all. */
export interface Transaction {
  readonly conditions: readonly Condition[];
  /** At least one, each of another key. */
  readonly changes: readonly Change[];
}

/** Result of a transaction. */
export type Outcome =
  /** Executed; the keys that it changed have this revision. */
  | { readonly kind: "done"; readonly revision: number }
  /**
   * Not executed, and never to be: a condition does not hold, a lease has ended,
   * or nobody has taken it. If the same transaction had been sent before with an
   * unknown outcome, this says nothing of that one: it may be why a condition does
   * not hold.
   */
  | { readonly kind: "refused"; readonly reason: string }
  /**
   * Executed or not, or to be executed later, for any time to come: until the
   * revision of a key in its conditions has moved.
   */
  | { readonly kind: "unknown"; readonly reason: string };

/** Changes of one transaction to keys under a watched prefix. */
export interface Commit {
  readonly revision: number;
  readonly changes: readonly {
    readonly key: string;
    readonly value: string | null;
  }[];
}

/** Hears of changes. */
export interface Watcher {
  /** Called for each transaction, in their order, none left out. */
  onCommit(commit: Commit): void;
  /**
   * The store has forgotten some of the changes, or cannot say whether there were
   * any: read anew, and watch from there. Ends the watch.
   */
  onForgotten(): void;
  /**
   * The connection to the store was lost, or has been made again. The store may have
   * been wiped or restored meanwhile, which only a reading shows.
   */
  onInterrupted?(): void;
}

/** Ends with the store at the latest. */
export interface Watch {
  close(): void;
}

/**
 * Keeps keys for as long as its owner runs. The store object keeps it alive. It is
 * no lock: it may have ended before its owner hears of it.
 */
export interface Lease {
  readonly id: string;
  /** Ends it now, and with it its keys; if the store cannot be reached, it ends by itself. */
  release(): Promise<void>;
}

/** Old revisions of a store that keeps them. Both methods reject with {@linkcode StoreError}. */
export interface StoreHistory {
  /** Whether others have keys in it, or may have: they lose their history, too. */
  isShared(): Promise<boolean>;
  /** Drops the history before a revision. */
  compact(revision: number): Promise<void>;
}

/** A linearizable key-value store with transactions, watches and leases. */
export interface Store {
  /** Present if the store does not drop old revisions by itself. */
  readonly history?: StoreHistory;
  /**
   * Why it would not take a change, if so; changes nothing. Rejects with
   * {@linkcode StoreError} if there is no answer.
   */
  probeWrite?(): Promise<string | undefined>;
  /** Entries whose keys begin with `prefix`, no older than the call. Rejects with {@linkcode StoreError}. */
  read(prefix: string): Promise<Reading>;
  /** Tries once. */
  commit(transaction: Transaction): Promise<Outcome>;
  /**
   * Tells of changes after revision `after`, that of a {@linkcode Reading} mostly.
   * Goes on by itself when the store was out of reach.
   */
  watch(prefix: string, after: number, watcher: Watcher): Watch;
  /**
   * A lease that ends about `ttlMs` after its owner is gone, at the latest. Rejects
   * with {@linkcode StoreError}.
   * @param onEnded the lease has ended without having been released
   */
  openLease(ttlMs: number, onEnded: () => void): Promise<Lease>;
  /** Ends watches, and no longer keeps leases alive. */
  close(): Promise<void>;
}

/** The store cannot be read, or not be used at all; the message is for people. */
export class StoreError extends Error {
  override readonly name = "StoreError";
}

/** A later release has written the store in a format that this one does not read. */
export class NewerStoreError extends StoreError {}

/** Throws where a transaction is none: an error of whoever made it. */
export function assertTransaction(transaction: Transaction): void {
  const { conditions, changes } = transaction;
  const keys = new Set(changes.map(({ key }) => key));
  // Without a change, etcd would answer from what one member has, however old.
  const isOne = changes.length > 0 && keys.size === changes.length &&
    changes.length <= STORE_OPERATIONS_MAX &&
    conditions.length <= STORE_OPERATIONS_MAX;
  if (!isOne) {
    throw new Error(
      `a transaction of ${conditions.length} conditions and ${changes.length} changes of ${keys.size} keys`,
    );
  }
}

/** A key that no node writes. */
const PROBE_KEY = "store-id";

/** The store's revision, by a small reading. Rejects with {@linkcode StoreError}. */
export async function probeRead(store: Store): Promise<number> {
  return (await store.read(PROBE_KEY)).revision;
}
