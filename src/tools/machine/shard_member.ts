/** Makes a machine's node a member of the shard that all machines serve. */

import { BUS_PORT_DISTANCE } from "../../base/address.ts";
import { AdminError, type AdminParts } from "../cluster_admin/parts.ts";
import { reconcile } from "../cluster_admin/reconcile.ts";
import { KEEPING } from "../cluster_admin/resharding.ts";
import {
  ask,
  isReport,
  type ProbeFailure,
  type Report,
  shardsOf,
} from "../cluster_admin/survey.ts";
import { type Address, addressText } from "../common/address.ts";
import type { NodeLine } from "../common/node_lines.ts";
import { ignoreServerError } from "../common/server.ts";
import { isAmong } from "./addresses.ts";
import { type MachineFacts, othersOf } from "./folder.ts";

/** Whether a node is in a shard that owns slots. */
export function isServing({ lines, self }: Report): boolean {
  return shardsOf(lines).some(({ nodes, slotCount }) =>
    slotCount > 0 && nodes.some(({ id }) => id === self.id)
  );
}

export function askOthers(
  { connections }: Pick<AdminParts, "connections">,
  facts: MachineFacts,
): Promise<(Report | ProbeFailure)[]> {
  return Promise.all(othersOf(facts).map((one) => ask(connections, one)));
}

/** The node of another machine that is in the shard, or may be: it answers only with an error. */
export async function findRival(
  parts: Pick<AdminParts, "connections">,
  facts: MachineFacts,
): Promise<Report | ProbeFailure | undefined> {
  return (await askOthers(parts, facts)).find((answer) =>
    isReport(answer)
      ? isServing(answer)
      : hasOtherSecret(answer) || /with: (?:LOADING|BUSY)/.test(answer.problem)
  );
}

export function hasOtherSecret({ problem }: ProbeFailure): boolean {
  return /WRONGPASS|invalid username/.test(problem);
}

/** Why a node has given no report, in the terms of `serve`. */
export function problemOf(answer: ProbeFailure): string {
  const { address, problem } = answer;
  return hasOtherSecret(answer)
    ? `${addressText(address)} has another secret`
    : problem;
}

/**
 * Those of the leaving machines whose nodes do not serve. Rejects with {@linkcode AdminError}
 * if the shard has no master without them, because they may have the only copy.
 */
export async function findDead(
  parts: Pick<AdminParts, "connections">,
  facts: MachineFacts,
): Promise<Address[]> {
  if (facts.leaving.length === 0) return [];
  const serving = (await askOthers(parts, facts)).filter(isReport)
    .filter(isServing);
  const isLed = serving.some(({ info, isClusterOk }) =>
    isClusterOk && info.get("role") === "master"
  );
  const addresses = serving.map(({ address }) => address);
  if (isLed) return facts.leaving.filter((one) => !isAmong(addresses, one));
  throw new AdminError(
    "the cluster has no master; aikv-cluster status on another machine says why",
  );
}

/** Rejects with {@linkcode AdminError} if the node does not answer. */
export async function askOwn(
  { connections }: Pick<AdminParts, "connections">,
  { own }: MachineFacts,
): Promise<Report> {
  const answer = await ask(connections, own);
  if (isReport(answer)) return answer;
  throw new AdminError(answer.problem);
}

/**
 * Rejects with {@linkcode AdminError} unless all other machines answer, and none knows a cluster.
 * A machine that has lost its disk cannot tell by itself that it is not new.
 */
export function requireNew(others: readonly (Report | ProbeFailure)[]): void {
  for (const answer of others) {
    if (!isReport(answer)) throw new AdminError(problemOf(answer));
    if (answer.lines.some(({ slots }) => slots.length > 0)) {
      throw new AdminError(
        `${answer.name} is in a cluster that this machine cannot join yet. If that has an external etcd, give this machine its --cluster-store. If most machines are lost for good, run aikv-cluster take-over there`,
      );
    }
  }
}

function isAt({ ip, port, busPort }: NodeLine, machine: Address): boolean {
  // The advertised port may be the direct one.
  return ip === machine.host &&
    [port, busPort - BUS_PORT_DISTANCE].includes(machine.port);
}

/**
 * Founds the shard or joins it, and then removes the nodes that leave. Resolves when its
 * running nodes are in sync; rejects with {@linkcode AdminError} to be called again.
 */
export async function joinShard(
  parts: AdminParts,
  facts: MachineFacts,
): Promise<void> {
  const { own, leaving, lostNodes = [] } = facts;
  if (!isServing(await askOwn(parts, facts))) {
    const member = await findMember(parts, facts);
    const nodes = member === undefined ? [own] : [member.address, own];
    await reconcile(parts, {
      ...KEEPING,
      shards: [{ nodes, first: "any" }],
      isBalanced: member === undefined,
    });
  }
  await reconcile(parts, {
    ...KEEPING,
    shards: [{ nodes: [own], first: "any" }],
    removes: (line) =>
      // A node loses its address when a new one answers there.
      line.isFailed && line.ip === "" || lostNodes.includes(line.id) ||
      leaving.some((one) => isAt(line, one)),
  });
}

/** Another machine's node that is in the shard; undefined if this machine is to found that. */
async function findMember(
  parts: AdminParts,
  facts: MachineFacts,
): Promise<Report | undefined> {
  const others = await askOthers(parts, facts);
  const member = others.filter(isReport).find(isServing);
  if (member !== undefined) return member;
  requireNew(others);
  const [founder] = facts.machines.map(addressText).sort();
  if (founder === addressText(facts.own)) return undefined;
  throw new AdminError(`${founder} has not founded the cluster yet`);
}

/** Resolves when the node leads its shard alone; rejects with {@linkcode AdminError} to be called again. */
export async function takeShard(
  parts: AdminParts,
  facts: MachineFacts,
): Promise<void> {
  const { address, info } = await askOwn(parts, facts);
  const isAlone = info.get("role") === "master" &&
    info.number("cluster_shard_nodes_in_sync") === 1;
  if (isAlone) return;
  await parts.connections.at(address).call("CLUSTER", "FAILOVER", "TAKEOVER")
    .catch(ignoreServerError);
  throw new AdminError("the node has not taken over yet");
}
