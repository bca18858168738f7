/**
 * Makes and keeps a machine a voting member of its cluster's etcd. A member that has lost its
 * data must not vote under its old identity, so it joins as a new one.
 */

import type { HttpClient } from "../../base/interfaces.ts";
import { EtcdError } from "../../cluster/metadata_store/etcd/error.ts";
import type { Connections } from "../cluster_admin/connections.ts";
import { AdminError } from "../cluster_admin/parts.ts";
import { isReport } from "../cluster_admin/survey.ts";
import { type Address, addressText } from "../common/address.ts";
import { FolderError } from "../local_cluster/errors.ts";
import { isAmong, isSame, listText } from "./addresses.ts";
import { EtcdAdmin, type Member } from "./etcd_admin.ts";
import {
  endOrphan,
  type EtcdHost,
  type EtcdStart,
  EtcdSupervisor,
  REMOVED,
} from "./etcd_supervisor.ts";
import { type MachineFolder, othersOf } from "./folder.ts";
import {
  askOthers,
  findDead,
  findRival,
  hasOtherSecret,
  problemOf,
  requireNew,
} from "./shard_member.ts";

export const CANCELED =
  "The take-over is canceled, because other machines are running again.";

const POLL_MS = 100;
/** Within this time, the others tell a member that they have removed it. */
const VERDICT_MS = 3000;

/** Dependencies of {@linkcode EtcdMember}. */
export interface MemberParts {
  readonly host: EtcdHost;
  readonly folder: MachineFolder;
  readonly http: HttpClient;
  readonly connections: Connections;
  /** The machine cannot go on. */
  fail(reason: string): void;
}

/** Its steps reject with `AdminError` or `EtcdError` if they are to be tried again. */
export class EtcdMember {
  readonly #parts: MemberParts;
  #supervisor: EtcdSupervisor | undefined = undefined;
  #running: Promise<void> = Promise.resolve();
  #isClosed = false;

  constructor(parts: MemberParts) {
    this.#parts = parts;
  }

  #admin(machines: readonly Address[]): EtcdAdmin {
    return new EtcdAdmin(this.#parts.http, machines);
  }

  /** Starts a member that has data, and gives the others time to say that it was replaced. */
  async resume(): Promise<void> {
    const { host, folder } = this.#parts;
    const { own, machines, takeOver } = folder.facts;
    if (!folder.hasEtcdData) return;
    await endOrphan(host, own);
    if (takeOver === "etcd") return;
    this.#start({ members: machines, state: "existing" });
    const endMs = host.clock.monotonicMs() + VERDICT_MS;
    while (await this.#membersOf([own]) === undefined) {
      if (host.clock.monotonicMs() > endMs) return;
      await host.sleep(POLL_MS);
    }
  }

  /** Undefined if none of the machines has a member with a leader. */
  async #membersOf(
    machines: readonly Address[],
  ): Promise<Member[] | undefined> {
    if (machines.length === 0) return undefined;
    return await this.#admin(machines).members().catch((error) => {
      if (error instanceof EtcdError) return undefined;
      throw error;
    });
  }

  #start(start: EtcdStart): void {
    if (this.#isClosed) return;
    const { host, folder, fail } = this.#parts;
    this.#supervisor = new EtcdSupervisor(host, folder, start);
    this.#running = this.#supervisor.run((reason) => {
      if (reason === REMOVED) {
        fail(
          `This machine was replaced, and its data are out of date. To add it again, start it with an empty directory instead of ${folder.path}.`,
        );
      } else if (!folder.facts.hasJoined && !folder.hasEtcdData) {
        fail(`etcd cannot start: ${reason}`);
      } else return false;
      return true;
    });
  }

  /** Resolves when this machine votes in an etcd that has a leader. */
  async join(): Promise<void> {
    if (this.#supervisor === undefined) this.#start(await this.#admission());
    const { host, folder } = this.#parts;
    const { own, machines } = folder.facts;
    const admin = this.#admin([own, ...othersOf(folder.facts)]);
    const members = await admin.members().catch(async (error) => {
      if (!(error instanceof EtcdError)) throw error;
      const stranger = (await askOthers(this.#parts, folder.facts))
        .flatMap((answer) => isReport(answer) ? [] : [answer])
        .find(hasOtherSecret);
      throw new AdminError(
        stranger === undefined
          ? `no majority of ${listText(machines)} answers in etcd`
          : problemOf(stranger),
      );
    });
    const mine = members.find(({ machine }) => isSame(machine, own));
    if (mine === undefined && !folder.facts.hasJoined) {
      // The others have founded an etcd from another list, so this member has never voted.
      await this.#stop();
      folder.removeEtcdData();
      throw new AdminError("the other machines have not listed this one");
    }
    if (mine?.isLearner) {
      await admin.promote(mine);
      host.log("This machine now votes in etcd.");
    }
    await this.maintain();
  }

  /** Has the others make room for a member without data. */
  async #admission(): Promise<EtcdStart> {
    const { host: { log }, folder } = this.#parts;
    const { own, machines, leaving } = folder.facts;
    const others = othersOf(folder.facts);
    if (await this.#membersOf(others) === undefined) {
      requireNew(await askOthers(this.#parts, folder.facts));
      log("Starting a new etcd.");
      return { members: machines, state: "new" };
    }
    // This first request chooses the member that gets the changes.
    const admin = this.#admin(others);
    const members = await admin.members();
    const mine = members.find(({ machine }) => isSame(machine, own));
    const unlisted = members.map(({ machine }) => machine)
      .filter((one) => !isAmong([...machines, ...leaving], one));
    if (mine === undefined && unlisted.length > 0) {
      const text = unlisted.map(addressText).join();
      throw new FolderError(
        `The cluster has ${text}, which --machines does not list. List it, or take its place with --replace ${text}.`,
      );
    }
    // It has replaced them before, and they may have been added again since.
    if (mine?.hasStarted) folder.change({ leaving: [] });
    // etcd adds no member while one is down. One that runs stays until its data are copied.
    const dead = await findDead(this.#parts, folder.facts);
    const staying: Address[] = [];
    for (const member of members) {
      const { machine, hasStarted } = member;
      if (member === mine ? hasStarted : isAmong(dead, machine)) {
        await this.#remove(admin, member);
      } else staying.push(machine);
    }
    if (!isAmong(staying, own)) {
      await admin.addLearner(own);
      staying.push(own);
    }
    log("Joining etcd.");
    return { members: staying, state: "existing" };
  }

  async #remove(admin: EtcdAdmin, member: Member): Promise<void> {
    await admin.remove(member);
    this.#parts.host.log(
      `Removed the former member of ${addressText(member.machine)} from etcd.`,
    );
  }

  /** Removes the members of the machines that this one replaces, which stops those. */
  async retire(): Promise<void> {
    const { own, leaving } = this.#parts.folder.facts;
    if (leaving.length === 0) return;
    const admin = this.#admin([own]);
    for (const member of await admin.members()) {
      if (isAmong(leaving, member.machine)) await this.#remove(admin, member);
    }
    await this.maintain();
  }

  /** Records the present machines, and keeps the member's file small. */
  async maintain(): Promise<void> {
    const { host, folder } = this.#parts;
    const admin = this.#admin([folder.facts.own]);
    const machines = (await admin.members()).map(({ machine }) => machine)
      .sort((one, other) => addressText(one) < addressText(other) ? -1 : 1);
    folder.change({ machines, hasJoined: true });
    if (await admin.defragment()) host.log("Defragmented etcd.");
  }

  /**
   * Makes this member the only one, unless other machines have returned.
   * @param outageMs the time without etcd after which a node no longer trusts what etcd has
   */
  async takeOver(outageMs: number): Promise<void> {
    const { host, folder } = this.#parts;
    const { own } = folder.facts;
    host.log(`Stopping etcd for ${outageMs / 1000} s, to start it alone.`);
    await this.#stop();
    await host.sleep(outageMs);
    const [members, rival] = await Promise.all([
      this.#membersOf(othersOf(folder.facts)),
      findRival(this.#parts, folder.facts),
    ]);
    if (members !== undefined || rival !== undefined) {
      host.log(CANCELED);
      folder.change({ takeOver: undefined, lostNodes: undefined });
      return await this.resume();
    }
    const state = folder.hasEtcdData ? "alone" : "new";
    this.#start({ members: [own], state });
    while (await this.#membersOf([own]) === undefined) {
      if (this.#isClosed) return;
      await host.sleep(POLL_MS);
    }
    this.#supervisor?.noteAlone();
    folder.change({ takeOver: "node", machines: [own], leaving: [] });
  }

  async #stop(): Promise<void> {
    this.#supervisor?.end();
    this.#supervisor = undefined;
    await this.#running;
  }

  /** Resolves when its process has ended. */
  close(): Promise<void> {
    this.#isClosed = true;
    return this.#stop();
  }
}
