/**
 * The plan for a command: which shards run it. It follows from the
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
  /** No other node has slots. */
  readonly isAlone: boolean;
}

/** No shard. */
export const NOBODY = -1;

type Groups = Extract<Policy, { readonly kind: "groups" }>;

/** The plan for a keyless command that concerns all shards (fan_out.ts). */
export type FanOutPlan = Extract<
  Policy,
  { readonly kind: "everywhere" | "scan" | "random" }
>;

/** Who runs a command. */
export type Plan =
  /** By the node that the client is connected to. */
  | { readonly kind: "here" }
  /** By the shard that has a slot, and all other slots. */
  | {
    readonly kind: "whole";
    readonly slot: number;
    readonly others: readonly number[];
  }
  | FanOutPlan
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
  return division.shardCount === 0 ? HERE : policy;
}

/** The shard of the keys runs the command, or a transaction if there are several. */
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
      if (!request.traits.transfersKeys) return SPANNING;
      const text = crossSlot(request.text(key), request.text(keys[i]));
      return { kind: "refused", text };
    }
    others.push(otherSlot);
  }
  return { kind: "whole", slot, others };
}

function planGroups(
  request: Request,
  division: Division,
  { size, trailing }: Groups,
): Plan {
  const end = request.length - trailing;
  // The handler says what is wrong.
  if (end <= 1 || (end - 1) % size !== 0) {
    return division.isAlone ? HERE : SPANNING;
  }
  const keys: number[] = [];
  for (let key = 1; key < end; key += size) keys.push(key);
  return planWhole(request, division, keys);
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
  /** The slots of all its keys in that shard. */
  readonly others = new Set<number>();
  /** It has a command that no other node can run for this one's client. */
  #hasLocalCommand = false;

  /** Adds a command; returns why it cannot be part of the transaction, if so. */
  add(request: Request, division: Division): string | undefined {
    const { name, traits } = request;
    const found = plan(request, division);
    switch (found.kind) {
      case "refused":
        return found.text;
      case "here":
        this.#hasLocalCommand ||= !traits.runsAnywhere;
        this.#checkLocalCommands(division);
        break;
      case "whole":
      case "spanning":
        this.addKeys(found, division);
        break;
      default:
        if (traits.usesAllKeys) this.isSpanning ||= !division.isAlone;
        else if (division.shardCount <= 1) break;
        else if (traits.isLocalInTransaction) this.isSpanning = true;
        else {
          return `ERR '${name}' runs on all shards and is not allowed in a transaction`;
        }
    }
    return undefined;
  }

  /** Adds the keys of a command or of WATCH. */
  addKeys(found: Plan, division: Division): void {
    const isTogether = found.kind === "whole" &&
      division.ownerOf(found.slot) ===
        division.ownerOf(this.slot ??= found.slot);
    if (isTogether) {
      this.others.add(found.slot);
      for (const slot of found.others) this.others.add(slot);
      this.#checkLocalCommands(division);
    } else this.isSpanning = true;
  }

  #checkLocalCommands(division: Division): void {
    this.isSpanning ||= this.#hasLocalCommand && this.slot !== undefined &&
      division.ownerOf(this.slot) !== division.own;
  }
}
