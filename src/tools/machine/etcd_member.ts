/**
 * Runs etcd on a machine while the other members list it. A member that has lost its data
 * must not vote under its old identity, so it removes that, and is added as a new one.
 */

import { AdminError } from "../cluster_admin/parts.ts";
import { EtcdAdmin } from "./etcd_admin.ts";
import {
  endOrphan,
  EtcdProcess,
  type EtcdStart,
  REMOVED,
} from "./etcd_process.ts";
import type { MachineFolder } from "./folder.ts";
import type { Host } from "./parts.ts";
import { type MachineName, without } from "./plan.ts";
import { knownMachines } from "./plan_store.ts";

const POLL_MS = 100;
/** The longest wait for a restarted member before its supervisor looks around again. */
const RESTART_MS_MAX = 30_000;

/** Its steps reject with `AdminError` or `EtcdError` if they are to be tried again. */
export class EtcdMember {
  readonly #host: Host;
  readonly #folder: MachineFolder;
  readonly #fail: (reason: string) => void;
  #process: EtcdProcess | undefined = undefined;
  #running: Promise<void> = Promise.resolve();
  #isClosed = false;
  #isVoting = false;

  /** @param fail is called if the machine cannot go on */
  constructor(
    host: Host,
    folder: MachineFolder,
    fail: (reason: string) => void,
  ) {
    this.#host = host;
    this.#folder = folder;
    this.#fail = fail;
  }

  get isRunning(): boolean {
    return this.#process !== undefined;
  }

  /** Whether the plan wants a vote of this machine that etcd does not count yet. */
  get isAwaited(): boolean {
    const { own, plan } = this.#folder.facts;
    return !this.#isVoting && plan.voters.includes(own);
  }

  /** Starts a member that has data, or that is the only one. */
  async resume(): Promise<void> {
    const { own, plan, hasJoined, lost } = this.#folder.facts;
    const { hasEtcdData } = this.#folder;
    if (hasEtcdData) await endOrphan(this.#host, this.#folder);
    if (lost !== undefined) return;
    this.#isVoting = hasEtcdData && hasJoined && plan.change === undefined;
    const isAlone = hasJoined &&
      without([...plan.machines, ...plan.leaving], [own]).length === 0;
    if (hasEtcdData) await this.#start({ members: [own], state: "existing" });
    else if (isAlone) await this.found([own]);
  }

  found(members: readonly MachineName[]): Promise<void> {
    this.#host.log("Starting a new etcd.");
    return this.#start({ members, state: "new" });
  }

  async #start(start: EtcdStart): Promise<void> {
    const folder = this.#folder;
    const process = await EtcdProcess.prepare(this.#host, folder, start);
    if (this.#isClosed) return;
    this.#process = process;
    this.#running = process.run((reason) => {
      if (reason === REMOVED) {
        this.#process = undefined;
        folder.removeEtcdData();
        this.#host.log("This machine is no longer a member of etcd.");
      } else if (!folder.facts.hasJoined && !folder.hasEtcdData) {
        this.#fail(`etcd cannot start: ${reason}`);
      } else return false;
      return true;
    });
  }

  /**
   * Resolves to whether the others have founded etcd with another list than this machine's. Its
   * member then has another cluster ID and has never voted there, so it is discarded.
   */
  async discardStray(): Promise<boolean> {
    const folder = this.#folder;
    const { own, plan } = folder.facts;
    using admin = new EtcdAdmin(this.#host, folder);
    const members = await admin.members();
    const machines = members.map(({ machine }) => machine);
    if (machines.sort().join() === plan.voters.join()) return false;
    if (members.some((one) => one.machine === own && one.hasStarted)) {
      return true;
    }
    await this.#stop();
    folder.removeEtcdData();
    return true;
  }

  /** Starts or stops the member as etcd's list says. Resolves to whether it has to be added. */
  async follow(): Promise<boolean> {
    const folder = this.#folder;
    const { own, plan, hasJoined } = folder.facts;
    using admin = new EtcdAdmin(this.#host, folder);
    const members = await admin.members();
    const mine = members.find(({ machine }) => machine === own);
    this.#isVoting = this.isRunning && !!mine?.hasStarted && !mine.isLearner;
    if (mine === undefined) {
      await this.#stop();
      folder.removeEtcdData();
    } else if (this.isRunning) return false;
    else if (mine.hasStarted && !folder.hasEtcdData) {
      await admin.remove(mine);
      this.#host.log("This machine has lost etcd's data, so it joins anew.");
    } else {
      this.#host.log("Joining etcd.");
      const machines = members.map(({ machine }) => machine);
      await this.#start({ members: machines, state: "existing" });
      return false;
    }
    return hasJoined && plan.voters.includes(own);
  }

  /** Keeps the member's file small. */
  async maintain(): Promise<void> {
    if (!this.#isVoting) return;
    const { own } = this.#folder.facts;
    using admin = new EtcdAdmin(this.#host, this.#folder, [own]);
    if (await admin.defragment()) this.#host.log("Defragmented etcd.");
  }

  /** Restarts the member, if there is one, while all others run. */
  async restart(): Promise<void> {
    if (!this.isRunning) return;
    const { clock, sleep } = this.#host;
    const { own, plan } = this.#folder.facts;
    using admin = new EtcdAdmin(this.#host, this.#folder);
    const [down] = await admin.silent(without(plan.voters, [own]));
    if (down) throw new AdminError(`etcd does not answer on ${down}`);
    await this.#stop();
    await this.#start({ members: [own], state: "existing" });
    const endMs = clock.monotonicMs() + RESTART_MS_MAX;
    while ((await admin.silent([own])).length > 0) {
      if (this.#isClosed || clock.monotonicMs() > endMs) {
        throw new AdminError(`etcd has not started again on ${own}`);
      }
      await sleep(POLL_MS);
    }
  }

  /**
   * Founds an empty etcd, which the nodes fill again, and resolves to true unless other machines
   * have returned. The old data cannot be kept (docs/internals/decisions/0098-supervisor.md).
   * @param outageMs the time without etcd after which a node no longer trusts what etcd has
   */
  async takeOver(
    generation: number,
    outageMs: number,
    hasRival: () => Promise<boolean>,
  ): Promise<boolean> {
    const { log, sleep } = this.#host;
    const { facts } = this.#folder;
    log(`Stopping etcd for ${outageMs / 1000} s, to start a new one.`);
    await this.#stop();
    await sleep(outageMs);
    using admin = new EtcdAdmin(this.#host, this.#folder);
    const others = without(knownMachines(facts), [facts.own]);
    const [silent, isContested] = await Promise.all([
      admin.silent(others),
      hasRival(),
    ]);
    if (silent.length < others.length || isContested) return false;
    await this.discard();
    await this.#start({ members: [facts.own], state: "new", generation });
    while ((await admin.silent([facts.own])).length > 0) {
      if (this.#isClosed) throw new AdminError("the machine is stopping");
      await sleep(POLL_MS);
    }
    return true;
  }

  /** Ends the member of an etcd that a take-over has replaced, and sets its data aside. */
  async discard(): Promise<void> {
    this.#isVoting = false;
    await this.#stop();
    this.#folder.setEtcdDataAside();
  }

  async #stop(): Promise<void> {
    this.#process?.end();
    this.#process = undefined;
    await this.#running;
  }

  /** Resolves when its process has ended. */
  close(): Promise<void> {
    this.#isClosed = true;
    return this.#stop();
  }
}
