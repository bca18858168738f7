/** The history of a whole etcd, which has no compaction by prefix. */

import type { EtcdMessage } from "./client.ts";
import { encode, type EtcdKeys, numberOf } from "./keys.ts";
import { StoreError, type StoreHistory } from "../store.ts";

const ALL_KEYS = { key: encode("\0"), range_end: encode("\0") };

/** Finds out whether an etcd is shared, and compacts its history. `ask` rejects with {@linkcode StoreError}. */
export function etcdHistory(
  ask: (path: string, message: EtcdMessage) => Promise<EtcdMessage>,
  keys: EtcdKeys,
): StoreHistory {
  async function isShared(): Promise<boolean> {
    const own = keys.under("");
    const outside = [
      { ...ALL_KEYS, range_end: own.key },
      { ...ALL_KEYS, key: own.range_end },
    ];
    try {
      for (const range of outside) {
        const request = { ...range, count_only: true };
        const { count } = await ask("/v3/kv/range", request);
        if (numberOf(count) > 0) return true;
      }
      return false;
    } catch (error) {
      // A user that is confined to its prefix cannot know.
      if (says(error, /permission denied/)) return true;
      throw error;
    }
  }

  async function compact(revision: number): Promise<void> {
    try {
      await ask("/v3/kv/compaction", { revision: String(revision) });
    } catch (error) {
      if (!says(error, /has been compacted/)) throw error;
    }
  }

  return { isShared, compact };
}

function says(error: unknown, pattern: RegExp): boolean {
  return error instanceof StoreError && pattern.test(error.message);
}
