/** The content of `cluster.json`, in all its formats. */

import { type Address, addressText } from "../common/address.ts";
import {
  firstPlan,
  isPlan,
  LOCAL,
  type MachineName,
  nodeName,
  type Plan,
  REPLICAS,
  withMachines,
  without,
  withRequest,
} from "./plan.ts";

/** What a machine remembers. */
export interface Facts {
  readonly own: MachineName;
  /** False if the cluster's store is a directory or an external etcd. */
  readonly hasEtcd: boolean;
  /** The newest version that it has seen. Before it has joined, the cluster that it would found. */
  readonly plan: Plan;
  readonly hasJoined: boolean;
  /** Until it has joined, further machines at which it looks. Later they may belong to another cluster. */
  readonly contacts: readonly MachineName[];
  /** The values of `--shards` and `--replicas` with which it has joined. */
  readonly size?: string;
  /** The machines whose place it takes when it joins. */
  readonly replaces?: readonly MachineName[];
  /** The machines that a take-over is to give up. */
  readonly lost?: readonly MachineName[];
  /** The secrets in use since a rotation, and the fingerprints of those that they supersede. */
  readonly secrets?: {
    readonly current: readonly string[];
    readonly known: readonly string[];
  };
}

export const FORMAT = 3;

// deno-lint-ignore no-explicit-any -- Its readers check the fields.
type Parsed = any;

/** An empty object if the text is not JSON. */
export function parseObject(text: string): Parsed {
  try {
    return Object(JSON.parse(text));
  } catch (error) {
    if (error instanceof SyntaxError) return {};
    throw error;
  }
}

/**
 * Undefined if the files are corrupt or of a later format.
 * @param machines the content of `machines.json`, which only formats 1 and 2 have
 */
export function factsOf(cluster: Parsed, machines: Parsed): Facts | undefined {
  const { format, ...facts } = cluster;
  if (format === FORMAT) {
    const isValid = typeof facts.own === "string" &&
      Array.isArray(facts.contacts) && isPlan(facts.plan);
    return isValid ? facts : undefined;
  }
  if (format !== 1 && format !== 2) return undefined;
  return machines === undefined ? ofCounts(cluster) : ofMachines(machines);
}

/** Formats 1 and 2 of `start` count the nodes, and list the numbers of the removed ones. */
function ofCounts(
  { nodes, replicas, joined, removed = [] }: Parsed,
): Facts | undefined {
  if (!Array.isArray(removed)) return undefined;
  if (![nodes, replicas, joined, ...removed].every(Number.isInteger)) return;
  const facts = localFacts(nodes + removed.length, replicas);
  const retired = removed.map((number) => nodeName(LOCAL, number));
  const shards = Math.floor(nodes / (replicas + 1));
  const plan = {
    ...facts.plan,
    nodes: without(facts.plan.nodes, retired),
    retired,
    change: joined < nodes ? { id: 0, shards, nodes } : undefined,
  };
  return { ...facts, plan };
}

/** With them, `serve` ran one node, and an etcd member on every machine. */
function ofMachines(old: Parsed): Facts | undefined {
  const isValid = old.format === 1 &&
    [[old.own], old.machines, old.leaving].every((list) =>
      Array.isArray(list) &&
      list.every((one) =>
        typeof one?.host === "string" && Number.isInteger(one.port)
      )
    );
  if (!isValid) return undefined;
  const own = addressText(old.own);
  const [machines, leaving] = [old.machines, old.leaving]
    .map((list: Address[]) => list.map(addressText));
  const first = firstPlan([...machines, ...leaving], REPLICAS, {});
  const plan = withRequest(
    withMachines({ ...first, version: 1 }, [], leaving),
    { isTakeOver: old.lostNodes !== undefined && old.takeOver !== "etcd" },
  );
  return {
    own,
    plan,
    hasEtcd: old.hasEtcd,
    hasJoined: old.hasJoined,
    contacts: [],
    ...old.takeOver === "etcd" && { lost: without(first.machines, [own]) },
  };
}

/** Those of a new cluster of `aikv-cluster start`. */
export function localFacts(nodeCount: number, replicas: number): Facts {
  const shards = Math.floor(nodeCount / (replicas + 1));
  const plan = {
    ...firstPlan([LOCAL], replicas, { shards, nodes: nodeCount }),
    nodes: Array.from(
      { length: nodeCount },
      (_, index) => nodeName(LOCAL, index + 1),
    ),
  };
  return { own: LOCAL, hasEtcd: false, hasJoined: true, contacts: [], plan };
}
