/** The supervisor of a machine: it runs what the cluster's plan gives this machine, and takes part in changes. */

import { StoreError } from "../../cluster/metadata_store/store.ts";
import { AdminError } from "../cluster_admin/parts.ts";
import { isReport } from "../cluster_admin/survey.ts";
import { readyLines } from "./announcements.ts";
import { EtcdMember } from "./etcd_member.ts";
import type { MachineFolder } from "./folder.ts";
import {
  askMachines,
  join,
  type MachineParts,
  problemOf,
  storeProblem,
} from "./joining.ts";
import { Leader } from "./leader.ts";
import { LocalCluster } from "./local_cluster.ts";
import { NodeSet } from "./node_set.ts";
import { type Host, QUIET_MS, waitingLine } from "./parts.ts";
import {
  isSettled,
  LOCAL,
  nodeName,
  numbersOn,
  type Plan,
  progressSince,
  without,
  withRepair,
} from "./plan.ts";
import { PlanStore } from "./plan_store.ts";
import { Readiness } from "./readiness.ts";
import { takeTurn } from "./rollout.ts";
import { continueTakeOver } from "./take_over.ts";

const BUSY_MS = 300;
/** A machine at rest looks at the plan so often. */
const IDLE_MS = 2000;
const MAINTENANCE_MS = 15_000;
/** During a change, it looks at etcd's members so often. */
const MEMBERS_MS = 1500;
/** A machine that starts has this long to learn that it was removed, before its nodes run. */
const VERDICT_MS = 3000;

/** Every step is idempotent, so the process may be killed at any point. */
export class Machine {
  readonly #parts: MachineParts;
  readonly #leader: Leader;
  readonly #ended = Promise.withResolvers<void>();
  /** The lines about obstacles since the last step that had none. */
  readonly #said = new Set<string>();
  /** The version whose progress is logged. */
  #logged: Plan;
  #progressMs: number;
  #maintainedMs = -Infinity;
  #followedMs = -Infinity;
  /** Undefined while all nodes are known to be ready. */
  #readiness: Readiness | undefined = undefined;
  #announced: "nothing" | "ready" | "broken" = "nothing";
  /** The nodes have worked, so what fails now may get better. */
  #isProven = false;
  #isEnding = false;
  #failure: string | undefined = undefined;

  /** The folder must be locked. */
  constructor(host: Host, folder: MachineFolder) {
    const { hasEtcd, plan } = folder.facts;
    const plans = new PlanStore(host, folder);
    const fail = (reason: string): void => this.#fail(reason);
    const nodes = new NodeSet(host, folder, {
      onStart: () => this.#readiness = new Readiness(host, folder),
      isHopeless: (reason) => {
        if (!this.#isProven) fail(reason);
        return !this.#isProven;
      },
      onEnd: () => {
        if (!this.#isEnding) this.end();
        this.#ended.resolve();
      },
    });
    const etcd = hasEtcd ? new EtcdMember(host, folder, fail) : undefined;
    this.#parts = { host, folder, plans, nodes, etcd };
    this.#leader = new Leader(host, folder, plans);
    this.#logged = plan;
    this.#progressMs = host.clock.monotonicMs();
  }

  /** Resolves when all processes have ended: to the reason, unless somebody wanted that. */
  async run(): Promise<string | undefined> {
    const { etcd, plans } = this.#parts;
    try {
      await Promise.race([this.#ended.promise, this.#serve()]);
    } finally {
      if (!this.#isEnding) this.end();
      // A master needs etcd to hand over.
      await this.#ended.promise;
      await plans[Symbol.asyncDispose]();
      await etcd?.close();
    }
    return this.#failure;
  }

  /** Ends the nodes, and then etcd; the second time, without saving the nodes' data. */
  end(): void {
    this.#isEnding = true;
    this.#leader.end();
    this.#parts.nodes.end();
  }

  #fail(reason: string): void {
    if (this.#isEnding) return;
    this.#failure = reason;
    this.end();
  }

  async #serve(): Promise<void> {
    const { host: { clock, sleep }, folder, etcd, nodes } = this.#parts;
    await etcd?.resume();
    const endMs = clock.monotonicMs() + VERDICT_MS;
    while (folder.facts.hasJoined && clock.monotonicMs() < endMs) {
      if (await this.#fetchPlan().catch((error) => void waitingLine(error))) {
        break;
      }
      await sleep(BUSY_MS);
    }
    nodes.follow();
    while (!this.#isEnding) {
      // Nodes can serve without etcd, so neither step waits for the other.
      const areDone = [
        await this.#attempt(() => this.#watchNodes()),
        await this.#attempt(() => this.#followPlan()),
      ];
      if (!areDone.includes(undefined)) {
        this.#progressMs = clock.monotonicMs();
        this.#said.clear();
      }
      const isIdle = !areDone.includes(false) && this.#announced !== "nothing";
      await sleep(isIdle && folder.facts.own !== LOCAL ? IDLE_MS : BUSY_MS);
    }
  }

  /** Resolves to the step's result, or to undefined after logging its obstacle. */
  async #attempt(step: () => Promise<boolean>): Promise<boolean | undefined> {
    if (this.#isEnding) return false;
    const { clock, log } = this.#parts.host;
    try {
      return await step();
    } catch (error) {
      const line = waitingLine(error);
      const isQuiet = clock.monotonicMs() - this.#progressMs < QUIET_MS;
      if (this.#isEnding || isQuiet || this.#said.has(line)) return;
      this.#said.add(line);
      log(line);
    }
  }

  /** Logs when the nodes are ready, or why they are not. Resolves to whether nothing is awaited. */
  async #watchNodes(): Promise<boolean> {
    const { host, folder, plans, etcd } = this.#parts;
    const readiness = this.#readiness;
    if (readiness === undefined) return true;
    const { own, hasJoined } = folder.facts;
    const { state, line, haveAllAnswered, needsRepair } = await readiness
      .look();
    if (this.#isEnding) return false;
    if (haveAllAnswered && !this.#isProven) {
      if (own !== LOCAL) await this.#checkAddress();
      this.#isProven = true;
    }
    if (needsRepair && hasJoined) await plans.update(withRepair);
    if (state === "waiting") {
      // The plan's obstacles are more to the point.
      if (line !== undefined && this.#said.size === 0) host.log(line);
      return false;
    }
    // Whoever reads "Ready" may go on to stop another machine.
    if (this.#announced === "nothing" && etcd?.isAwaited) return false;
    if (state === "ready" && readiness === this.#readiness) {
      this.#readiness = undefined;
    }
    if (state !== this.#announced) {
      for (const text of line ? [line] : readyLines(folder)) host.log(text);
    }
    this.#announced = state;
    return true;
  }

  /** Another process at this machine's address must not lose its place to this one. */
  async #checkAddress(): Promise<void> {
    const { host, folder } = this.#parts;
    const { own } = folder.facts;
    using local = new LocalCluster(host, folder);
    const [[near], [far]] = await Promise.all([
      local.askOwn(),
      askMachines(local, [own]),
    ]);
    if (!isReport(near)) throw new AdminError(near.problem);
    if (!isReport(far)) throw new AdminError(problemOf(far));
    if (near.self.id === far.self.id) return;
    this.#fail(`${own} is not this machine, but another node.`);
  }

  /** Reads the plan, keeps a copy of it, and gives the nodes what follows from it. */
  async #fetchPlan(): Promise<Plan> {
    const { host, folder, plans, nodes, etcd } = this.#parts;
    const plan = (await plans.read())!;
    const { own, plan: copy } = folder.facts;
    const isReplaced = plan.etcdGeneration !== copy.etcdGeneration;
    if (isReplaced && plan.machines.includes(own)) await etcd?.discard();
    nodes.adopt(plan);
    if (!plan.nodes.includes(nodeName(own, 1))) this.#fail(folder.removedLine);
    for (const line of progressSince(this.#logged, plan)) {
      // Founding a cluster on one machine is routine.
      const isRoutine = own === LOCAL && this.#announced === "nothing";
      if (!isRoutine) host.log(line);
    }
    this.#logged = plan;
    return plan;
  }

  /** Resolves to whether nothing is under way. */
  async #followPlan(): Promise<boolean> {
    const parts = this.#parts;
    const { folder, nodes } = parts;
    const { own, hasJoined, lost } = folder.facts;
    if (lost !== undefined) await continueTakeOver(parts);
    if (!hasJoined) {
      if (!this.#isProven) return false;
      await join(parts);
      this.#logged = folder.facts.plan;
      this.#parts.host.log("This machine has joined.");
    }
    const plan = await this.#fetchPlan().catch(async (error) => {
      const isExplained = error instanceof StoreError && own !== LOCAL;
      throw isExplained ? await storeProblem(parts, error) : error;
    });
    if (this.#isEnding) return false;
    nodes.follow();
    const hasSettings = await nodes.applySettings();
    await this.#discard(plan);
    await this.#leader.consider(own, plan);
    await this.#tendEtcd(plan);
    await takeTurn(parts, plan);
    return hasSettings && isSettled(plan);
  }

  /** Deletes the nodes that a change has removed, once they have stopped. */
  async #discard({ discarded }: Plan): Promise<void> {
    const { folder, nodes, plans } = this.#parts;
    const { own } = folder.facts;
    const numbers = numbersOn(own, discarded)
      .filter((number) => !nodes.has(number));
    if (numbers.length === 0) return;
    for (const number of numbers) folder.nodeFiles.remove(number);
    const names = numbers.map((number) => nodeName(own, number));
    await plans.update((plan) => ({
      ...plan,
      discarded: without(plan.discarded, names),
    }));
  }

  async #tendEtcd({ change }: Plan): Promise<void> {
    const { host, etcd, plans } = this.#parts;
    const nowMs = host.clock.monotonicMs();
    const isDue = nowMs - this.#maintainedMs >= MAINTENANCE_MS;
    const isChanging = (change || etcd?.isAwaited) &&
      nowMs - this.#followedMs >= MEMBERS_MS;
    if (etcd === undefined || !isDue && !isChanging) return;
    this.#followedMs = nowMs;
    if (await etcd.follow()) await plans.update(withRepair);
    if (!isDue) return;
    this.#maintainedMs = nowMs;
    await etcd.maintain();
  }
}
