/**
 * Carries out the change of a plan. The placement is decided once, from the cluster as it is.
 * Then surplus shards give their slots away, new copies and shards are made, and only then do
 * masters move and nodes leave. Every stage can be interrupted and run again.
 */

import { rangesText } from "../../base/slot_ranges.ts";
import { type ClusterView, settledView } from "../cluster_admin/discovery.ts";
import type { Goal, WantedShard } from "../cluster_admin/goal.ts";
import { AdminError, type AdminParts } from "../cluster_admin/parts.ts";
import { reconcile, REDIRECT_MS } from "../cluster_admin/reconcile.ts";
import { KEEPING, unchanged } from "../cluster_admin/resharding.ts";
import {
  ask,
  isReport,
  type ProbeFailure,
  type Report,
  type Shard,
} from "../cluster_admin/survey.ts";
import type { NodeLine } from "../common/node_lines.ts";
import { adjustVoters } from "./etcd_voters.ts";
import type { MachineFolder } from "./folder.ts";
import { knowsCluster, problemOf } from "./joining.ts";
import { LocalCluster } from "./local_cluster.ts";
import { type Host, type Lease, waitingLine } from "./parts.ts";
import { place } from "./placement.ts";
import {
  type Change,
  machineOf,
  type NodeName,
  numberOf,
  type Plan,
  union,
  without,
} from "./plan.ts";
import { promoteSurvivors } from "./take_over.ts";

/** Resolves when the change is complete; rejects with an obstacle, to be called again. */
export async function carryOut(
  host: Host,
  folder: MachineFolder,
  lease: Lease,
): Promise<void> {
  lease.check();
  // etcd takes seconds between two changes, for which the data need not wait.
  const adjust = async (): Promise<void> => {
    if (folder.facts.hasEtcd) await adjustVoters(host, folder, lease);
  };
  await adjust().catch(waitingLine);
  using local = new LocalCluster(host, folder);
  const work = new ChangeWork(local, lease);
  await work.run();
  await adjust();
  await work.finish();
}

/** One attempt. */
class ChangeWork {
  readonly #local: LocalCluster;
  readonly #lease: Lease;
  readonly #parts: AdminParts;
  #view!: ClusterView;

  constructor(local: LocalCluster, lease: Lease) {
    this.#local = local;
    this.#lease = lease;
    this.#parts = local.adminParts(
      lease.plan,
      (line) => lease.say(line),
      () => lease.check(),
    );
  }

  get #change(): Change {
    return this.#lease.plan.change!;
  }

  #edit(fields: Partial<Change>, others: Partial<Plan> = {}): Promise<void> {
    return this.#lease.update((plan) => ({
      ...plan,
      ...others,
      change: { ...plan.change!, ...fields },
    }));
  }

  async #look(): Promise<void> {
    this.#view = await settledView(this.#parts);
    this.#lease.check();
  }

  async run(): Promise<void> {
    await this.#look();
    await this.#restoreMasters();
    if (this.#change.placement === undefined) await this.#decide();
    if (this.#change.placement!.isDraining) await this.#drain();
    await this.#copy();
    await this.#complete();
  }

  /** The node of the plan that a line stands for. One that has come back empty has left a line that is nobody's. */
  #nameOf(line: NodeLine): NodeName | undefined {
    if (this.#isGhost(line)) return undefined;
    return this.#local.nameOf(line, this.#lease.plan);
  }

  #isGhost(line: NodeLine): boolean {
    return line.isFailed && (line.ip === "" || this.#view.isDisplaced(line));
  }

  #namesOf(lines: readonly NodeLine[]): NodeName[] {
    return lines.flatMap((line) => this.#nameOf(line) ?? []);
  }

  /** Whether a line is of a node that is down, and is not expected back. */
  #isGone(line: NodeLine): boolean {
    if (!line.isFailed || this.#view.reportOf(line)) return false;
    const { leaving } = this.#lease.plan;
    const { isTakeOver = false, released = [] } = this.#change;
    const name = this.#nameOf(line);
    return name === undefined
      ? isTakeOver || this.#isGhost(line)
      : leaving.includes(machineOf(name)) || released.includes(name);
  }

  #isLost({ nodes }: Shard): boolean {
    return nodes.every((line) => this.#isGone(line));
  }

  /** Shards of nodes that were added by hand. They get their share of the slots. */
  get #foreign(): WantedShard[] {
    const shards = this.#view.servingShards
      .filter(({ nodes }) => this.#namesOf(nodes).length === 0);
    return unchanged(this.#view, shards);
  }

  /** Those of the nodes that are in the cluster and answer. */
  #running(names: readonly NodeName[]): NodeName[] {
    const lines = this.#view.lines.filter((line) => this.#view.reportOf(line));
    const running = this.#namesOf(lines);
    return names.filter((name) => running.includes(name));
  }

  #reconcile(
    shards: readonly (readonly NodeName[])[],
    first: WantedShard["first"],
    goal: Partial<Goal>,
  ): Promise<unknown> {
    const wanted = shards.map((names) => ({
      nodes: names.map((name) => this.#local.addressOf(name)),
      first,
    }));
    const gone = this.#view.lines.filter((line) => this.#isGone(line));
    return reconcile(this.#parts, {
      ...KEEPING,
      shards: [...wanted, ...this.#foreign],
      acceptsDataLoss: this.#change.acceptsDataLoss ?? false,
      removes: ({ id, isFailed }) =>
        isFailed && gone.some((line) => line.id === id),
      ...goal,
    });
  }

  /**
   * A shard of three elects no master while two are down. Without the gone replicas, its last
   * node is elected if it has every acknowledged write, and otherwise needs the operator's consent.
   */
  async #restoreMasters(): Promise<void> {
    const { isTakeOver, acceptsDataLoss } = this.#change;
    const view = this.#view;
    if (isTakeOver) {
      return await promoteSurvivors(
        this.#parts,
        view,
        this.#view.servingShards,
      );
    }
    const orphaned = this.#view.servingShards.filter(({ master, nodes }) =>
      this.#isGone(master) &&
      nodes.every((line) => this.#isGone(line) || view.reportOf(line))
    );
    for (const { nodes } of orphaned) {
      const [survivor] = view.reportsOf(nodes);
      const gone = nodes.slice(1).find((line) => this.#isGone(line));
      if (survivor === undefined || gone === undefined) continue;
      this.#lease.say(`Removing ${view.nameOf(gone)} from the cluster.`);
      await this.#parts.connections.at(survivor.address)
        .call("CLUSTER", "FORGET", gone.id);
      throw new AdminError(`${survivor.name} has not been elected yet`);
    }
    if (acceptsDataLoss) await promoteSurvivors(this.#parts, view, orphaned);
  }

  async #decide(): Promise<void> {
    const { plan } = this.#lease;
    const change = this.#change;
    const lost = this.#view.servingShards.filter((shard) =>
      this.#isLost(shard)
    );
    if (lost.length > 0 && !change.acceptsDataLoss) {
      const slots = rangesText(lost[0].master.slots);
      throw new AdminError(
        `no node is left with the keys of slots ${slots}. Start one with its data or, if they are lost for good, run aikv-cluster resize --accept-data-loss yes`,
      );
    }
    const present = this.#presentShards(lost);
    const shards = change.shards ?? Math.max(1, present.length + lost.length);
    const before = present.slice(0, shards);
    const stale = await this.#staleNodes();
    const after = place(before, {
      machines: plan.machines,
      shards,
      copies: plan.replicas + 1,
      nodesMin: change.nodes ?? 0,
      trims: !this.#local.isOnOneMachine || change.dropsReplicas === true,
      reserved: [...plan.discarded, ...plan.retired, ...stale],
    });
    const placement = { before, after, isDraining: present.length > shards };
    await this.#edit(
      {
        placement,
        released: without(plan.nodes, after.flat()),
        // New shards need slots, also those in place of lost ones.
        ...shards !== present.length && { shards },
      },
      { nodes: union(plan.nodes, after.flat()) },
    );
  }

  /** The nodes of each shard, the master first. The shards with the highest numbers come last. */
  #presentShards(lost: readonly Shard[]): NodeName[][] {
    const shards = this.#view.servingShards.filter((shard) =>
      !lost.includes(shard)
    )
      .map((shard) => {
        // On one machine, only the operator has a reason to prefer a node.
        const preferred = this.#local.isOnOneMachine
          ? this.#view.preferredOf(shard) ?? shard.master
          : shard.master;
        return union(this.#namesOf([preferred, ...shard.nodes]));
      }).filter(({ length }) => length > 0);
    const rank = (names: NodeName[]): number =>
      Math.min(...names.map(numberOf));
    return shards.sort((one, other) => rank(one) - rank(other));
  }

  /**
   * The nodes that an earlier placement has removed. Rejects unless all others that the cluster
   * lacks are new: the view may be that of an empty node, while those with the data are starting.
   */
  async #staleNodes(): Promise<NodeName[]> {
    const { plan } = this.#lease;
    const outsiders = without(plan.nodes, this.#namesOf(this.#view.lines))
      .filter((name) => plan.machines.includes(machineOf(name)));
    const released = this.#change.released ?? [];
    const stale = outsiders
      .filter((name) => released.includes(name) && numberOf(name) > 1);
    for (const answer of await this.#ask(without(outsiders, stale))) {
      if (!isReport(answer)) throw new AdminError(problemOf(answer));
      if (answer.info.keys === 0 && !knowsCluster(answer)) continue;
      throw new AdminError(
        `${answer.name} has keys or slots, but is not in the cluster. If they are not needed, stop its machine and delete its directory`,
      );
    }
    return stale;
  }

  #ask(names: readonly NodeName[]): Promise<(Report | ProbeFailure)[]> {
    const { connections } = this.#parts;
    const addresses = names.map((name) => this.#local.addressOf(name));
    return Promise.all(addresses.map((address) => ask(connections, address)));
  }

  async #drain(): Promise<void> {
    const placement = this.#change.placement!;
    const staying = placement.before.map((names) => this.#running(names));
    if (staying.some(({ length }) => length === 0)) {
      throw new AdminError("all nodes of a shard are down");
    }
    await this.#reconcile(staying, "any", {
      isBalanced: true,
      drains: () => true,
    });
    await this.#parts.sleep(REDIRECT_MS);
    await this.#edit({ placement: { ...placement, isDraining: false } });
    await this.#look();
  }

  /**
   * Adds the new copies beside the old ones, which may be all that identifies a shard. While a
   * node is down, it adds those that take nothing from another shard, and then rejects.
   */
  async #copy(): Promise<void> {
    const { before, after } = this.#change.placement!;
    const answers = await this.#ask(after.flat());
    const down = after.flat().filter((_, index) => !isReport(answers[index]));
    const [problem] = answers
      .flatMap((answer) => isReport(answer) ? [] : [problemOf(answer)]);
    const shards = after.flatMap((names, index) => {
      const old = before[index] ?? [];
      const leaving = this.#running(without(old, after.flat()));
      if (problem === undefined) return [[...names, ...leaving]];
      const members = this.#running(old);
      const added = without(names, [...down, ...before.flat()]);
      return members.length > 0 ? [[...members, ...added]] : [];
    });
    const isBalanced = !problem && this.#change.shards !== undefined;
    if (shards.length > 0) await this.#reconcile(shards, "any", { isBalanced });
    if (problem !== undefined) throw new AdminError(problem);
    await this.#look();
  }

  async #complete(): Promise<void> {
    const { placement, released, shards } = this.#change;
    const isLeaving = (line: NodeLine): boolean =>
      released!.includes(this.#nameOf(line)!) || this.#isGone(line);
    const ids = this.#view.lines.filter(isLeaving).map(({ id }) => id);
    await this.#reconcile(placement!.after, "preferred", {
      isBalanced: shards !== undefined,
      removes: ({ id }) => ids.includes(id),
      // An interrupted placement may have left a shard that has just got its first slots.
      drains: (nodes) => nodes.every(({ id }) => ids.includes(id)),
    });
    await this.#look();
    const left = this.#view.lines.find(isLeaving);
    if (left === undefined) return;
    throw new AdminError(`${this.#view.nameOf(left)} is still in the cluster`);
  }

  /** Lets the machines delete the nodes that have left. Those of leaving machines keep their files. */
  finish(): Promise<void> {
    const { released, shards } = this.#change;
    if (shards !== undefined) {
      this.#lease.say("Slots are balanced across all masters.");
    }
    return this.#lease.update((plan) => ({
      ...plan,
      leaving: [],
      nodes: without(plan.nodes, released!),
      discarded: union(plan.discarded, without(released!, plan.retired))
        .filter((name) => plan.machines.includes(machineOf(name))),
      change: undefined,
      leader: undefined,
    }));
  }
}
