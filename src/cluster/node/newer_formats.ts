/**
 * Finds entries of the store that a later release has written in a format that this one
 * does not read. A node meets them when it is downgraded, or is started with an old program.
 */

import { jsonObject } from "../json_object.ts";
import type { StoreMirror } from "../metadata_store/store_mirror.ts";
import {
  FORMATS,
  newerFormatOf,
  newerFormatText,
} from "../topology/formats.ts";
import {
  CLUSTER_PREFIX,
  clusterKey,
  SHARD_PREFIX,
  shardKey,
  STORE_FORMAT_KEY,
} from "../topology/store_keys.ts";

/** The entries of the store that have a newer format, of whichever cluster. */
export class NewerFormats {
  /** Messages for people, by the key of the entry. */
  readonly #problems = new Map<string, string>();

  /** Examines keys that have changed. Returns whether that has changed the findings. */
  note(mirror: Pick<StoreMirror, "get">, keys: readonly string[]): boolean {
    let hasChanged = false;
    for (const key of keys) {
      const entry = mirror.get(key);
      const problem = entry && problemOf(key, entry.value);
      hasChanged ||= problem !== this.#problems.get(key);
      if (problem === undefined) this.#problems.delete(key);
      else this.#problems.set(key, problem);
    }
    return hasChanged;
  }

  /** Why a node cannot read the state of its cluster; undefined if it can. */
  problemOf(cluster: string, shards: Iterable<string>): string | undefined {
    if (this.#problems.size === 0) return undefined;
    return [STORE_FORMAT_KEY, clusterKey(cluster), ...[...shards].map(shardKey)]
      .map((key) => this.#problems.get(key))
      .find((problem) => problem !== undefined);
  }
}

function problemOf(key: string, value: string): string | undefined {
  if (key.startsWith(CLUSTER_PREFIX)) return newerFormatOf("document", value);
  if (key.startsWith(SHARD_PREFIX)) {
    const { journal } = jsonObject(value);
    return newerFormatOf("record", value) ??
      (typeof journal === "string"
        ? newerFormatOf("journal", journal)
        : undefined);
  }
  return key === STORE_FORMAT_KEY && Number(value) > FORMATS.store
    ? newerFormatText("store", Number(value))
    : undefined;
}
