/** Keeps a backup from writing the data of another server or cluster into its archive. */

import { addressText, type Endpoint } from "../../common/address.ts";
import {
  type Connect,
  ignoreServerError,
  ServerError,
} from "../../common/server.ts";
import {
  type Candidate,
  INHERITED,
  type Ownership,
  receiptOf,
} from "../archive/ownership.ts";
import { Refusal } from "../errors.ts";
import type { Chain } from "./chain.ts";
import { askNode, type SourceNode } from "./source_node.ts";
import type { Shard } from "./topology.ts";

/** Methods reject with `ServerError`. */
export class SourceGuard {
  readonly #ownership: Ownership;
  readonly #connect: Connect;
  /** The source as it was admitted at the start. */
  #admitted: Candidate | undefined = undefined;

  constructor(ownership: Ownership, connect: Connect) {
    this.#ownership = ownership;
    this.#connect = connect;
  }

  #ask(endpoint: Endpoint): Promise<Candidate> {
    return askNode(
      endpoint,
      this.#connect,
      (node) => node.candidate(this.#ownership.ancestor),
    );
  }

  /** The old master of a promoted replica may be the only node with a receipt. */
  async #isSource(master: Candidate, { replicas }: Shard): Promise<boolean> {
    if (this.#ownership.admits(master)) return true;
    for (const endpoint of replicas) {
      const replica = await this.#ask(endpoint).catch(ignoreServerError);
      if (replica && this.#ownership.admits(replica)) return true;
    }
    return false;
  }

  #strangerText(address: string): string {
    return `${address} is not the source of this archive: its data does not come from the latest backup, which was taken from ${
      this.#ownership.address ?? "another server"
    }. Give it an archive of its own. If it has lost its data, restore this archive into it first. If it is the source after all, start aikv-backup once with --adopt.`;
  }

  /** Must precede any write to the archive. Rejects with `Refusal` too. */
  async admit(shards: readonly Shard[], isAdopting: boolean): Promise<void> {
    let [stranger, problem]: [string?, ServerError?] = [];
    for (const shard of shards) {
      try {
        const master = await this.#ask(shard.master);
        stranger ??= master.address;
        if (!isAdopting && !await this.#isSource(master, shard)) continue;
        this.#admitted = master;
        // Beginning a chain can change the replication ID, which may be all that admitted it.
        const { archiveId, receipt } = this.#ownership;
        if (receipt === undefined) return;
        await askNode(
          shard.master,
          this.#connect,
          (node) => node.giveReceipt(archiveId, `${INHERITED}${receipt}`),
        );
        return;
      } catch (error) {
        if (!(error instanceof ServerError)) throw error;
        problem ??= error;
      }
    }
    throw stranger === undefined || this.#admitted !== undefined
      ? problem
      : new Refusal(this.#strangerText(stranger));
  }

  /** Rejects if another server has taken the place of a shard's master since the start. */
  async confirm(shard: Shard): Promise<void> {
    const master = await this.#ask(shard.master);
    const admitted = this.#admitted!;
    const isSame = master.shards.length > 0
      ? master.shards.some((id) => admitted.shards.includes(id))
      // A release without receipts cannot prove it.
      : master.lineage?.id === admitted.lineage?.id;
    if (isSame || await this.#isSource(master, shard)) {
      this.#admitted = master;
      return;
    }
    throw new ServerError(this.#strangerText(addressText(shard.master)));
  }

  /** Gives a master the receipt for a part of its log, before that may be stored. */
  async record(node: SourceNode, chain: Chain, id: string): Promise<void> {
    const ownership = this.#ownership;
    const isGiven = await node.giveReceipt(
      ownership.archiveId,
      receiptOf(chain.name, id),
      id,
    );
    if (isGiven === false) {
      throw new ServerError("the master changed meanwhile");
    }
    chain.cluster = isGiven && this.#admitted!.lineage?.cluster;
    ownership.note(chain.name, id, chain.cluster);
    ownership.address = addressText(node.endpoint);
  }
}
