/**
 * The plan for a command: which shards run it, or parts of it. It follows from the
 * command, its keys, and which shard has which slot, and from nothing else.
 */

import type { Policy } from "../../framework/forwarding_policy.ts";
import type { Traits } from "../../framework/traits.ts";

/** A command with its arguments; 0 is its name. */
export interface Request {
  /** Full name: `get`, `client|list`. */
  readonly name: string;
  readonly traits: Traits;
  /** Number of arguments, the name included. */
  readonly length: number;
  /** Places of the keys among the arguments; none if the arguments are wrong. */
  keys(): readonly number[];
  /** Slot of an argument, taken as a key. */
  slot(index: number): number;
  /** An argument as a byte string. */
  text(index: number): string;
}

/** Division of the slots among the shards, which have numbers from 0 on. */
export interface Division {
  /** Number of the shard that has a slot, or NOBODY. */
  ownerOf(slot: number): number;
  readonly shardCount: number;
  /** The shard that this node leads, or NOBODY. */
  readonly own: number;
  /** Whether a transaction may use several shards. */
  readonly spansShards?: boolean;
}

/** No shard. */
export const NOBODY = -1;

/** A key of a command with the arguments that belong to it. */
export interface Group {
  readonly slot: number;
  /** Its place among the groups of the command. */
  readonly place: number;
  /** Places of its arguments. */
  readonly arguments: readonly number[];
}

type Groups = Extract<Policy, { readonly kind: "groups" }>;
type Everywhere = Extract<Policy, { readonly kind: "everywhere" }>;

/** See the top of the file. */
export type Plan =
  /** By the node that the client is connected to. */
  | { readonly kind: "here" }
  /** By the shard that has a slot, whose key is this argument, and all other slots. */
  | {
    readonly kind: "whole";
    readonly slot: number;
    readonly key: number;
    readonly others: readonly number[];
  }
  /** In parts by several shards. */
  | {
    readonly kind: "parts";
    /** Groups by shard; at least two shards. */
    readonly parts: readonly (readonly Group[])[];
    /** Places of the arguments that all parts have at their end. */
    readonly trailing: readonly number[];
    readonly joining: Groups["joining"];
  }
  | Everywhere
  | { readonly kind: "scan" | "random" }
  /** As a cross-shard transaction. The slots of its keys may be known. */
  | { readonly kind: "spanning"; readonly slots?: readonly number[] }
  /** By nobody. */
  | { readonly kind: "refused"; readonly text: string };

const HERE: Plan = { kind: "here" };
export const SPANNING: Plan = { kind: "spanning" };
/** Error for a slot that nobody has. */
export const UNSERVED = "CLUSTERDOWN Hash slot not served";
const REFUSED: Plan = { kind: "refused", text: UNSERVED };

/** Longest name of a key in an error. */
const SHOWN_BYTES_MAX = 64;

/** A key as an error shows it. */
function shown(key: string): string {
  const cut = key.slice(0, SHOWN_BYTES_MAX).replace(/[^\x20-\x7e]/g, "?");
  return cut.length < key.length ? `'${cut}…'` : `'${cut}'`;
}

function crossSlot(one: string, other: string): string {
  // Errors are byte strings.
  const keys = `${shown(one)} and ${shown(other)}`.replaceAll("…", "...");
  return `CROSSSLOT Keys in request don't hash to the same shard: ${keys}`;
}

/** See the top of the file. */
export function plan(request: Request, division: Division): Plan {
  const policy = request.traits.forwarding;
  if (policy === undefined) {
    return planWhole(request, division, request.keys());
  }
  switch (policy.kind) {
    case "groups":
      return planGroups(request, division, policy);
    case "channel":
      return planWhole(request, division, request.length > 1 ? [1] : []);
    case "here":
      return HERE;
  }
  // A node that is in no cluster yet, or in one that is being made, is all there is.
  if (division.shardCount === 0) return HERE;
  if (request.traits.isLocalIfSpanning && division.spansShards) return HERE;
  return policy.kind === "everywhere" ? policy : { kind: policy.kind };
}

/** As `plan`, for a client whose commands over several shards are transactions. */
export function planAtomically(request: Request, division: Division): Plan {
  const policy = request.traits.forwarding;
  if (!division.spansShards || policy?.kind !== "groups") {
    return plan(request, division);
  }
  const end = request.length - policy.trailing;
  const owner = end > 1 ? division.ownerOf(request.slot(1)) : NOBODY;
  for (let key = 1 + policy.size; key < end; key += policy.size) {
    if (division.ownerOf(request.slot(key)) !== owner) return SPANNING;
  }
  return plan(request, division);
}

/** One shard must have all keys. */
function planWhole(
  request: Request,
  division: Division,
  keys: readonly number[],
): Plan {
  if (keys.length === 0) return HERE;
  const [key] = keys;
  const slot = request.slot(key);
  const owner = division.ownerOf(slot);
  if (owner === NOBODY) return REFUSED;
  const others: number[] = [];
  for (let i = 1; i < keys.length; i++) {
    const otherSlot = request.slot(keys[i]);
    if (otherSlot === slot) continue;
    const otherOwner = division.ownerOf(otherSlot);
    if (otherOwner === NOBODY) return REFUSED;
    if (otherOwner !== owner) {
      if (division.spansShards && !request.traits.transfersKeys) {
        return SPANNING;
      }
      const text = crossSlot(request.text(key), request.text(keys[i]));
      return { kind: "refused", text };
    }
    others.push(otherSlot);
  }
  return { kind: "whole", slot, key, others };
}

function planGroups(
  request: Request,
  division: Division,
  { size, trailing, joining }: Groups,
): Plan {
  const end = request.length - trailing;
  // The handler says what is wrong.
  if (end <= 1 || (end - 1) % size !== 0) {
    return division.spansShards ? SPANNING : HERE;
  }
  const parts = new Map<number, Group[]>();
  for (const group of groupsOf(request, size, end)) {
    const owner = division.ownerOf(group.slot);
    if (owner === NOBODY) return REFUSED;
    const part = parts.get(owner);
    if (part === undefined) parts.set(owner, [group]);
    else part.push(group);
  }
  if (parts.size === 1) {
    const [{ slot }, ...others] = [...parts.values()][0];
    return { kind: "whole", slot, key: 1, others: others.map(slotOf) };
  }
  return {
    kind: "parts",
    parts: [...parts.values()],
    trailing: places(end, request.length),
    joining,
  };
}

function groupsOf(request: Request, size: number, end: number): Group[] {
  const groups: Group[] = [];
  for (let key = 1; key < end; key += size) {
    groups.push({
      slot: request.slot(key),
      place: groups.length,
      arguments: places(key, key + size),
    });
  }
  return groups;
}

/** The plan for a command whose keys may all be in other places: undefined if it needs them together. */
export function planApart(
  request: Request,
): Extract<Plan, { readonly kind: "parts" }> | undefined {
  const policy = request.traits.forwarding;
  if (policy?.kind !== "groups") return undefined;
  const { size, trailing, joining } = policy;
  const end = request.length - trailing;
  return {
    kind: "parts",
    parts: groupsOf(request, size, end).map((group) => [group]),
    trailing: places(end, request.length),
    joining,
  };
}

function slotOf({ slot }: Group): number {
  return slot;
}

/** Numbers from `start` on, below `end`. */
function places(start: number, end: number): number[] {
  return Array.from({ length: end - start }, (_, index) => start + index);
}

/**
 * The plan for a transaction, made as its commands are queued: it runs whole in the
 * shard that has all of its keys, or else as a cross-shard transaction.
 */
export class TransactionPlan {
  /** It needs a cross-shard transaction. */
  isSpanning = false;
  /** The slots of the watched keys, each with the node that was to watch it. */
  readonly watched: Map<number, string | undefined> = new Map();
  /** Slot of a key; undefined as long as there is none. */
  slot: number | undefined = undefined;
  /** Slots of all other keys. */
  readonly others = new Set<number>();
  /** That key. */
  #key = "";
  /** A command that no other node can run for this one's client. */
  #stayer: string | undefined = undefined;

  /** Adds a command; returns why it cannot be part of the transaction, if so. */
  add(request: Request, division: Division): string | undefined {
    const { name, traits } = request;
    const found = plan(request, division);
    switch (found.kind) {
      case "refused":
        return found.text;
      case "spanning":
        return this.#span(division, "");
      case "parts": {
        const [one, other] = found.parts.map(([group]) => group.arguments[0]);
        return this.#span(
          division,
          crossSlot(request.text(one), request.text(other)),
        );
      }
      case "everywhere":
      case "scan":
      case "random": {
        const isElsewhere = division.spansShards && traits.usesAllKeys;
        if (division.shardCount <= 1 && !isElsewhere) return undefined;
        const refusal =
          `ERR '${name}' runs on all shards and is not allowed in a transaction`;
        const isPossible = traits.usesAllKeys || traits.isLocalInTransaction;
        return isPossible ? this.#span(division, refusal) : refusal;
      }
      case "here":
        if (!traits.runsAnywhere) this.#stayer ??= name;
        return this.#checkStayer(division);
      case "whole":
        for (const slot of found.others) this.others.add(slot);
        return this.bind(found.slot, request.text(found.key), division);
    }
  }

  /** Adds a key, one that is watched maybe; returns why that cannot be, if so. */
  bind(slot: number, key: string, division: Division): string | undefined {
    if (this.slot === undefined) {
      this.slot = slot;
      this.#key = key;
    } else if (division.ownerOf(slot) !== division.ownerOf(this.slot)) {
      if (!division.spansShards) return crossSlot(this.#key, key);
      this.isSpanning = true;
      return undefined;
    } else this.others.add(slot);
    return this.#checkStayer(division);
  }

  #checkStayer(division: Division): string | undefined {
    const isElsewhere = this.slot !== undefined &&
      division.ownerOf(this.slot) !== division.own;
    return this.#stayer !== undefined && isElsewhere
      ? this.#span(
        division,
        `ERR '${this.#stayer}' runs on this node and is not allowed in a transaction on another shard`,
      )
      : undefined;
  }

  /** One shard is not enough; returns the refusal if there are no cross-shard transactions. */
  #span({ spansShards }: Division, refusal: string): string | undefined {
    this.isSpanning ||= spansShards === true;
    return spansShards ? undefined : refusal;
  }
}
