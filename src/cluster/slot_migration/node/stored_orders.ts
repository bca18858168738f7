/**
 * Imports that a shard was asked for, one key each in the cluster's store, so that the
 * shard's next leader continues them. Each write is fenced by the shard's record: it cannot
 * take effect once another node has been elected, however long the request is delayed.
 */

import { sleep } from "../../../base/sleep.ts";
import { parseRecord } from "../../election/record.ts";
import { importsPrefix, shardKey } from "../../topology/store_keys.ts";
import type { StoreMirror } from "../../metadata_store/store_mirror.ts";
import type { ClusterView } from "../../topology/view.ts";

/** Pause before the store is asked again. */
const RETRY_MS = 200;

/** A change of one order that the store has not confirmed. */
interface PendingChange {
  readonly shard: string;
  /** Null removes the order. */
  text: string | null;
  readonly waiting: ((isStored: boolean) => void)[];
}

/** Reads a shard's orders from the store's mirror, and writes them one at a time. */
export class StoredOrders {
  readonly #mirror: StoreMirror;
  readonly #view: () => ClusterView;
  /** By key. */
  readonly #pending = new Map<string, PendingChange>();
  #isWriting = false;

  constructor(mirror: StoreMirror, view: () => ClusterView) {
    this.#mirror = mirror;
    this.#view = view;
  }

  /** The texts of a shard's orders by migration ID, as they will be after the pending changes. */
  of(shard: string): ReadonlyMap<string, string> {
    const prefix = importsPrefix(shard);
    const orders = new Map(this.#mirror.under(prefix));
    for (const [key, change] of this.#pending) {
      if (change.shard !== shard) continue;
      const move = key.slice(prefix.length);
      if (change.text === null) orders.delete(move);
      else orders.set(move, change.text);
    }
    return orders;
  }

  /**
   * Stores an order, or removes it. Resolves to true when the store has this change or a
   * later one, and to false if this node stops being the shard's master first.
   */
  set(shard: string, move: string, text: string | null): Promise<boolean> {
    const key = importsPrefix(shard) + move;
    const change = this.#pending.get(key) ?? { shard, text, waiting: [] };
    change.text = text;
    this.#pending.set(key, change);
    return new Promise((resolve) => {
      change.waiting.push(resolve);
      if (!this.#isWriting) this.#writeAll();
    });
  }

  async #writeAll(): Promise<void> {
    this.#isWriting = true;
    while (this.#pending.size > 0) {
      const [[key, { shard, text }]] = this.#pending;
      const { isMaster, myShard } = this.#view();
      if (!isMaster || myShard.id !== shard) this.#settle(key, false);
      else if (!await this.#write(shard, key, text)) await sleep(RETRY_MS);
      else if (this.#pending.get(key)?.text === text) this.#settle(key, true);
    }
    this.#isWriting = false;
  }

  async #write(
    shard: string,
    key: string,
    value: string | null,
  ): Promise<boolean> {
    const record = this.#mirror.get(shardKey(shard));
    const leader = record && parseRecord(record.value)?.leader?.node;
    if (record === undefined || leader !== this.#view().me) return false;
    const { kind } = await this.#mirror.commit({
      conditions: [{ key: record.key, value: record.value }],
      changes: [{ key, value }],
    });
    if (kind === "done") return true;
    // This leader's own journal changes the record too, which is no reason to pause.
    const hasChanged = this.#mirror.get(record.key)?.value !== record.value;
    return hasChanged && await this.#write(shard, key, value);
  }

  #settle(key: string, isStored: boolean): void {
    const { waiting } = this.#pending.get(key)!;
    this.#pending.delete(key);
    for (const resolve of waiting) resolve(isStored);
  }

  /** Gives up the pending changes. */
  abandon(): void {
    for (const key of this.#pending.keys()) this.#settle(key, false);
  }
}
