/**
 * Imports that a shard was asked for, one key each in the cluster's store, so that
 * whoever leads the shard next goes on with them.
 */

import { importsPrefix } from "../../topology/store_keys.ts";
import type { StoreMirror } from "../../metadata_store/store_mirror.ts";

/** Pause before the store is asked again. */
const RETRY_MS = 200;

/** See the top of the file. */
export class StoredOrders {
  readonly #mirror: StoreMirror;
  /** Changes that the store has not confirmed, by key; null removes the key. */
  readonly #pending = new Map<string, string | null>();
  #isWriting = false;

  constructor(mirror: StoreMirror) {
    this.#mirror = mirror;
  }

  /** Texts of a shard's orders, except those that are being removed. */
  of(shard: string): readonly string[] {
    const prefix = importsPrefix(shard);
    return [...this.#mirror.under(prefix)]
      .filter(([move]) => this.#pending.get(prefix + move) !== null)
      .map(([, text]) => text);
  }

  /** Stores an order, or removes it, as soon as the store answers. */
  set(shard: string, move: string, text: string | null): void {
    this.#pending.set(importsPrefix(shard) + move, text);
    if (!this.#isWriting) this.#write();
  }

  async #write(): Promise<void> {
    this.#isWriting = true;
    while (this.#pending.size > 0) {
      const [[key, value]] = this.#pending;
      const changes = [{ key, value }];
      const { kind } = await this.#mirror.commit({ conditions: [], changes });
      if (kind !== "done") {
        await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
      } else if (this.#pending.get(key) === value) this.#pending.delete(key);
    }
    this.#isWriting = false;
  }

  close(): void {
    this.#pending.clear();
  }
}
