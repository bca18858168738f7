/**
 * The plan of a cluster: which machines and nodes it should have, and what is being done
 * to get there. Commands edit it, and the machines' supervisors carry it out.
 */

import { assert } from "../../base/assert.ts";

/** `HOST:PORT` of a machine's first node, or {@linkcode LOCAL}. */
export type MachineName = string;
/** `MACHINE/NUMBER`. The numbers of a machine's nodes count from 1. */
export type NodeName = string;

/** The only machine of `aikv-cluster start`, whose address and ports may change. */
export const LOCAL: MachineName = "local";
/** The replicas of each master, unless the operator says otherwise. */
export const REPLICAS = 2;
const LINES_MAX = 32;

/** What the operator has asked for. It lasts until a change has achieved it. */
export interface Request {
  /** Undefined: as many as there are. */
  readonly shards?: number;
  /** The least number of nodes; those beyond the shards' copies are further replicas. */
  readonly nodes?: number;
  /** On one machine, shards lose their further replicas only with this. */
  readonly dropsReplicas?: boolean;
  /** A shard that has no node left may be given up with its keys. */
  readonly acceptsDataLoss?: boolean;
  /** A shard without a master takes the best copy that is left. */
  readonly isTakeOver?: boolean;
}

/** The nodes of each shard before and after a change. */
export interface Placement {
  /** The shards that stay, as they were. */
  readonly before: readonly (readonly NodeName[])[];
  /** The same shards, followed by the new ones; each has its master first. */
  readonly after: readonly (readonly NodeName[])[];
  /** Other shards have yet to give their slots away. */
  readonly isDraining: boolean;
}

/** A change of the shards, of their copies or of etcd's members. */
export interface Change extends Request {
  /** The version of the plan that asked for it. */
  readonly id: number;
  readonly placement?: Placement;
  /** The nodes that are to leave the cluster. */
  readonly released?: readonly NodeName[];
}

/** A restart or a new secret, for which the machines take turns. */
export interface Rollout {
  /** Counts from 1. Each machine has one turn per round. */
  readonly round: number;
  /** The machines that have had their turn in this round. */
  readonly done: readonly MachineName[];
  readonly restarted: readonly NodeName[];
  /** The new secret, encrypted with the old one. Undefined for a restart. */
  readonly secret?: { readonly sealed: string; readonly fingerprint: string };
}

export interface Plan {
  /** It grows with every edit, so the newest of several copies is known. */
  readonly version: number;
  readonly machines: readonly MachineName[];
  /** Machines that go on until their data are elsewhere. */
  readonly leaving: readonly MachineName[];
  /** The machines that should be members of etcd. */
  readonly voters: readonly MachineName[];
  /** It changes with each take-over, which starts a new etcd. */
  readonly etcdGeneration?: number;
  readonly replicas: number;
  /** The nodes that run. A machine's first node stays as long as the machine does. */
  readonly nodes: readonly NodeName[];
  /** Nodes that a change has removed, until their machines have deleted their directories. */
  readonly discarded: readonly NodeName[];
  /** Nodes that were removed by name. Their directories stay, so their numbers are taken. */
  readonly retired: readonly NodeName[];
  /** It tells a command that has lost the answer whether its edit was made. */
  readonly requestId?: string;
  readonly change?: Change;
  readonly rollout?: Rollout;
  /** The machine that carries out the change, and a counter that shows it to be alive. */
  readonly leader?: { readonly machine: MachineName; readonly beat: number };
  /** The latest lines of progress, and the number of all so far. */
  readonly progress: {
    readonly count: number;
    readonly lines: readonly string[];
  };
}

export function nodeName(machine: MachineName, number: number): NodeName {
  return `${machine}/${number}`;
}

export function machineOf(node: NodeName): MachineName {
  return node.slice(0, node.lastIndexOf("/"));
}

export function numberOf(node: NodeName): number {
  return Number(node.slice(node.lastIndexOf("/") + 1));
}

/** The numbers of those nodes that are on one machine, in order. */
export function numbersOn(
  machine: MachineName,
  nodes: readonly NodeName[],
): number[] {
  return nodes.filter((node) => machineOf(node) === machine).map(numberOf)
    .sort((one, other) => one - other);
}

export function without(
  list: readonly string[],
  others: readonly string[],
): string[] {
  return list.filter((one) => !others.includes(one));
}

export function union(...lists: readonly (readonly string[])[]): string[] {
  return [...new Set(lists.flat())];
}

/** The plan of a cluster that is to be founded. All machines arrive at the same. */
export function firstPlan(
  machines: readonly MachineName[],
  replicas: number,
  request: Request,
): Plan {
  const empty: Plan = {
    version: 0,
    replicas,
    machines: [],
    leaving: [],
    voters: [],
    nodes: [],
    discarded: [],
    retired: [],
    progress: { count: 0, lines: [] },
  };
  return withRequest(withMachines(empty, machines.toSorted(), []), request);
}

/** Asks for a change. One that is under way is planned anew, with both requests. */
export function withRequest(plan: Plan, request: Request): Plan {
  const id = plan.version + 1;
  return {
    ...plan,
    change: { ...plan.change, ...request, id, placement: undefined },
  };
}

/** Asks for whatever the cluster lacks, unless a change is under way. */
export function withRepair(plan: Plan): Plan {
  return plan.change ? plan : withRequest(plan, {});
}

/** Adds and removes machines, and chooses three or five of them for etcd. */
export function withMachines(
  plan: Plan,
  coming: readonly MachineName[],
  going: readonly MachineName[],
): Plan {
  const machines = without(union(plan.machines, coming), going);
  assert(machines.length > 0, "a machine stays");
  const leaving = without(union(plan.leaving, plan.machines), machines);
  const candidates = union(without(plan.voters, leaving), machines);
  return {
    ...plan,
    machines,
    leaving,
    voters: candidates.slice(0, machines.length >= 5 ? 5 : 3),
    nodes: union(plan.nodes, coming.map((machine) => nodeName(machine, 1))),
    discarded: plan.discarded.filter((node) =>
      machines.includes(machineOf(node))
    ),
  };
}

/** For an operator who has asked for more replicas than the machines can hold; otherwise empty. */
export function replicasWarnings({ machines, replicas }: Plan): string[] {
  return machines[0] === LOCAL || replicas < machines.length ? [] : [
    `A machine holds one copy of a shard, so ${replicas} replicas need ${
      replicas + 1
    } machines. Until more join, a shard has ${machines.length} copies.`,
  ];
}

export function withProgress(plan: Plan, lines: readonly string[]): Plan {
  const { progress } = plan;
  return {
    ...plan,
    progress: {
      count: progress.count + lines.length,
      lines: [...progress.lines, ...lines].slice(-LINES_MAX),
    },
  };
}

/** The lines of progress that have come since an earlier version. */
export function progressSince(earlier: Plan, { progress }: Plan): string[] {
  const count = progress.count - earlier.progress.count;
  return count > 0 ? progress.lines.slice(-count) : [];
}

export function rolloutName({ secret }: Rollout): string {
  return secret ? "change of the secret" : "restart";
}

/** Whether nothing is under way. */
export function isSettled({ change, rollout, discarded }: Plan): boolean {
  return !change && !rollout && discarded.length === 0;
}

/** Whether a value that was read has the fields of a plan. */
export function isPlan(value: Partial<Plan> | undefined): value is Plan {
  if (value === undefined) return false;
  const { machines, leaving, voters, nodes, discarded, retired } = value;
  const lines = value.progress?.lines;
  return [value.version, value.replicas].every(Number.isInteger) &&
    [machines, leaving, voters, nodes, discarded, retired, lines].every((
      list,
    ) => Array.isArray(list) && list.every((one) => typeof one === "string"));
}
