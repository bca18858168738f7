/** What `aikv-cluster status` says of a machine: a table of its nodes, and the work under way. */

import { type Finding, problem } from "../cluster_admin/findings.ts";
import { isReport, nameOf, type Report } from "../cluster_admin/survey.ts";
import type { LocalCluster } from "./local_cluster.ts";
import { isSettled, type Plan, rolloutName, without } from "./plan.ts";
import { replicationProblem } from "./readiness.ts";

const HEADINGS = ["node", "port", "pid", "role", "slots", "keys", "memory"];
const NOT_JOINED = problem(
  "This machine has not joined a cluster yet",
  "Its cluster.log says what it waits for",
);

/** The state of a machine. */
export interface MachineStatus {
  /** The headings, and a row for each node. */
  readonly rows: readonly (readonly string[])[];
  /** Whether all nodes run, see all slots served and are replicated. */
  readonly isWell: boolean;
  /** The IDs of those that answer. */
  readonly ids: readonly string[];
  readonly findings: readonly Finding[];
  /** Whether `serve` runs it. */
  readonly isOneOfSeveral: boolean;
  readonly hasJoined: boolean;
}

function problemsOf(report: Report): string[] {
  return [
    report.isClusterOk ? undefined : "cluster_state:fail",
    replicationProblem(report),
  ].filter((text) => text !== undefined);
}

/** Asks each node of a machine. */
export async function machineStatus(
  local: LocalCluster,
): Promise<MachineStatus> {
  const answers = await local.askOwn();
  const reports = answers.filter(isReport);
  const { hasJoined, plan } = local.folder.facts;
  const rows = answers.map((answer) => {
    const { name = "", port } = answer.address;
    if (!isReport(answer)) {
      const isAbsent = /cannot be reached/.test(answer.problem);
      const text = answer.problem.replace(`${name} `, "");
      return [name, `${port}`, isAbsent ? "is not responding" : text];
    }
    const { info, self, lines } = answer;
    const master = lines.find(({ id }) => id === self.master);
    const role = master === undefined
      ? "master"
      : `replica of ${nameOf(master, reports)}`;
    return [
      ...[name, `${port}`, info.get("process_id"), role, self.slotsText],
      ...[info.keys.toLocaleString("en-US"), info.get("used_memory_human")],
      ...problemsOf(answer),
    ];
  });
  return {
    rows: [HEADINGS, ...rows],
    ids: reports.map(({ self }) => self.id),
    isWell: answers.every((one) => isReport(one) && !problemsOf(one).length),
    findings: hasJoined ? planFindings(plan) : [NOT_JOINED],
    isOneOfSeveral: !local.isOnOneMachine,
    hasJoined,
  };
}

function planFindings(plan: Plan): Finding[] {
  if (isSettled(plan)) return [];
  const { change, rollout, machines, discarded, progress } = plan;
  const [next] = without(machines, rollout?.done ?? []);
  const text = change
    ? "A change of the cluster is under way"
    : rollout
    ? `A ${rolloutName(rollout)} is under way, and it is the turn of ${next}`
    : `These nodes have yet to be deleted: ${discarded.join(", ")}`;
  const last = progress.lines.at(-1)?.replace(/\.$/, "");
  return [problem(text, last ?? "It needs every machine's supervisor")];
}
