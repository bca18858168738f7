/**
 * The cluster's store as a node knows it: everything in it, kept up to date. When the
 * store is out of reach, the node goes on with what it knows.
 */

import { sleep } from "../../base/sleep.ts";
import type { MessageLog } from "../../monitoring/log/log.ts";
import {
  type Change,
  type Entry,
  type Outcome,
  type Reading,
  type Store,
  StoreError,
  type Transaction,
  type Watch,
} from "./store.ts";

const RETRY_MS = 500;

/** An entry that takes the place of another, which must be as it was read. */
export interface Swap {
  readonly key: string;
  /** Of the other's last change; 0: there must be none. */
  readonly revision: number;
  /** `null` removes it. */
  readonly value: string | null;
}

/** A key and what it had last; `null`: it is gone. */
interface Known {
  readonly value: string | null;
  readonly revision: number;
}

/** A local replica of the whole store, kept current by a watch. */
export class StoreMirror {
  readonly #store: Store;
  readonly #log: Pick<MessageLog, "warning">;
  readonly #onChange: (keys: readonly string[], isOthers: boolean) => void;
  readonly #known = new Map<string, Known>();
  /** Revision up to which everything is known. */
  #revision = 0;
  /** How often the store was found to have lost something. */
  #lossCount = 0;
  #watch: Watch | undefined = undefined;
  #isClosed = false;

  /**
   * @param onChange is told of keys that have changed, in one transaction or since the
   * last reading. Unless `isOthers`, somebody here counts on what is known then, also
   * if it was known before
   */
  constructor(
    store: Store,
    log: Pick<MessageLog, "warning">,
    onChange: (keys: readonly string[], isOthers: boolean) => void,
  ) {
    this.#store = store;
    this.#log = log;
    this.#onChange = onChange;
  }

  /** The entry of a key, as far as is known. */
  get(key: string): Entry | undefined {
    const known = this.#known.get(key);
    return known === undefined || known.value === null
      ? undefined
      : { key, value: known.value, revision: known.revision };
  }

  /** Names behind a prefix, with what they have. */
  *under(prefix: string): Iterable<readonly [name: string, value: string]> {
    for (const [key, { value }] of this.#known) {
      if (value !== null && key.startsWith(prefix)) {
        yield [key.slice(prefix.length), value];
      }
    }
  }

  /** Whether anything can be said about what the store has. */
  get isRead(): boolean {
    return this.#revision > 0;
  }

  /** An entry as somebody else of this node has read or written it. */
  note({ key, value, revision }: Entry): void {
    this.#apply([{ key, value }], revision);
  }

  /** Reads everything as it is now. Rejects with `StoreError`. */
  async refresh(): Promise<void> {
    const before = this.#revision;
    const known = [...this.#known];
    const lossCount = this.#lossCount;
    const reading = await this.#store.read("");
    // It may be of the store as it was before the loss.
    if (lossCount !== this.#lossCount) return await this.refresh();
    // Readings are never older than the call.
    const isLost = reading.revision < before ||
      known.some(([key, one]) => contradicts(reading, key, one));
    if (isLost) this.#begin();
    this.#take(reading);
    if (isLost) this.#openWatch();
  }

  /** Reads one key as it is now, and everything only if the store has lost something. Rejects with `StoreError`. */
  async refreshKey(key: string): Promise<void> {
    const [before, known, lossCount] = [
      this.#revision,
      this.get(key),
      this.#lossCount,
    ];
    const reading = await this.#store.read(key);
    const entry = reading.entries.get(key);
    const isDoubtful = before === 0 || lossCount !== this.#lossCount ||
      reading.revision < before ||
      known !== undefined &&
        (entry === undefined || contradicts(reading, key, known));
    if (isDoubtful) await this.refresh();
    else if (entry !== undefined) this.note(entry);
  }

  /** `refresh`, which resolves to false if the store is out of reach. */
  async tryRefresh(): Promise<boolean> {
    try {
      await this.refresh();
      return true;
    } catch (error) {
      if (!(error instanceof StoreError)) throw error;
      return false;
    }
  }

  /** Everything that is known becomes older than anything that is to come. */
  #begin(): void {
    this.#log.warning(
      "The cluster store has lost changes that this node had already seen",
    );
    this.#lossCount++;
    this.#revision = 0;
    for (const [key, { value }] of this.#known) {
      this.#known.set(key, { value, revision: 0 });
    }
  }

  /** Follows the store from now on; resolves when it has been read for the first time. */
  async follow(): Promise<void> {
    for (let isFirst = true; !this.#isClosed; isFirst = false) {
      try {
        await this.refresh();
        break;
      } catch (error) {
        if (!(error instanceof StoreError)) throw error;
        if (isFirst) {
          this.#log.warning(
            `Cannot read the cluster store; continuing with the last known state: ${error.message}`,
          );
        }
      }
      await sleep(RETRY_MS);
    }
    this.#openWatch();
  }

  #openWatch(): void {
    this.#watch?.close();
    if (this.#isClosed) return;
    this.#watch = this.#store.watch("", this.#revision, {
      onCommit: ({ revision, changes }) => {
        this.#revision = Math.max(this.#revision, revision);
        this.#apply(changes, revision, true);
      },
      onForgotten: () => this.follow(),
      // If the store is still away, the watch says so again when it is back.
      onInterrupted: () => this.tryRefresh(),
    });
  }

  /** Tries a transaction once. */
  async commit(transaction: Transaction): Promise<Outcome> {
    const outcome = await this.#store.commit(transaction);
    if (outcome.kind === "done") {
      this.#apply(transaction.changes, outcome.revision);
    }
    return outcome;
  }

  /**
   * Replaces entries, all or none. False: somebody else was faster, and what they did
   * is known now. Resolves when the outcome is certain, however long that takes.
   * Rejects with `StoreError` if the store is out of reach and nothing has been done.
   * @param onRejected is told why the store refused, if nobody else was faster
   * @param isIndependent the entries depend on no other keys, so those need not be read again
   */
  async swap(
    swaps: readonly Swap[],
    onRejected?: (reason: string) => void,
    isIndependent = false,
  ): Promise<boolean> {
    const conditions = swaps.map(({ key, revision }) => ({ key, revision }));
    const changes = swaps.map(({ key, value }) => ({ key, value }));
    for (let isAsked = false;; isAsked = true) {
      const outcome = await this.commit({ conditions, changes });
      if (outcome.kind === "done") return true;
      if (outcome.kind === "refused" && !isAsked) {
        const isNarrow = isIndependent && swaps.length === 1;
        if (isNarrow) await this.refreshKey(swaps[0].key);
        if (!isNarrow || !this.#isOvertaken(swaps)) await this.refresh();
        if (!this.#isOvertaken(swaps)) onRejected?.(outcome.reason);
        return false;
      }
      // From here on it may have been executed, or may be at any time.
      if (!isAsked) {
        this.#log.warning(
          `The cluster store did not confirm a change; retrying: ${outcome.reason}`,
        );
      }
      await sleep(RETRY_MS);
      if (!await this.tryRefresh() || !this.#isOvertaken(swaps)) continue;
      return swaps.every(({ key, value }) =>
        (this.get(key)?.value ?? null) === value
      );
    }
  }

  /** Whether an entry has changed since, so that the request is over. */
  #isOvertaken(swaps: readonly Swap[]): boolean {
    return swaps.some(({ key, revision }) => this.revisionOf(key) !== revision);
  }

  /** Revision of an entry's last change, as far as is known; 0: there is none. */
  revisionOf(key: string): number {
    return this.get(key)?.revision ?? 0;
  }

  close(): void {
    this.#isClosed = true;
    this.#watch?.close();
  }

  #take({ revision, entries }: Reading): void {
    // Something newer is known already.
    if (revision < this.#revision) return;
    this.#revision = revision;
    const changed: string[] = [];
    for (const key of new Set([...this.#known.keys(), ...entries.keys()])) {
      const known = this.#known.get(key);
      // A change of this node's own, made since.
      if (known !== undefined && known.revision > revision) continue;
      const entry = entries.get(key);
      if (entry === undefined) this.#known.delete(key);
      else this.#known.set(key, entry);
      const before = known?.value ?? null;
      if (before !== (entry?.value ?? null)) changed.push(key);
    }
    this.#onChange(changed, false);
  }

  #apply(
    changes: readonly Change[],
    revision: number,
    isOthers = false,
  ): void {
    const newer = changes.filter(({ key }) =>
      (this.#known.get(key)?.revision ?? 0) < revision
    );
    for (const { key, value } of newer) {
      this.#known.set(key, { value, revision });
    }
    if (newer.length > 0 || !isOthers) {
      this.#onChange(newer.map(({ key }) => key), isOthers);
    }
  }
}

/** Whether a later reading shows that the store has lost a change, even if its revision has caught up. */
function contradicts(reading: Reading, key: string, known: Known): boolean {
  if (reading.revision < known.revision) return true;
  const entry = reading.entries.get(key);
  if (entry === undefined || entry.revision > known.revision) return false;
  return entry.revision < known.revision || entry.value !== known.value;
}
