/**
 * A node's view of its cluster: what follows from the document, from who leads each
 * shard, from what the nodes have published, and from who seems to be alive. It does
 * not change; when one of these does, another takes its place.
 */

import type { ClusterDocument, Shard } from "./document.ts";
import { commonFormats, formatsText } from "./formats.ts";
import { type NodeFacts, UNKNOWN_FACTS } from "./node_facts.ts";
import {
  type OwnedSlots,
  ownedSlotsOf,
  SLOT_COUNT,
  type SlotRange,
} from "../../base/slot_ranges.ts";

/**
 * Whether others can tell that a node runs: `failed` after it has been `suspected`
 * for `cluster-node-timeout`. No decision about data rests on it.
 */
export type Health = "online" | "suspected" | "failed";

/** Health of a node, as far as it is known. */
export interface Liveness {
  readonly health: Health;
  /** Since when it is known to run, or to be missing; milliseconds of Unix time. */
  readonly sinceMs: number;
}

/** The leader of a shard, as its record in the store has it. */
export interface Leadership {
  readonly node: string;
  /** Number of the leadership; the first is 1. */
  readonly epoch: number;
  /** Nodes that have all that was acknowledged, the leader among them. */
  readonly inSync: readonly string[];
}

/** Everything that a view follows from. */
export interface ViewSources {
  /** Id of the node whose view it is. */
  readonly node: string;
  readonly document: ClusterDocument;
  /** By shard. Where there is none, the first node of the shard leads. */
  readonly leaders: ReadonlyMap<string, Leadership>;
  readonly facts: ReadonlyMap<string, NodeFacts>;
  livenessOf(node: string): Liveness;
  /** `cluster-require-full-coverage`: one slot that nobody serves stops all. */
  readonly needsAllSlots: boolean;
}

/** A node as others see it. */
export interface NodeView extends Liveness {
  readonly id: string;
  readonly facts: NodeFacts;
}

/** A shard with its slots. */
export interface ShardView {
  readonly id: string;
  readonly master: NodeView;
  readonly replicas: readonly NodeView[];
  readonly epoch: number;
  /** Nodes that have all that was acknowledged. */
  readonly inSync: readonly string[];
  readonly slots: readonly SlotRange[];
  readonly slotCount: number;
  readonly migrating: ReadonlyMap<number, string>;
  readonly importing: ReadonlyMap<number, string>;
}

/** An immutable snapshot of the cluster's shards, slots and node health. */
export class ClusterView {
  /** Id of the node whose view it is. */
  readonly me: string;
  readonly document: ClusterDocument;
  readonly shards: readonly ShardView[];
  /** All nodes, by their ids. */
  readonly nodes: ReadonlyMap<string, NodeView>;
  /** Shards by the ids of their nodes. */
  readonly shardsByNode: ReadonlyMap<string, ShardView>;
  /** The node's own shard, and whether it leads that. */
  readonly myShard: ShardView;
  readonly isMaster: boolean;
  /** False: the cluster is down, as far as clients are concerned. */
  readonly isOk: boolean;
  /** By slot: 1 where this node serves all that is asked, with nothing else to look at. */
  readonly served: Uint8Array<ArrayBuffer>;
  readonly #slots: OwnedSlots;
  /** Shards that own slots, in the order of `#slots.owners`. */
  readonly #owners: readonly (ShardView | undefined)[];

  /** The node must be in the document. */
  constructor(sources: ViewSources) {
    const { document, node, needsAllSlots } = sources;
    this.me = node;
    this.document = document;
    this.#slots = ownedSlotsOf(document.owners);
    const { owners, ranges } = this.#slots;
    this.shards = [...document.shards.values()].map((shard) =>
      shardView(shard, ranges.get(shard.id) ?? [], sources)
    );
    const byId = new Map(this.shards.map((shard) => [shard.id, shard]));
    const places = this.shards.flatMap((shard) =>
      [shard.master, ...shard.replicas].map((node) => ({ node, shard }))
    );
    this.nodes = new Map(places.map(({ node }) => [node.id, node]));
    this.shardsByNode = new Map(
      places.map(({ node, shard }) => [node.id, shard]),
    );
    this.myShard = this.shardsByNode.get(node)!;
    this.isMaster = this.myShard.master.id === node;
    this.#owners = owners.map((owner) =>
      owner === undefined ? undefined : byId.get(owner)
    );
    const isServed = (owner: ShardView | undefined) =>
      owner !== undefined && owner.master.health !== "failed";
    this.isOk = needsAllSlots
      ? this.#owners.every(isServed)
      : this.#owners.some(isServed);
    const serves = this.isOk && this.isMaster;
    this.served = this.fillBySlot(
      new Uint8Array(SLOT_COUNT),
      (owner) => serves && owner === this.myShard ? 1 : 0,
    );
    for (const slot of this.myShard.migrating.keys()) this.served[slot] = 0;
  }

  /** The shard that serves a slot, if one does. */
  ownerOf(slot: number): ShardView | undefined {
    return this.#owners[this.#slots.places[slot]];
  }

  /** Fills a table by slot with values that depend on the slot's owner, and returns it. */
  fillBySlot<Table extends Uint8Array | Int16Array>(
    table: Table,
    valueOf: (owner: ShardView | undefined) => number,
  ): Table {
    table.fill(valueOf(undefined));
    for (const shard of this.shards) {
      const value = valueOf(shard);
      for (const { first, last } of shard.slots) {
        if (first === last) table[first] = value;
        else table.fill(value, first, last + 1);
      }
    }
    return table;
  }

  /** The highest versions that all nodes read, running or not, as text. */
  get formats(): string {
    const registered = this.nodes.values().filter(({ facts }) =>
      facts.run !== ""
    );
    return formatsText(
      commonFormats(registered.map(({ facts }) => facts.formats)),
    );
  }

  /** Not lower than any config epoch; each election in a shard raises it. */
  get epoch(): number {
    const { epoch, shards } = this.document;
    return this.shards.reduce(
      (sum, shard) => sum + shard.epoch - shards.get(shard.id)!.epoch,
      epoch,
    );
  }
}

function shardView(
  { id, nodes, epoch, migrating, importing }: Shard,
  slots: readonly SlotRange[],
  { leaders, facts, livenessOf }: ViewSources,
): ShardView {
  const leadership = leaders.get(id);
  const leader = leadership !== undefined && nodes.includes(leadership.node)
    ? leadership.node
    : nodes[0];
  const nodeView = (node: string): NodeView => ({
    ...livenessOf(node),
    id: node,
    facts: facts.get(node) ?? UNKNOWN_FACTS,
  });
  return {
    id,
    master: nodeView(leader),
    replicas: nodes.filter((node) => node !== leader).map(nodeView),
    epoch: epoch + Math.max(0, (leadership?.epoch ?? 0) - 1),
    inSync: (leadership?.inSync ?? [leader])
      .filter((node) => nodes.includes(node)),
    slots,
    slotCount: slots.reduce(
      (sum, { first, last }) => sum + last - first + 1,
      0,
    ),
    migrating,
    importing,
  };
}

/** Whether another shard serves a slot, and no key of it is expected here. */
export function isElsewhere(view: ClusterView, slot: number): boolean {
  const owner = view.ownerOf(slot);
  return owner !== undefined && owner !== view.myShard &&
    !view.myShard.importing.has(slot);
}
