/** The history of a whole etcd, which has no compaction by prefix. */

import type { EtcdMessage } from "./client.ts";
import { encode, type EtcdKeys, numberOf } from "./keys.ts";
import { StoreError, type StoreHistory } from "../store.ts";

const ALL_KEYS = { key: encode("\0"), range_end: encode("\0") };

/** Reads the revision of an etcd, and compacts its history. */
export class EtcdHistory implements StoreHistory {
  readonly #ask: (path: string, message: EtcdMessage) => Promise<EtcdMessage>;
  readonly #keys: EtcdKeys;

  /** @param ask rejects with {@linkcode StoreError} */
  constructor(
    ask: (path: string, message: EtcdMessage) => Promise<EtcdMessage>,
    keys: EtcdKeys,
  ) {
    this.#ask = ask;
    this.#keys = keys;
  }

  async isShared(): Promise<boolean> {
    const own = this.#keys.under("");
    const outside = [
      { ...ALL_KEYS, range_end: own.key },
      { ...ALL_KEYS, key: own.range_end },
    ];
    try {
      for (const range of outside) {
        const request = { ...range, count_only: true };
        const { count } = await this.#ask("/v3/kv/range", request);
        if (numberOf(count) > 0) return true;
      }
      return false;
    } catch (error) {
      // A user that is confined to its prefix cannot know.
      if (says(error, /permission denied/)) return true;
      throw error;
    }
  }

  async compact(revision: number): Promise<void> {
    try {
      await this.#ask("/v3/kv/compaction", { revision: String(revision) });
    } catch (error) {
      if (!says(error, /has been compacted/)) throw error;
    }
  }
}

function says(error: unknown, pattern: RegExp): boolean {
  return error instanceof StoreError && pattern.test(error.message);
}
