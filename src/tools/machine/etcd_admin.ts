/** etcd's calls for membership and maintenance. All reject with `EtcdError`. */

import type { HttpClient } from "../../base/interfaces.ts";
import { readTextFile } from "../../base/text_file.ts";
import {
  EtcdClient,
  type EtcdMessage,
} from "../../cluster/metadata_store/etcd/client.ts";
import { EtcdError } from "../../cluster/metadata_store/etcd/error.ts";
import { etcdUrl, machineOfUrl } from "./addresses.ts";
import type { MachineFolder } from "./folder.ts";
import type { Access } from "./parts.ts";
import type { MachineName } from "./plan.ts";
import { knownMachines } from "./plan_store.ts";

export interface Member {
  readonly id: string;
  readonly machine: MachineName;
  /** It has run, so it may have voted. */
  readonly hasStarted: boolean;
  /** It gets the log, but does not vote yet. */
  readonly isLearner: boolean;
}

/** A file is defragmented once it has so many bytes that are free, and more than are in use. */
const FREE_BYTES_MAX = 32 * 1024 * 1024;
const MAINTENANCE_MS_MAX = 60_000;
const LINEARIZABLE_READ = ["/v3/kv/range", { key: "AA==" }] as const;

/** Asks whichever of some machines' members answers first. A member without a leader does not. */
export class EtcdAdmin {
  readonly #http: HttpClient;
  readonly #client: EtcdClient;
  readonly #patient: EtcdClient;

  constructor(
    { files, openHttpClient }: Access,
    folder: MachineFolder,
    machines: readonly MachineName[] = knownMachines(folder.facts),
  ) {
    const [authority, certificate, key] = Object.values(folder.tlsPaths)
      .map((path) => readTextFile(files, path));
    const own = { certificate, key };
    const http = this.#http = openHttpClient({ authorities: [authority], own });
    const endpoints = machines.map((machine) => etcdUrl(machine, "etcd"));
    this.#client = new EtcdClient(http, { endpoints });
    this.#patient = new EtcdClient(http, {
      endpoints,
      answerMsMax: MAINTENANCE_MS_MAX,
    });
  }

  [Symbol.dispose](): void {
    this.#client.close();
  }

  /** Those of the machines that have no member which is up to date. */
  async silent(machines: readonly MachineName[]): Promise<MachineName[]> {
    const areSilent = await Promise.all(
      machines.map((machine) =>
        new EtcdClient(this.#http, { endpoints: [etcdUrl(machine, "etcd")] })
          .ask(...LINEARIZABLE_READ).then(() => false, (error) => {
            if (error instanceof EtcdError) return true;
            throw error;
          })
      ),
    );
    return machines.filter((_, index) => areSilent[index]);
  }

  async members(): Promise<Member[]> {
    // The list is the member's own, so it must have caught up.
    await this.#client.ask(...LINEARIZABLE_READ);
    const { members } = await this.#client
      .askOnce("/v3/cluster/member/list", {});
    return (members as EtcdMessage[]).map((member) => ({
      id: String(member.ID),
      machine: machineOfUrl((member.peerURLs as string[])[0], "etcdPeers"),
      hasStarted: member.clientURLs !== undefined,
      isLearner: member.isLearner === true,
    }));
  }

  /** A learner does not count towards the majority, so one that never starts stops nothing. */
  async addLearner(machine: MachineName): Promise<void> {
    await this.#client.askOnce("/v3/cluster/member/add", {
      peerURLs: [etcdUrl(machine, "etcdPeers")],
      isLearner: true,
    });
  }

  async promote({ id }: Member): Promise<void> {
    await this.#client.askOnce("/v3/cluster/member/promote", { ID: id });
  }

  async remove({ id }: Member): Promise<void> {
    await this.#client.askOnce("/v3/cluster/member/remove", { ID: id });
  }

  /**
   * Gives the free space of a single member's file back, and lifts its alarm for a full one.
   * Resolves to whether that was needed.
   */
  async defragment(): Promise<boolean> {
    const status = await this.#client.ask("/v3/maintenance/status", {});
    const { member_id: memberID, revision } = status.header as EtcdMessage;
    const usedBytes = Number(status.dbSizeInUse);
    const freeBytes = Number(status.dbSize) - usedBytes;
    const isFull = ((status.errors ?? []) as string[])
      .some((text) => text.includes(`${memberID}`) && text.includes("NOSPACE"));
    if (!isFull && freeBytes < Math.max(usedBytes, FREE_BYTES_MAX)) {
      return false;
    }
    const run = (path: string, message: EtcdMessage): Promise<unknown> =>
      this.#patient.askOnce(path, message);
    await run("/v3/kv/compaction", { revision, physical: true })
      .catch((error: Error) => {
        if (!error.message.includes("has been compacted")) throw error;
      });
    await run("/v3/maintenance/defragment", {});
    if (isFull) {
      await run("/v3/maintenance/alarm", {
        action: "DEACTIVATE",
        memberID,
        alarm: "NOSPACE",
      });
    }
    return true;
  }
}
