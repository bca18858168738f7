/** How a machine without a cluster founds one with the others, or joins theirs. */

import { fromText } from "../../base/byte_string.ts";
import { parseStoreAddress } from "../../cluster/metadata_store/address.ts";
import { StoreError } from "../../cluster/metadata_store/store.ts";
import { AdminError } from "../cluster_admin/parts.ts";
import {
  ask,
  isReport,
  type ProbeFailure,
  type Report,
} from "../cluster_admin/survey.ts";
import { addressText } from "../common/address.ts";
import { STORE_PREFIX } from "../common/secret_file.ts";
import { recordOf } from "../common/server.ts";
import { addressOfMachine, machineOfUrl } from "./addresses.ts";
import type { EtcdMember } from "./etcd_member.ts";
import type { MachineFolder } from "./folder.ts";
import { LocalCluster } from "./local_cluster.ts";
import type { NodeSet } from "./node_set.ts";
import type { Host } from "./parts.ts";
import {
  type MachineName,
  type Plan,
  union,
  withMachines,
  without,
  withProgress,
  withRequest,
} from "./plan.ts";
import { knownMachines, type PlanStore, storeOf } from "./plan_store.ts";

/** The parts of a machine's supervisor. */
export interface MachineParts {
  readonly host: Host;
  /** It is locked. */
  readonly folder: MachineFolder;
  readonly plans: PlanStore;
  readonly nodes: NodeSet;
  /** Undefined unless the cluster runs its own etcd. */
  readonly etcd: EtcdMember | undefined;
}

type Answer = Report | ProbeFailure;

/** Asks the first node of each machine. */
export function askMachines(
  { connections }: LocalCluster,
  machines: readonly MachineName[],
): Promise<Answer[]> {
  return Promise.all(
    machines.map((machine) => ask(connections, addressOfMachine(machine))),
  );
}

export function hasOtherSecret({ problem }: ProbeFailure): boolean {
  return /WRONGPASS|invalid username|certificate/i.test(problem);
}

/** Why a node has given no report, in the terms of `serve`. */
export function problemOf(answer: ProbeFailure): string {
  const { address, problem } = answer;
  if (!hasOtherSecret(answer)) return problem;
  const doubt = problem.includes("may have been") ? ", or is stopping" : "";
  return `${addressText(address)} has another secret${doubt}`;
}

export function knowsCluster(answer: Answer): answer is Report {
  return isReport(answer) && answer.lines.some(({ slots }) => slots.length > 0);
}

/** Says why the plan cannot be read, as far as the other machines' nodes show it. */
export async function storeProblem(
  { host, folder }: MachineParts,
  error: StoreError,
): Promise<AdminError> {
  const { facts } = folder;
  using local = new LocalCluster(host, folder);
  const others = without(knownMachines(facts), [facts.own]);
  const stranger = (await askMachines(local, others))
    .flatMap((answer) => isReport(answer) ? [] : [answer]).find(hasOtherSecret);
  if (stranger !== undefined) return new AdminError(problemOf(stranger));
  return new AdminError(
    facts.hasEtcd
      ? `no majority of ${facts.plan.voters.join(", ")} answers in etcd`
      : error.message,
  );
}

/** Resolves when the plan has this machine; rejects with an obstacle, to be called again. */
export async function join(parts: MachineParts): Promise<void> {
  const { host, folder, plans, etcd } = parts;
  const { own, plan: proposal, replaces = [] } = folder.facts;
  using local = new LocalCluster(host, folder);
  const [stored, others] = await Promise.all([
    plans.read().catch((error) => {
      if (error instanceof StoreError) return error;
      throw error;
    }),
    askMachines(local, without(knownMachines(folder.facts), [own])),
  ]);
  const member = others.find(knowsCluster);
  if (stored instanceof StoreError) {
    if (member !== undefined && etcd) await findEtcd(folder, local, member);
    if (etcd?.isRunning === false && proposal.voters.includes(own)) {
      requireNew(others);
      await etcd.found(proposal.voters);
    }
    throw await storeProblem(parts, stored);
  }
  const hasOtherList = await etcd?.discardStray();
  if (stored === undefined && hasOtherList) {
    throw new AdminError("the other machines have not founded the cluster yet");
  }
  if (stored === undefined) requireNew(others);
  // An external etcd is no proof that this machine has the secret.
  else if (!others.some(isReport)) requireNew(others);
  const isNew = stored !== undefined && !stored.machines.includes(own);
  if (isNew && stored.rollout?.secret) {
    throw new AdminError("the cluster's secret is being changed");
  }
  if (stored !== undefined) await adoptSettings(parts, local, stored, member);
  const plan = await plans.update((plan) => admitted(plan, own, replaces));
  folder.change(() => ({
    plan,
    hasJoined: true,
    contacts: [],
    replaces: undefined,
  }));
}

/** A machine that the plan has already was started with the others, or has lost its disk. */
function admitted(
  plan: Plan,
  own: MachineName,
  replaces: readonly MachineName[],
): Plan {
  if (plan.version === 0) return { ...plan };
  if (plan.machines.includes(own)) {
    return plan.change === undefined ? withRequest(plan, {}) : plan;
  }
  const joined = withMachines(plan, [own], replaces);
  return withProgress(withRequest(joined, {}), [`${own} joins the cluster.`]);
}

/**
 * Rejects with {@linkcode AdminError} unless all other machines answer, and none knows a cluster.
 * A machine that has lost its disk cannot tell by itself that it is not new.
 */
function requireNew(others: readonly Answer[]): void {
  const member = others.find(knowsCluster);
  if (member !== undefined) {
    throw new AdminError(
      `${member.name} is in a cluster that this machine cannot join yet. If that has an external etcd, give this machine its --cluster-store. If most machines are lost for good, run aikv-cluster take-over there`,
    );
  }
  const silent = others.find((answer) => !isReport(answer));
  if (silent) throw new AdminError(problemOf(silent as ProbeFailure));
}

async function settingOf(
  { connections }: LocalCluster,
  { address }: Report,
  name: string,
): Promise<string> {
  const reply = await connections.at(address).call("CONFIG", "GET", name);
  return recordOf(reply)[name];
}

/** None of the listed machines may be a member of etcd, but their nodes know those that are. */
async function findEtcd(
  folder: MachineFolder,
  local: LocalCluster,
  member: Report,
): Promise<void> {
  const location = await settingOf(local, member, "cluster-store");
  const address = parseStoreAddress(location);
  if (!location.includes(`/${STORE_PREFIX}?`) || address.kind !== "etcd") {
    return;
  }
  const found = address.endpoints.map((url) => machineOfUrl(url, "etcd"));
  folder.change(({ contacts }) => ({ contacts: union(contacts, found) }));
}

/**
 * The node has started with what the command line suggests, and is still empty. The cluster may
 * have other members of etcd, and a password that was derived from an earlier secret.
 */
async function adoptSettings(
  { folder, nodes }: MachineParts,
  local: LocalCluster,
  plan: Plan,
  member: Report | undefined,
): Promise<void> {
  const { nodeFiles, facts } = folder;
  const { settings } = local.nodes[0];
  const former = fromText(settings.clusterStore);
  const store = facts.hasEtcd ? storeOf(folder, plan) : former;
  const isDerived = settings.requirepass === nodeFiles.defaultPassword;
  const password = isDerived && member &&
      await settingOf(local, member, "requirepass") || settings.requirepass;
  if (password !== settings.requirepass) {
    nodeFiles.writeDefaults([["requirepass", password!]], true);
  } else if (store === former) return;
  nodes.configure([["cluster-store", store]]);
  nodes.restart(1);
}
