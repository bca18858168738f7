/**
 * Copies in sync of a simulated cluster's shards, and slots for which there was a moment
 * when all of them were gone. Acknowledged writes may be lost then, and at no other time
 * (rule R22 of docs/internals/cluster-protocol.md).
 */

import { parseRecord } from "../../src/cluster/election/record.ts";
import {
  type ClusterDocument,
  parseDocument,
} from "../../src/cluster/topology/document.ts";
import {
  CLUSTER_PREFIX,
  shardKey,
} from "../../src/cluster/topology/store_keys.ts";
import { ShardFile } from "../../src/cluster/node/shard_file.ts";
import type { SimulatedServer, World } from "../_support/simulation/mod.ts";

const NO_LOG = { warning: () => {} };

export class CopiesInSync {
  readonly #world: World;
  /** Shards that have no copy in sync since a kill, and their slots that count as lost. */
  readonly #lost = new Map<string, Set<number>>();
  /** How often a slot was lost. */
  readonly #losses = new Map<number, number>();

  constructor(world: World) {
    this.#world = world;
    // A shard may be given slots just after its last copy was killed.
    const { table } = world.store.database;
    table.watch(CLUSTER_PREFIX, table.revision, {
      onCommit: () => this.#countLosses(),
      onForgotten: () => {},
    });
  }

  /** How often all copies of a slot's keys have gone at the same time. */
  lossesOf(slot: number): number {
    return this.#losses.get(slot) ?? 0;
  }

  /** Kills a node's process, whatever others have of its data. */
  kill(node: SimulatedServer): void {
    const shards = this.#shardsWith(node);
    node.kill();
    for (const shard of shards) {
      if (this.#hasCopy(shard) || this.#lost.has(shard)) continue;
      this.#lost.set(shard, new Set());
    }
    this.#countLosses();
  }

  /** Whether a shard has no copy in sync but perhaps the node's. */
  isNeeded(node: SimulatedServer): boolean {
    return this.#shardsWith(node).some((shard) => !this.#hasCopy(shard, node));
  }

  #countLosses(): void {
    for (const [shard, slots] of this.#lost) {
      if (this.#hasCopy(shard)) {
        this.#lost.delete(shard);
        continue;
      }
      for (const slot of this.#slotsOf(shard)) {
        if (slots.has(slot)) continue;
        slots.add(slot);
        this.#losses.set(slot, this.lossesOf(slot) + 1);
      }
    }
  }

  /** Ids of the shards that a running node belongs to, or has a copy of. */
  #shardsWith(node: SimulatedServer): readonly string[] {
    const id = node.server?.cluster?.view.me;
    return this.#documents().flatMap(({ shards }) => [...shards.values()])
      .filter((shard) =>
        shard.nodes.some((one) => one === id) ||
        this.#listed(shard.id).some((one) => one.node === id)
      ).map((shard) => shard.id);
  }

  /** Whether a process holds a listed copy of a shard, others than a node's. */
  #hasCopy(shard: string, except?: SimulatedServer): boolean {
    const held = this.#world.servers
      .map((node) => node === except ? undefined : copyOf(node));
    return this.#listed(shard).some(({ copy }) => held.includes(copy));
  }

  #listed(shard: string) {
    const key = shardKey(shard);
    const { table } = this.#world.store.database;
    const value = table.read(key).entries.get(key)?.value;
    return value === undefined ? [] : parseRecord(value)!.inSync;
  }

  #slotsOf(shard: string): readonly number[] {
    return this.#documents().flatMap(({ owners }) =>
      owners.flatMap((owner, slot) => owner === shard ? [slot] : [])
    );
  }

  #documents(): readonly ClusterDocument[] {
    const { table } = this.#world.store.database;
    return [...table.read(CLUSTER_PREFIX).entries.values()]
      .flatMap(({ value }) => {
        const stored = parseDocument(value);
        return stored.kind === "document" ? [stored.document] : [];
      });
  }
}

/** Number of the copy that a node's process holds; undefined if none runs. */
function copyOf(node: SimulatedServer): string | undefined {
  if (!node.isAlive) return undefined;
  const { clusterConfigFile } = node.server!.config.values;
  const file = new ShardFile(node.files, clusterConfigFile, NO_LOG);
  return file.read()?.saved.copy;
}
