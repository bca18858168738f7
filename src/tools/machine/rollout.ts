/**
 * A machine's turns in a restart, or in a change of the secret. A restart has one round for the
 * replicas, and one for the masters and etcd. In each round of a new secret, every machine accepts
 * what any other presents:
 *
 *     round   presents   also accepts
 *     1       old        new
 *     2       new        old
 *     3       new
 */

import { settledView } from "../cluster_admin/discovery.ts";
import { AdminError } from "../cluster_admin/parts.ts";
import { reconcile } from "../cluster_admin/reconcile.ts";
import {
  KEEPING,
  servingShards,
  unchanged,
} from "../cluster_admin/resharding.ts";
import { isReport, type Report } from "../cluster_admin/survey.ts";
import type { MachineParts } from "./joining.ts";
import { LocalCluster } from "./local_cluster.ts";
import { waitingLine } from "./parts.ts";
import {
  nodeName,
  type Plan,
  type Rollout,
  union,
  without,
  withProgress,
  withRequest,
} from "./plan.ts";
import {
  fingerprintOf,
  heldSecrets,
  installSecrets,
  unseal,
} from "./secrets.ts";

const SECRET_ROUNDS = [
  "accepts both secrets",
  "has switched to the new secret",
  "has retired the old secret",
];

/** Does the next step of this machine's turn, if it is that, and reports an obstacle in the plan. */
export async function takeTurn(parts: MachineParts, plan: Plan): Promise<void> {
  const { own } = parts.folder.facts;
  const { rollout, change, machines } = plan;
  if (rollout === undefined || change !== undefined) return;
  const [next = machines[0]] = without(machines, rollout.done);
  if (next !== own) return;
  try {
    if (rollout.secret) await changeSecret(parts, rollout);
    else await restartNext(parts, plan, rollout);
  } catch (error) {
    const line = waitingLine(error);
    await parts.plans.update((now) =>
      now.progress.lines.at(-1) === line ? now : withProgress(now, [line])
    );
  }
}

/** Records the end of a turn, and of the round or the rollout if that was the last. */
async function endTurn(
  { folder, plans }: MachineParts,
  { round, secret }: Rollout,
  lines: readonly string[],
): Promise<void> {
  const { own } = folder.facts;
  await plans.update((before) => {
    const { rollout, machines } = before;
    if (rollout?.round !== round) return before;
    const plan = withProgress(before, lines);
    const done = union(rollout.done, [own]);
    if (without(machines, done).length > 0) {
      return { ...plan, rollout: { ...rollout, done } };
    }
    if (round < (secret ? SECRET_ROUNDS.length : 2)) {
      return { ...plan, rollout: { ...rollout, round: round + 1, done: [] } };
    }
    const ended = { ...plan, rollout: undefined };
    // The masters have handed over, and must be spread again.
    return secret ? ended : withRequest(ended, {});
  });
}

/** Resolves to the reports of this machine's nodes when every node of the cluster is in sync. */
async function requireHealth(
  { host, folder }: MachineParts,
  plan: Plan,
): Promise<Report[]> {
  using local = new LocalCluster(host, folder);
  const admin = local.adminParts(plan, () => {});
  const view = await settledView(admin);
  const down = view.lines.find((line) => !view.reportOf(line));
  if (down) throw new AdminError(`${view.nameOf(down)} is down`);
  const shards = unchanged(view, servingShards(view));
  await reconcile(admin, { ...KEEPING, shards });
  return (await local.askOwn()).map((answer) => {
    if (isReport(answer)) return answer;
    throw new AdminError(answer.problem);
  });
}

async function restartNext(
  parts: MachineParts,
  plan: Plan,
  rollout: Rollout,
): Promise<void> {
  const { folder, nodes, plans, etcd } = parts;
  const { own } = folder.facts;
  if (nodes.isRestarting) return;
  const reports = await requireHealth(parts, plan);
  const isLast = rollout.round > 1;
  const number = folder.numbers.find((number, index) =>
    !rollout.restarted.includes(nodeName(own, number)) &&
    (isLast || reports[index].self.master !== undefined)
  );
  if (number === undefined) {
    const hasEtcd = isLast && etcd?.isRunning;
    if (hasEtcd) await etcd.restart();
    const lines = hasEtcd ? [`Restarted etcd on ${own}.`] : [];
    return await endTurn(parts, rollout, lines);
  }
  const line = `Restarting node${number}${etcd ? ` of ${own}` : ""}.`;
  const restarted = [...rollout.restarted, nodeName(own, number)];
  // If this supervisor dies in between, its successor restarts all nodes anyway.
  await plans.update((now) =>
    now.rollout === undefined
      ? now
      : withProgress({ ...now, rollout: { ...now.rollout, restarted } }, [line])
  );
  nodes.restart(number);
}

async function changeSecret(
  parts: MachineParts,
  rollout: Rollout,
): Promise<void> {
  const { host, folder, nodes, etcd } = parts;
  const { round, secret } = rollout;
  const held = heldSecrets(folder);
  const isNext = (one: string): boolean =>
    fingerprintOf(one) === secret!.fingerprint;
  const next = held.find(isNext) ?? unseal(held, secret!.sealed);
  const old = held.filter((one) => !isNext(one)).slice(0, 1);
  const current = [[...old, next], [next, ...old], [next]][round - 1];
  if (current.join("\n") !== held.join("\n")) {
    folder.change(({ secrets }) => ({
      secrets: {
        current,
        known: union(secrets?.known ?? [], [...held, next].map(fingerprintOf)),
      },
    }));
    nodes.configure(installSecrets(host.files, folder, current));
  }
  if (!await nodes.applySettings()) {
    throw new AdminError(`a node of ${folder.facts.own} does not answer`);
  }
  // etcd reads its own certificate for each connection, but the authorities only once.
  if (round !== 2) await etcd?.restart();
  const line = `${round}/3: ${folder.facts.own} ${SECRET_ROUNDS[round - 1]}.`;
  await endTurn(parts, rollout, [line]);
}
