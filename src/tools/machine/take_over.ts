/** `aikv-cluster take-over`: has the machines that are left go on, although most of etcd is lost. */

import { rangesText } from "../../base/slot_ranges.ts";
import { StoreError } from "../../cluster/metadata_store/store.ts";
import {
  type ClusterView,
  discoverCluster,
} from "../cluster_admin/discovery.ts";
import { AdminError, type AdminParts } from "../cluster_admin/parts.ts";
import {
  isReport,
  type ProbeFailure,
  type Report,
  type Shard,
} from "../cluster_admin/survey.ts";
import { ignoreServerError } from "../common/server.ts";
import {
  askMachines,
  hasOtherSecret,
  type MachineParts,
  problemOf,
} from "./joining.ts";
import { LocalCluster } from "./local_cluster.ts";
import type { Access } from "./parts.ts";
import {
  type MachineName,
  union,
  withMachines,
  without,
  withProgress,
  withRequest,
} from "./plan.ts";
import type { PlanStore } from "./plan_store.ts";

export const CANCELED =
  "The take-over is canceled, because other machines are running again.";

const POLL_MS = 100;
/** The outage after which nodes check etcd's state: at least, and in failover timeouts. */
const OUTAGE_MS_MIN = 10_000;
const OUTAGE_TIMEOUTS = 20;
/** They notice an outage only with their next request. */
const OUTAGE_MARGIN_MS = 3000;
/** It puts the plan ahead of any copy that a lost machine has. */
const VERSION_LEAP = 1_000_000;

/** A node that answers only with an error runs all the same. */
export function isAlive(answer: Report | ProbeFailure): boolean {
  return isReport(answer) || hasOtherSecret(answer) ||
    answer.refusal !== undefined;
}

/** Says what may be lost, and has the machine's supervisor start a new etcd. */
export async function requestTakeOver(
  parts: AdminParts,
  local: LocalCluster,
  plans: PlanStore,
  acceptsDataLoss: boolean,
): Promise<void> {
  const { folder } = local;
  if (!folder.facts.hasEtcd) {
    throw new AdminError(
      "This cluster has no etcd of its own. If it has an external etcd, give that a majority again, and send CLUSTER FAILOVER TAKEOVER to the node.",
    );
  }
  folder.requireOwn();
  if (folder.facts.lost === undefined) {
    const lost = await findLost(local, plans);
    const seeds = local.addresses;
    parts.screen.line(
      lossText(await discoverCluster({ ...parts, seeds }), lost),
    );
    if (!acceptsDataLoss) {
      throw new AdminError(
        "Nothing was changed. To go on, add --accept-data-loss yes.",
      );
    }
    folder.change(() => ({ lost }));
  }
  const { lost } = folder.facts;
  parts.screen.line(
    "Starting a new etcd, which takes 15 s or more. Then the nodes restart.",
  );
  while (folder.facts.lost !== undefined) {
    await parts.sleep(POLL_MS);
    folder.requireRunning();
  }
  const { machines } = folder.facts.plan;
  if (lost!.some((machine) => machines.includes(machine))) {
    throw new AdminError(CANCELED);
  }
}

/** The machines that do not answer. Rejects with {@linkcode AdminError} if there is a better way. */
async function findLost(
  local: LocalCluster,
  plans: PlanStore,
): Promise<MachineName[]> {
  const { own, plan } = local.folder.facts;
  const others = without(union(plan.machines, plan.leaving), [own]);
  const [answers, hasMajority] = await Promise.all([
    askMachines(local, others),
    plans.read().then(() => true, (error) => {
      if (error instanceof StoreError) return false;
      throw error;
    }),
  ]);
  if (hasMajority) {
    throw new AdminError(
      "Most machines still answer, so nothing has to be taken over. aikv-cluster status says what is wrong, if anything.",
    );
  }
  for (const answer of answers) {
    if (isReport(answer) || !isAlive(answer)) continue;
    throw new AdminError(
      `${problemOf(answer)}. That node is running, so it is not lost.`,
    );
  }
  const lost = others.filter((_, index) => !isAlive(answers[index]));
  if (lost.length > 0) return lost;
  throw new AdminError(
    "All machines answer, so none is lost. Their logs say why etcd does not work.",
  );
}

function lossText(view: ClusterView, lost: readonly MachineName[]): string {
  const shards = view.shards.filter(({ slotCount }) => slotCount > 0);
  if (shards.every(({ nodes }) => view.reportsOf(nodes).length === 0)) {
    throw new AdminError("This machine has no copy of the cluster's data.");
  }
  const lines = shards.map(({ master, nodes }) => {
    const slots = `Slots ${rangesText(master.slots)}`;
    const best = bestCopy(view.reportsOf(nodes));
    if (best === undefined) return `${slots}: no copy is left; all keys go.`;
    const seconds = best.info.number("master_link_down_since_seconds");
    const contact = best.info.get("role") === "master"
      ? "It was the master when it lost the others."
      : seconds > 0
      ? `It last had a master ${seconds} s ago.`
      : "It has had no master since it started.";
    return `${slots}: ${best.name} has ${best.info.keys} keys. ${contact}`;
  });
  return `${lines.join("\n")}
Going on loses every write that was acknowledged without these copies: none if they were in sync when the others failed, but all later ones if they were down or cut off first.
Make sure that these are not running, and never start them with their old directories: ${
  lost.join(", ")
}.`;
}

/** The master, or else the replica that has got furthest. */
function bestCopy(reports: readonly Report[]): Report | undefined {
  const rank = ({ self, info }: Report): number =>
    self.master === undefined
      ? Number.MAX_SAFE_INTEGER
      : info.number("slave_repl_offset");
  return reports.toSorted((one, other) => rank(other) - rank(one))[0];
}

async function hasRival(
  access: Access,
  { folder }: MachineParts,
): Promise<boolean> {
  using local = new LocalCluster(access, folder);
  return (await askMachines(local, folder.facts.lost!)).some(isAlive);
}

/** The supervisor's part: starts a new etcd, and has the plan give up the lost machines. */
export async function continueTakeOver(parts: MachineParts): Promise<void> {
  const { host, folder, plans, etcd, nodes } = parts;
  const { own, lost } = folder.facts;
  const timeoutMs = folder.nodes[0].settings.clusterFailoverTimeout;
  const etcdGeneration = Math.floor(host.clock.nowMs());
  const isAlone = await etcd!.takeOver(
    etcdGeneration,
    OUTAGE_MARGIN_MS + Math.max(OUTAGE_MS_MIN, OUTAGE_TIMEOUTS * timeoutMs),
    () => hasRival(host, parts),
  );
  if (!isAlone) {
    host.log(CANCELED);
    folder.change(() => ({ lost: undefined }));
    return await etcd!.resume();
  }
  const plan = await plans.update((old) => {
    const version = old.version + VERSION_LEAP;
    const left = withMachines(
      { ...old, version, etcdGeneration, voters: [own], leader: undefined },
      [own],
      lost!,
    );
    const request = { isTakeOver: true, acceptsDataLoss: true };
    return withProgress(withRequest(left, request), [`${own} takes over.`]);
  });
  nodes.adopt(plan);
  folder.change(() => ({ lost: undefined }));
}

/** Resolves when each of the shards that has a node left is led without the others; rejects to be called again. */
export async function promoteSurvivors(
  { connections }: AdminParts,
  view: ClusterView,
  shards: readonly Shard[],
): Promise<void> {
  let waiting: Report | undefined;
  for (const { nodes } of shards) {
    const reports = view.reportsOf(nodes);
    const best = bestCopy(reports);
    if (best === undefined) continue;
    const { info, address } = best;
    const isLed = info.get("role") === "master" &&
      info.get("cluster_shard_problem") === "" &&
      info.number("cluster_shard_min_in_sync") <= reports.length &&
      info.number("cluster_shard_nodes_in_sync") <= reports.length;
    if (isLed) continue;
    waiting = best;
    await connections.at(address).call("CLUSTER", "FAILOVER", "TAKEOVER")
      .catch(ignoreServerError);
  }
  if (waiting) throw new AdminError(`${waiting.name} has not taken over yet`);
}
