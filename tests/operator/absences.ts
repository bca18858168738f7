/** The times at which a running node was out of its shard's in-sync set, and was owed no writes. */

import { parseRecord } from "../../src/cluster/election/record.ts";
import {
  SHARD_PREFIX,
  shardKey,
} from "../../src/cluster/topology/store_keys.ts";
import type { World } from "../_support/simulation/mod.ts";
import type { Node } from "./node.ts";

export class Absences {
  readonly #periods = new Map<Node, { fromMs: number; toMs: number }[]>();

  constructor(world: World, nodes: () => readonly Node[]) {
    const note = (): void => {
      for (const node of nodes()) {
        const view = node.isDown ? undefined : node.cluster?.view;
        if (view?.myShard === undefined) continue;
        const key = shardKey(view.myShard.id);
        const value = world.store.database.table.read(key).entries.get(key)
          ?.value;
        const listed = value === undefined
          ? []
          : parseRecord(value)?.inSync ?? [];
        this.#note(
          node,
          listed.some((one) => one.node === view.me),
          world.time.nowMs,
        );
      }
    };
    const { database } = world.store;
    const watch = (): void => {
      const { table } = database;
      table.watch(SHARD_PREFIX, table.revision, {
        onCommit: note,
        onForgotten: watch,
      });
    };
    database.onRestored.add(watch);
    watch();
  }

  #note(node: Node, isListed: boolean, nowMs: number): void {
    const periods = this.#periods.get(node) ?? [];
    const isAbsent = periods.at(-1)?.toMs === Infinity;
    if (isListed && isAbsent) periods.at(-1)!.toMs = nowMs;
    else if (!isListed && !isAbsent) {
      periods.push({ fromMs: nowMs, toMs: Infinity });
    }
    this.#periods.set(node, periods);
  }

  /** When the absence began that includes a time; infinite if the node was in the set. */
  sinceMs(node: Node, atMs: number): number {
    return this.#periods.get(node)?.find(({ fromMs, toMs }) =>
      fromMs <= atMs && atMs < toMs
    )?.fromMs ?? Infinity;
  }

  /** All are in the set again. */
  clear(): void {
    this.#periods.clear();
  }
}
