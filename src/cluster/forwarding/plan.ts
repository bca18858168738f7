/**
 * The plan for a command: which shards run it. It follows from the
 * command, its keys, and which shard has which slot, and from nothing else.
 */

import type { Policy } from "../../framework/forwarding_policy.ts";
import type { Traits } from "../../framework/traits.ts";
import { type ClusterMap, NOBODY } from "./cluster_map.ts";
import { UNSERVED } from "./unavailable.ts";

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

/** The policy of MGET, MSET and the like. */
export type Groups = Extract<Policy, { readonly kind: "groups" }>;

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
const REFUSED: Plan = { kind: "refused", text: UNSERVED };

const CROSS_SHARD = "CROSSSLOT Keys in request don't hash to the same shard";
/** Longest name of a key in an error. */
const SHOWN_BYTES_MAX = 64;

/** A key as an error shows it. */
function shown(key: string): string {
  const cut = key.slice(0, SHOWN_BYTES_MAX).replace(/[^\x20-\x7e]/g, "?");
  return cut.length < key.length ? `'${cut}...'` : `'${cut}'`;
}

export function plan(request: Request, map: ClusterMap): Plan {
  const policy = request.traits.forwarding;
  if (policy === undefined) return planWhole(request, map, request.keys());
  switch (policy.kind) {
    case "groups":
      return planGroups(request, map, policy);
    case "channel":
      return planWhole(request, map, request.length > 1 ? [1] : []);
    case "here":
      return HERE;
  }
  // A node that is in no cluster yet, or in one that is being made, is all there is.
  return map.shardCount === 0 ? HERE : policy;
}

/** The shard of the keys runs the command, or a transaction if there are several. */
function planWhole(
  request: Request,
  map: ClusterMap,
  keys: readonly number[],
): Plan {
  if (keys.length === 0) return HERE;
  const [key] = keys;
  const slot = request.slot(key);
  const owner = map.ownerOf(slot);
  if (owner === NOBODY) return REFUSED;
  const others: number[] = [];
  for (let i = 1; i < keys.length; i++) {
    const otherSlot = request.slot(keys[i]);
    if (otherSlot === slot) continue;
    const otherOwner = map.ownerOf(otherSlot);
    if (otherOwner === NOBODY) return REFUSED;
    if (otherOwner !== owner) {
      if (!request.traits.transfersKeys) return SPANNING;
      const names = [key, keys[i]].map((one) => shown(request.text(one)));
      const text = `${CROSS_SHARD}: ${names.join(" and ")}`;
      return { kind: "refused", text };
    }
    others.push(otherSlot);
  }
  return { kind: "whole", slot, others };
}

function planGroups(
  request: Request,
  map: ClusterMap,
  { size, trailing }: Groups,
): Plan {
  const end = request.length - trailing;
  // The handler says what is wrong.
  if (end <= 1 || (end - 1) % size !== 0) {
    return map.isAlone ? HERE : SPANNING;
  }
  const keys: number[] = [];
  for (let key = 1; key < end; key += size) keys.push(key);
  return planWhole(request, map, keys);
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
  add(request: Request, map: ClusterMap): string | undefined {
    const { name, traits } = request;
    const found = plan(request, map);
    switch (found.kind) {
      case "refused":
        return found.text;
      case "here":
        this.#hasLocalCommand ||= !traits.runsAnywhere;
        this.isSpanning ||= this.#hasLocalCommand && this.isElsewhere(map);
        break;
      case "whole":
      case "spanning":
        this.addKeys(found, map);
        break;
      default:
        if (traits.usesAllKeys) this.isSpanning ||= !map.isAlone;
        else if (map.shardCount <= 1) break;
        else if (traits.isLocalInTransaction) this.isSpanning = true;
        else {
          return `ERR '${name}' runs on all shards and is not allowed in a transaction`;
        }
    }
    return undefined;
  }

  /** Adds the keys of a command or of WATCH. */
  addKeys(found: Plan, map: ClusterMap): void {
    const isTogether = found.kind === "whole" &&
      map.ownerOf(found.slot) ===
        map.ownerOf(this.slot ??= found.slot);
    if (isTogether) {
      this.others.add(found.slot);
      for (const slot of found.others) this.others.add(slot);
      this.isSpanning ||= this.#hasLocalCommand && this.isElsewhere(map);
    } else this.isSpanning = true;
  }

  /** Whether another node has its keys. */
  isElsewhere(map: ClusterMap): boolean {
    return this.slot !== undefined && map.ownerOf(this.slot) !== map.own;
  }
}
