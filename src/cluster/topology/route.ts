/**
 * Where a command with keys goes: it is served here, or its client is sent to another
 * node, or told why nobody can serve it. Decided as Redis decides (`getNodeByQuery`),
 * in the same order, so that whoever finds several reasons hears the same one.
 */

import { type Approach, hostOf, portOf } from "./endpoints.ts";
import type { ClusterView, NodeView } from "./view.ts";

/** A key of a command, or a shard channel. */
export interface SlottedKey {
  readonly slot: number;
  /** Byte string. */
  readonly name: string;
  readonly isChannel: boolean;
}

/** A command, or all that EXEC would run. */
export interface Query {
  /** At least one. */
  readonly keys: readonly SlottedKey[];
  /** They may be in several slots, as long as one shard has them. */
  readonly crossesSlots: boolean;
  readonly isWriting: boolean;
  /** MIGRATE, which may reach what is on its way. */
  readonly isMigrate: boolean;
  /** It may write to another database than that of its keys; slots leave with one only. */
  readonly leavesDatabase: boolean;
  /** The client was sent here by ASK, or another node speaks. */
  readonly isAsking: boolean;
  /** Another node sends it, which has asked the owner of the slots first, with the same keys. */
  readonly isFromNode: boolean;
  /** The client has said READONLY: replicas are good enough. */
  readonly isReadOnly: boolean;
  /** Whether this node has a key, which is not past its time. */
  has(key: SlottedKey): boolean;
}

/** Commands that are allowed while the cluster is down. */
export interface DownRights {
  readonly reads: boolean;
  readonly channels: boolean;
}

/** The outcome of routing a command. */
export type Route =
  | { readonly kind: "here"; readonly slot: number }
  | {
    readonly kind: "moved" | "ask";
    readonly slot: number;
    readonly node: NodeView;
  }
  | {
    readonly kind:
      | "cross slot"
      | "unstable"
      | "down"
      | "down for writes"
      | "not served";
  };

export function route(
  view: ClusterView,
  query: Query,
  rights: DownRights,
): Route {
  const { keys } = query;
  const { slot } = keys[0];
  const others = keys.filter((key) => key.slot !== slot);
  if (others.length > 0 && !query.crossesSlots) return { kind: "cross slot" };
  const owner = view.ownerOf(slot);
  if (owner === undefined) return { kind: "not served" };
  const hasChannels = keys.some(({ isChannel }) => isChannel);
  if (!view.isOk) {
    if (hasChannels ? !rights.channels : !rights.reads) return { kind: "down" };
    if (!hasChannels && query.isWriting) return { kind: "down for writes" };
  }
  const owners = others.map((key) => view.ownerOf(key.slot));
  if (owners.includes(undefined)) return { kind: "not served" };
  if (owners.some((other) => other !== owner)) return { kind: "cross slot" };
  const isMine = view.isMaster && owner === view.myShard;
  // Slots on their way from this node, or to it, and the node at the other end.
  const open = isMine ? view.myShard.migrating : view.myShard.importing;
  if (view.isMaster && keys.some((key) => open.has(key.slot))) {
    const way = openWay(view, query, isMine, open);
    if (way !== undefined) return way;
  }
  const isReplicated = !view.isMaster && owner === view.myShard &&
    !query.isWriting && (query.isReadOnly || hasChannels);
  return isMine || isReplicated
    ? { kind: "here", slot }
    : { kind: "moved", slot, node: owner.master };
}

/** The way of a command with keys in open slots; undefined if those make no difference. */
function openWay(
  view: ClusterView,
  { keys, isMigrate, leavesDatabase, isAsking, isFromNode, has }: Query,
  isMine: boolean,
  open: ReadonlyMap<number, string>,
): Route | undefined {
  const { slot } = keys[0];
  const here = { kind: "here", slot } as const;
  if (isMigrate) return here;
  // Channels stay with the owner until the slot has moved.
  const data = keys.filter(({ isChannel }) => !isChannel);
  const moving = data.filter((key) => open.has(key.slot));
  const missing = moving.filter((key) => !has(key));
  if (isMine) {
    if (leavesDatabase && moving.length > 0) return { kind: "unstable" };
    if (missing.length === 0) return undefined;
    const targets = new Set(missing.map((key) => open.get(key.slot)!));
    if (missing.length < data.length || targets.size > 1) {
      return { kind: "unstable" };
    }
    const [target] = targets;
    const node = view.shardsByNode.get(target)!.master;
    return { kind: "ask", slot, node };
  }
  if (!isAsking) return undefined;
  // Another key that is missing may be where the slot comes from.
  const isOneKey = data.every(({ name }) => name === data[0].name);
  const isWhole = moving.length === data.length &&
    (missing.length === 0 || isOneKey || isFromNode);
  return isWhole ? here : { kind: "unstable" };
}

/** The error that a client gets; undefined if the command is served. */
export function redirection(
  route: Route,
  approach: Approach,
): string | undefined {
  switch (route.kind) {
    case "here":
      return undefined;
    case "moved":
    case "ask": {
      const { slot, node: { facts } } = route;
      const address = `${hostOf(facts, approach)}:${portOf(facts, approach)}`;
      return `${route.kind.toUpperCase()} ${slot} ${address}`;
    }
    case "cross slot":
      return "CROSSSLOT Keys in request don't hash to the same slot";
    case "unstable":
      return "TRYAGAIN Multiple keys request during rehashing of slot";
    case "down":
      return "CLUSTERDOWN The cluster is down";
    case "down for writes":
      return "CLUSTERDOWN The cluster is down and only accepts read commands";
    case "not served":
      return "CLUSTERDOWN Hash slot not served";
  }
}

/**
 * The reason for another node whose client's command is not served: that looks for a
 * better way, and knows nodes by their ids.
 */
export function refusalForNode(route: Route): string | undefined {
  switch (route.kind) {
    case "moved":
    case "ask":
      return `${route.kind.toUpperCase()} ${route.slot} ${route.node.id}`;
    case "cross slot":
      return "TRYAGAIN Keys in request no longer hash to the same shard";
  }
  return redirection(route, NO_APPROACH);
}

const NO_APPROACH: Approach = { endpointType: "ip", isTls: false };

/** The error of a command that a script calls: scripts are not sent elsewhere. */
export function scriptRefusal(
  route: Route,
  commandName: string,
): string | undefined {
  switch (route.kind) {
    case "here":
      return undefined;
    case "moved":
    case "ask":
      return "ERR Script attempted to access a non local key in a cluster node";
    case "cross slot":
      return `ERR Command '${commandName}' in script attempted to access keys that don't hash to the same slot`;
    case "unstable":
      return `ERR Unable to execute command '${commandName}' in script because undeclared keys were accessed during rehashing of the slot`;
    case "down":
      return "ERR Script attempted to execute a command while the cluster is down";
    case "down for writes":
      return "ERR Script attempted to execute a write command while the cluster is down and readonly";
    case "not served":
      return "ERR Script attempted to access a slot not served";
  }
}
