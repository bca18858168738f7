/** The requests of search to the shards of a cluster (decision 0081). */

import { fromBytes } from "../../base/byte_string.ts";
import {
  isMigrating,
  ShardQueries,
  type ShardsNode,
  type ShardsParts,
} from "../../cluster/node/shard_queries.ts";
import type { Client } from "../../framework/client.ts";

/** `DEL` commands that are under way at once, and the keys of each. */
const DELETIONS_MAX = 16;
const DELETED_KEYS_MAX = 1000;

/** Scatter-gather, and the deletion of an index's keys in all shards. */
export class Shards extends ShardQueries {
  readonly #parts: ShardsParts;
  readonly #node: ShardsNode;

  constructor(parts: ShardsParts, node: ShardsNode) {
    super(parts, node);
    this.#parts = parts;
    this.#node = node;
  }

  /** Deletes the keys of an index by ordinary commands, which obey ACLs, locks and migrations. */
  async deleteKeysOf(
    client: Client,
    index: string,
  ): Promise<void> {
    const { core } = this.#parts;
    const bySlot = new Map<number, string[]>();
    const deletions: [number, string[]][] = [];
    for (
      const reply of await this.ask(client, "FT._INSPECT", ["keys", index])
    ) {
      for (const key of JSON.parse(fromBytes(reply)) as string[]) {
        const slot = core.x.keySlot(core.putText(key), key.length);
        // Keys of a slot that moves key by key can be in two shards.
        const keysMax = isMigrating(this.#node.view(), slot)
          ? 1
          : DELETED_KEYS_MAX;
        if ((bySlot.get(slot)?.length ?? Infinity) > keysMax) {
          bySlot.set(slot, ["DEL"]);
          deletions.push([slot, bySlot.get(slot)!]);
        }
        bySlot.get(slot)!.push(key);
      }
    }
    for (let at = 0; at < deletions.length; at += DELETIONS_MAX) {
      await this.runAll(
        client,
        deletions.slice(at, at + DELETIONS_MAX),
        false,
      );
    }
  }
}
