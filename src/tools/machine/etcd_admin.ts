/** etcd's calls for membership and maintenance. All reject with `EtcdError`. */

import type { HttpClient } from "../../base/interfaces.ts";
import {
  EtcdClient,
  type EtcdMessage,
} from "../../cluster/metadata_store/etcd/client.ts";
import type { Address } from "../common/address.ts";
import { etcdUrl, machineOfPeerUrl } from "./addresses.ts";

export interface Member {
  readonly id: string;
  readonly machine: Address;
  /** It has run, so it may have voted. */
  readonly hasStarted: boolean;
  /** It gets the log, but does not vote yet. */
  readonly isLearner: boolean;
}

/** A file is defragmented once it has so many bytes that are free, and more than are in use. */
const FREE_BYTES_MAX = 32 * 1024 * 1024;
const MAINTENANCE_MS_MAX = 60_000;

/** Asks whichever of some machines' members answers first. A member without a leader does not. */
export class EtcdAdmin {
  readonly #client: EtcdClient;
  readonly #patient: EtcdClient;

  constructor(http: HttpClient, machines: readonly Address[]) {
    const endpoints = machines.map((machine) => etcdUrl(machine, "etcd"));
    this.#client = new EtcdClient(http, { endpoints });
    this.#patient = new EtcdClient(http, {
      endpoints,
      answerMsMax: MAINTENANCE_MS_MAX,
    });
  }

  async members(): Promise<Member[]> {
    const { members } = await this.#client.ask("/v3/cluster/member/list", {});
    return (members as EtcdMessage[]).map((member) => ({
      id: String(member.ID),
      machine: machineOfPeerUrl((member.peerURLs as string[])[0]),
      hasStarted: member.clientURLs !== undefined,
      isLearner: member.isLearner === true,
    }));
  }

  /** A learner does not count towards the majority, so one that never starts stops nothing. */
  async addLearner(machine: Address): Promise<void> {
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
