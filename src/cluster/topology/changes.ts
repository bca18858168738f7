/**
 * Changes of a cluster's document that clients ask for: slots, and config epochs.
 * Each is a pure function, so that it can be tried again on a newer document when
 * somebody else was faster. The texts of errors are Redis's, where it has the error.
 */

import { type ClusterDocument, type Shard, shardOf } from "./document.ts";
import { withOwners, withShard } from "./edits.ts";
import { forget, replicate, replicateNobody } from "./members.ts";
import { type SlotRange, slotsOf } from "../../base/slot_ranges.ts";
import type { NodeState } from "./node_state.ts";

/** CLUSTER ADDSLOTS, DELSLOTS and their kin. */
interface OwnersRequest {
  readonly kind: "add slots" | "delete slots";
  readonly ranges: readonly SlotRange[];
  /** Error in an argument behind the ranges: theirs come first. */
  readonly problem?: string;
  /** Slots that may be taken from others ({@linkcode withClaims}). */
  readonly claimed?: ReadonlySet<number>;
}

/** CLUSTER SETSLOT MIGRATING and IMPORTING, with the node at the other end. */
interface OpenRequest {
  readonly kind: "open slot";
  readonly side: "migrating" | "importing";
  readonly slot: number;
  readonly node: string;
}

/** CLUSTER SETSLOT STABLE. */
interface CloseRequest {
  readonly kind: "close slot";
  readonly slot: number;
}

/** CLUSTER SETSLOT NODE. */
interface AssignRequest {
  readonly kind: "assign slot";
  readonly slot: number;
  readonly node: string;
}

/** CLUSTER RESET: the node leaves the cluster; hard: as another one. */
interface ResetRequest {
  readonly kind: "reset";
  readonly isHard: boolean;
}

/** Something that a client asks a node for. */
export type ClusterRequest = DocumentRequest | ResetRequest;

/** A change of the document. */
export type DocumentRequest =
  | OwnersRequest
  | OpenRequest
  | AssignRequest
  /** Slots of which a node has found keys in its data when it started. */
  | { readonly kind: "keep keys"; readonly slots: readonly number[] }
  | { readonly kind: "flush slots" }
  | CloseRequest
  | { readonly kind: "forget"; readonly node: string }
  /** The node that is asked becomes a replica of a master. */
  | { readonly kind: "replicate"; readonly master: string }
  | { readonly kind: "replicate nobody" }
  | { readonly kind: "set epoch"; readonly epoch: number }
  | { readonly kind: "bump epoch" };

/** The document as it is to be, and the reply. */
export interface Changed {
  readonly document: ClusterDocument;
  /** A simple string. */
  readonly reply: string;
}

/** Does what a client asks for, or returns an error text. */
export function change(
  document: ClusterDocument,
  request: DocumentRequest,
  nodeState: NodeState,
): Changed | string {
  const mine = shardOf(document, nodeState.node);
  if (mine === undefined) {
    return "ERR This node is not currently part of a cluster";
  }
  const isMaster = nodeState.isMaster(nodeState.node);
  switch (request.kind) {
    case "add slots":
    case "delete slots":
      return ok(setOwners(document, mine, request));
    case "keep keys":
      return ok(
        isMaster
          ? keepKeys(document, mine, request.slots, nodeState)
          : document,
      );
    case "flush slots":
      if (nodeState.hasKeys()) {
        return "ERR DB must be empty to perform CLUSTER FLUSHSLOTS.";
      }
      return ok(
        withOwners(
          document,
          (_slot, owner) => owner === mine.id ? undefined : owner,
        ),
      );
    case "open slot":
    case "close slot":
    case "assign slot":
      return ok(setSlot(document, mine, request, nodeState));
    case "forget":
      return ok(forget(document, request.node, nodeState));
    case "replicate":
      return ok(replicate(document, request.master, nodeState));
    case "replicate nobody":
      return ok(replicateNobody(document, nodeState));
    case "set epoch":
      return ok(setEpoch(document, mine, request.epoch));
    case "bump epoch":
      return bumpEpoch(document, mine);
  }
}

function ok(document: ClusterDocument | string): Changed | string {
  return typeof document === "string" ? document : { document, reply: "OK" };
}

// ---------------------------------------------------------------------- slots

function setOwners(
  document: ClusterDocument,
  mine: Shard,
  { kind, ranges, problem, claimed }: OwnersRequest,
): ClusterDocument | string {
  const isAdding = kind === "add slots";
  const chosen = new Set<number>();
  for (const { first, last } of ranges) {
    for (let slot = first; slot <= last; slot++) {
      const owner = document.owners[slot];
      if (isAdding && owner !== undefined && !claimed?.has(slot)) {
        return `ERR Slot ${slot} is already busy`;
      }
      if (!isAdding && owner === undefined) {
        return `ERR Slot ${slot} is already unassigned`;
      }
      if (chosen.has(slot)) return `ERR Slot ${slot} specified multiple times`;
      chosen.add(slot);
    }
  }
  if (problem !== undefined) return problem;
  // Taking a slot away from others would change the opinion of one node in Redis, and
  // soon change back.
  const concerned = isAdding
    ? chosen
    : new Set([...chosen].filter((slot) => document.owners[slot] === mine.id));
  if (concerned.size === 0) return document;
  const after = isAdding ? mine.id : undefined;
  return withOwners(
    document,
    (slot, owner) => concerned.has(slot) ? after : owner,
  );
}

/**
 * Requests of one transaction. DELSLOTS and then ADDSLOTS claims slots that others
 * serve: so `redis-cli --cluster fix` chooses among nodes that have keys of them.
 */
export function withClaims(
  requests: readonly DocumentRequest[],
): readonly DocumentRequest[] {
  const claimed = new Set<number>();
  return requests.map((request) => {
    if (request.kind === "add slots") return { ...request, claimed };
    if (request.kind !== "delete slots") return request;
    for (const slot of slotsOf(request.ranges)) claimed.add(slot);
    return request;
  });
}

/**
 * Slots that nobody serves become the node's own. Those of others are importing, so
 * that tools find the keys, and move them where they belong.
 */
function keepKeys(
  document: ClusterDocument,
  mine: Shard,
  slots: readonly number[],
  { isMaster }: NodeState,
): ClusterDocument {
  const { owners, shards } = document;
  const free = new Set(slots.filter((slot) => owners[slot] === undefined));
  const importing = new Map(mine.importing);
  for (const slot of slots) {
    const owner = owners[slot];
    if (owner === undefined || owner === mine.id || importing.has(slot)) {
      continue;
    }
    importing.set(slot, shards.get(owner)!.nodes.find(isMaster)!);
  }
  const isSame = free.size === 0 && importing.size === mine.importing.size;
  if (isSame) return document;
  return withOwners(
    withShard(document, { ...mine, importing }),
    (slot, owner) => free.has(slot) ? mine.id : owner,
  );
}

function setSlot(
  document: ClusterDocument,
  mine: Shard,
  request: OpenRequest | CloseRequest | AssignRequest,
  nodeState: NodeState,
): ClusterDocument | string {
  const { slot } = request;
  if (!nodeState.isMaster(nodeState.node)) {
    // Tools go on telling a master that has become a replica as its last slot left.
    if (request.kind === "assign slot" && isAssigned(document, request)) {
      return document;
    }
    return "ERR Please use SETSLOT only with masters.";
  }
  if (nodeState.isMoving(slot)) {
    return `ERR Slot ${slot} is currently in an active atomic slot migration. CLUSTER SETSLOT cannot be used at this time. To perform a legacy slot migration instead, first cancel the ongoing task with CLUSTER MIGRATION CANCEL`;
  }
  if (nodeState.hasLeftOvers(slot)) {
    return `ERR There is a pending trim job for slot ${slot}. Most probably, this is due to a failed atomic slot migration. CLUSTER SETSLOT cannot be used at this time. Please retry later once the trim job is completed.`;
  }
  switch (request.kind) {
    case "open slot":
      return openSlot(document, mine, request, nodeState);
    case "close slot":
      return closeSlot(document, mine, slot);
    case "assign slot":
      return assignSlot(document, mine, request, nodeState);
  }
}

function openSlot(
  document: ClusterDocument,
  mine: Shard,
  { side, slot, node }: OpenRequest,
  { isMaster, otherDatabaseOf }: NodeState,
): ClusterDocument | string {
  const isMigrating = side === "migrating";
  const isMine = document.owners[slot] === mine.id;
  if (isMigrating && !isMine) {
    return `ERR I'm not the owner of hash slot ${slot}`;
  }
  if (!isMigrating && isMine) {
    return `ERR I'm already the owner of hash slot ${slot}`;
  }
  if (shardOf(document, node) === undefined) {
    return `ERR I don't know about node ${node}`;
  }
  if (!isMaster(node)) return "ERR Target node is not a master";
  if (mine[side].get(slot) === node) return document;
  const database = isMigrating ? otherDatabaseOf(slot) : undefined;
  if (database !== undefined) {
    // Tools move those of database 0, and the rest would be deleted.
    return `ERR Slot ${slot} has keys in database ${database}, which cannot be migrated key by key`;
  }
  const open = new Map(mine[side]).set(slot, node);
  return withShard(document, { ...mine, [side]: open });
}

function assignSlot(
  document: ClusterDocument,
  mine: Shard,
  { slot, node }: AssignRequest,
  { isMaster, keysIn }: NodeState,
): ClusterDocument | string {
  const target = shardOf(document, node);
  if (target === undefined) return `ERR Unknown node ${node}`;
  if (!isMaster(node)) return "ERR Target node is not a master";
  const owner = document.owners[slot];
  const isMine = owner === mine.id;
  const isEmpty = isMine && keysIn(slot) === 0;
  if (isMine && target !== mine && !isEmpty) {
    return `ERR Can't assign hashslot ${slot} to a different node while I still hold keys for this hash slot.`;
  }
  if (isMine && target === mine) {
    return isEmpty ? closeSlot(document, mine, slot) : document;
  }
  // Another node has been told first.
  if (owner === target.id) return document;
  const isOthers = owner !== undefined && !isMine;
  if (isOthers && target !== mine) {
    // To Redis, only the opinion of one node would change; here it would be a fact.
    return `ERR Slot ${slot} is served by another node: send the command to that node`;
  }
  const assigned = withOwners(
    document,
    (each, before) => each === slot ? target.id : before,
  );
  // As in Redis, a slot that was imported gives its new master a new epoch.
  if (target !== mine || !mine.importing.has(slot)) return assigned;
  const bumped = bumpEpoch(assigned, assigned.shards.get(mine.id)!);
  return bumped.document;
}

/** Whether a slot is the node's shard's already. */
function isAssigned(
  document: ClusterDocument,
  { slot, node }: AssignRequest,
): boolean {
  const owner = document.owners[slot];
  return owner !== undefined && owner === shardOf(document, node)?.id;
}

function closeSlot(
  document: ClusterDocument,
  mine: Shard,
  slot: number,
): ClusterDocument {
  if (!mine.migrating.has(slot) && !mine.importing.has(slot)) return document;
  const migrating = new Map(mine.migrating);
  const importing = new Map(mine.importing);
  migrating.delete(slot);
  importing.delete(slot);
  return withShard(document, { ...mine, migrating, importing });
}

// --------------------------------------------------------------------- epochs

function setEpoch(
  document: ClusterDocument,
  mine: Shard,
  epoch: number,
): ClusterDocument | string {
  if (document.shards.size > 1 || mine.nodes.length > 1) {
    return "ERR The user can assign a config epoch only when the node does not know any other node.";
  }
  if (mine.epoch !== 0) return "ERR Node config epoch is already non-zero";
  return {
    ...withShard(document, { ...mine, epoch }),
    epoch: Math.max(document.epoch, epoch),
  };
}

function bumpEpoch(document: ClusterDocument, mine: Shard): Changed {
  if (mine.epoch !== 0 && mine.epoch === document.epoch) {
    return { document, reply: `STILL ${mine.epoch}` };
  }
  const epoch = document.epoch + 1;
  return {
    document: { ...withShard(document, { ...mine, epoch }), epoch },
    reply: `BUMPED ${epoch}`,
  };
}
