/**
 * The document of a cluster: which shards it has, the nodes in each, and who owns
 * each slot. It stands in the store as one text, and changes by compare-and-swap
 * only, so all nodes see the same changes in the same order.
 *
 *     {"format":1,"changes":12,"epoch":3,"shards":{"<shard id>":{
 *       "nodes":["<node id>"],"epoch":1,"slots":"0-5460,7000",
 *       "migrating":{"7000":"<node id>"},"importing":{},"wantsReplicas":true}},
 *       "generations":{"1":"0-5460","2":"7000"}}
 *
 * A cluster that has joined another leaves `{"format":1,"mergedInto":"<id>"}`, so
 * that its nodes find their way, also those that did not run meanwhile.
 */

import {
  ownedSlotsOf,
  parseRanges,
  rangesText,
  SLOT_COUNT,
  type SlotOwners,
  type SlotRange,
} from "../../base/slot_ranges.ts";

/** A replication group: one of its nodes leads. */
export interface Shard {
  readonly id: string;
  /** Ids of its nodes, in the order in which they came. */
  readonly nodes: readonly string[];
  /** Redis's config epoch of its master, for people and tools: nothing rests on it. */
  readonly epoch: number;
  /** Slots on their way to another node, key by key (CLUSTER SETSLOT MIGRATING), by slot. */
  readonly migrating: ReadonlyMap<number, string>;
  /** Slots on their way here (CLUSTER SETSLOT IMPORTING), with the nodes that have them. */
  readonly importing: ReadonlyMap<number, string>;
  /**
   * It got its first slots while other masters had replicas: one of those may move here.
   * In the text only where it is so.
   */
  readonly wantsReplicas: boolean;
}

/** The cluster's topology, as the store has it. */
export interface ClusterDocument {
  /** How often it was changed, so that of two copies the newer one can be told. */
  readonly changes: number;
  /** The highest config epoch that was given. */
  readonly epoch: number;
  /** By id, in the order in which they came. */
  readonly shards: ReadonlyMap<string, Shard>;
  /** Ids of the shards that own the slots, {@linkcode SLOT_COUNT} of them. */
  readonly owners: SlotOwners;
  /** By slot; never changed in place. Absent if a release without them has written it. */
  readonly generations?: Uint32Array;
}

/** A document with its key and revision in the store. */
export interface DocumentEntry {
  readonly key: string;
  readonly revision: number;
  readonly document: ClusterDocument;
}

/** A text of the store, read. */
export type StoredDocument =
  | { readonly kind: "document"; readonly document: ClusterDocument }
  | { readonly kind: "merged"; readonly into: string }
  | { readonly kind: "damaged"; readonly problem: string };

const FORMAT = 1;
/** Characters that an error shows of something that may be long. */
const SHOWN_LENGTH = 40;
const ID = /^[0-9a-f]{40}$/;

/** Whether a text can be the id of a node, a shard or a cluster. */
export function isId(text: unknown): text is string {
  return typeof text === "string" && ID.test(text);
}

/** Epochs that a node takes with it into a new cluster. */
export interface Epochs {
  readonly cluster: number;
  readonly shard: number;
}

/** The document of a cluster that begins with one node. */
export function foundCluster(
  shard: string,
  node: string,
  epochs: Epochs = { cluster: 0, shard: 0 },
): ClusterDocument {
  const founded = { ...newShard(shard, node), epoch: epochs.shard };
  return {
    changes: 0,
    epoch: epochs.cluster,
    shards: new Map([[shard, founded]]),
    owners: new Array(SLOT_COUNT).fill(undefined),
    generations: new Uint32Array(SLOT_COUNT),
  };
}

/**
 * The generations of a document's slots (generations.ts). Where it has none, any slot may
 * have changed with its last change, and no earlier document has a higher generation.
 */
export function generationsOf(document: ClusterDocument): Uint32Array {
  return document.generations ??
    new Uint32Array(SLOT_COUNT).fill(document.changes);
}

/** A shard that begins with one node. */
export function newShard(id: string, node: string): Shard {
  return {
    id,
    nodes: [node],
    epoch: 0,
    migrating: new Map(),
    importing: new Map(),
    wantsReplicas: false,
  };
}

/** The shard that a node belongs to, if it belongs to the cluster. */
export function shardOf(
  { shards }: ClusterDocument,
  node: string,
): Shard | undefined {
  for (const shard of shards.values()) {
    if (shard.nodes.includes(node)) return shard;
  }
  return undefined;
}

// -------------------------------------------------------------------- as text

/** The document as the store keeps it. A slot journal has `further` fields. */
export function documentText(
  document: ClusterDocument,
  further: Content = {},
): string {
  const { changes, epoch, shards, owners, generations } = document;
  const { ranges } = ownedSlotsOf(owners);
  const entries = [...shards.values()].map((shard) => [shard.id, {
    nodes: shard.nodes,
    epoch: shard.epoch,
    slots: rangesText(ranges.get(shard.id) ?? []),
    migrating: Object.fromEntries(shard.migrating),
    importing: Object.fromEntries(shard.importing),
    ...shard.wantsReplicas && { wantsReplicas: true },
  }]);
  return JSON.stringify({
    format: FORMAT,
    changes,
    epoch,
    shards: Object.fromEntries(entries),
    generations: generations && rangesByGeneration(generations),
    ...further,
  });
}

/** Generation 0 is left out. */
function rangesByGeneration(generations: Uint32Array): Record<string, string> {
  const ranges = new Map<number, SlotRange[]>();
  for (let first = 0, last = 0; first < SLOT_COUNT; first = ++last) {
    const generation = generations[first];
    while (last + 1 < SLOT_COUNT && generations[last + 1] === generation) {
      last++;
    }
    ranges.getOrInsert(generation, []).push({ first, last });
  }
  ranges.delete(0);
  return Object.fromEntries(
    [...ranges].map(([generation, all]) => [generation, rangesText(all)]),
  );
}

/** The rest of a cluster that has joined another. */
export function mergedText(into: string): string {
  return JSON.stringify({ format: FORMAT, mergedInto: into });
}

/**
 * Texts that arrays of owners were read from, by the id of the shard. Others' changes
 * come by the hundred, and most of them leave the slots where they are.
 */
const ownersTexts = new WeakMap<SlotOwners, ReadonlyMap<string, unknown>>();

/**
 * Reads a text of the store, and makes sure that all in it fits together.
 * @param before what it takes the place of: if the slots are where they were, it has
 * the same array of owners
 */
export function parseDocument(
  text: string,
  before?: ClusterDocument,
): StoredDocument {
  return parseWithContent(text, before).stored;
}

/** `parseDocument`, with all fields of a text that is a document. */
export function parseWithContent(
  text: string,
  before?: ClusterDocument,
): { stored: StoredDocument; content?: Content } {
  try {
    const content = objectOf(JSON.parse(text), "the document");
    if (content.format !== FORMAT) {
      throw new Damage(`unsupported format ${content.format}`);
    }
    if (content.mergedInto === undefined) {
      const document = documentOf(content, before?.owners);
      return { stored: { kind: "document", document }, content };
    }
    return { stored: { kind: "merged", into: idOf(content.mergedInto) } };
  } catch (error) {
    if (!(error instanceof Damage || error instanceof SyntaxError)) throw error;
    return { stored: { kind: "damaged", problem: error.message } };
  }
}

/** Something in a text is not as it must be. */
class Damage extends Error {}

type Content = Readonly<Record<string, unknown>>;

function documentOf(
  content: Content,
  ownersBefore: SlotOwners | undefined,
): ClusterDocument {
  const slotTexts = new Map<string, unknown>();
  const nodes = new Set<string>();
  const shards = new Map<string, Shard>();
  for (
    const [id, value] of Object.entries(objectOf(content.shards, "shards"))
  ) {
    const shard = objectOf(value, "a shard");
    if (!Array.isArray(shard.nodes)) throw new Damage("nodes must be an array");
    const members = shard.nodes.map(idOf);
    if (members.length === 0) throw new Damage(`shard ${id} has no node`);
    for (const node of members) {
      if (nodes.has(node)) throw new Damage(`duplicate node ${node}`);
      nodes.add(node);
    }
    slotTexts.set(id, shard.slots);
    shards.set(idOf(id), {
      id,
      nodes: members,
      epoch: countOf(shard.epoch),
      migrating: openSlotsOf(shard.migrating),
      importing: openSlotsOf(shard.importing),
      wantsReplicas: shard.wantsReplicas === true,
    });
  }
  const owners = ownersOf(slotTexts, ownersBefore);
  for (const { migrating, importing } of shards.values()) {
    for (const node of [...migrating.values(), ...importing.values()]) {
      if (!nodes.has(node)) throw new Damage(`unknown node ${node}`);
    }
  }
  return {
    changes: countOf(content.changes),
    epoch: countOf(content.epoch),
    shards,
    owners,
    ...content.generations !== undefined &&
      { generations: parseGenerations(content.generations) },
  };
}

function parseGenerations(value: unknown): Uint32Array {
  const generations = new Uint32Array(SLOT_COUNT);
  for (const [name, text] of Object.entries(objectOf(value, "generations"))) {
    const generation = Number(name) >>> 0;
    if (name !== String(generation)) {
      throw new Damage(`'${name.slice(0, SHOWN_LENGTH)}' is no generation`);
    }
    for (const { first, last } of rangesIn(text)) {
      generations.fill(generation, first, last + 1);
    }
  }
  return generations;
}

function rangesIn(text: unknown): readonly SlotRange[] {
  const ranges = typeof text === "string" ? parseRanges(text) : undefined;
  if (ranges !== undefined) return ranges;
  throw new Damage(
    `invalid slot range '${String(text).slice(0, SHOWN_LENGTH)}'`,
  );
}

function ownersOf(
  slotTexts: ReadonlyMap<string, unknown>,
  before: SlotOwners | undefined,
): SlotOwners {
  const known = before && ownersTexts.get(before);
  const isSame = known?.size === slotTexts.size &&
    [...slotTexts].every(([shard, text]) => known.get(shard) === text);
  if (before !== undefined && isSame) return before;
  const owners: (string | undefined)[] = new Array(SLOT_COUNT).fill(undefined);
  for (const [shard, text] of slotTexts) {
    for (const { first, last } of rangesIn(text)) {
      for (let slot = first; slot <= last; slot++) {
        if (owners[slot] !== undefined) {
          throw new Damage(`slot ${slot} has two owners`);
        }
        owners[slot] = shard;
      }
    }
  }
  ownersTexts.set(owners, slotTexts);
  return owners;
}

function openSlotsOf(value: unknown): ReadonlyMap<number, string> {
  return new Map(
    Object.entries(objectOf(value, "open slots")).map(([text, node]) => {
      const [range] = parseRanges(text) ?? [];
      if (range === undefined || text !== String(range.first)) {
        throw new Damage(`invalid slot '${text}'`);
      }
      return [range.first, idOf(node)];
    }),
  );
}

function idOf(value: unknown): string {
  if (isId(value)) return value;
  throw new Damage(`invalid ID '${value}'`);
}

function countOf(value: unknown): number {
  if (Number.isSafeInteger(value) && Number(value) >= 0) return Number(value);
  throw new Damage(`invalid count '${value}'`);
}

function objectOf(value: unknown, name: string): Content {
  if (typeof value === "object" && value !== null && !Array.isArray(value)) {
    return value as Content;
  }
  throw new Damage(`${name} must be an object`);
}
