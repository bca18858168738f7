/**
 * Tells every node of a shard how much of the log is stored. Replicas keep the rest too,
 * so that the log continues without a gap when one of them takes over. They also get the
 * receipt by which the archive then knows them.
 */

import { addressText, type Endpoint } from "../../common/address.ts";
import { ignoreServerError } from "../../common/server.ts";
import { receiptOf } from "../archive/ownership.ts";
import type { CaptureParts, ShardLog } from "./shard_log.ts";
import { SourceNode } from "./source_node.ts";

interface Member {
  readonly node: SourceNode;
  /** The last request, while it is unanswered. */
  pending: Promise<void> | undefined;
}

/** One connection to each node. A node that does not answer delays no other. */
export class Holds {
  readonly #parts: CaptureParts;
  readonly #isContinuous: boolean;
  readonly #members = new Map<string, Member>();

  constructor(parts: CaptureParts, isContinuous: boolean) {
    this.#parts = parts;
    this.#isContinuous = isContinuous;
  }

  #send(
    endpoint: Endpoint,
    request: (node: SourceNode) => Promise<void>,
  ): void {
    const address = addressText(endpoint);
    const member = this.#members.getOrInsertComputed(address, () => ({
      node: new SourceNode(endpoint, this.#parts.connect),
      pending: undefined,
    }));
    // The log reports an unusable master, and a replica may be down or a Redis.
    member.pending ??= request(member.node).catch(ignoreServerError).finally(
      () => member.pending = undefined,
    );
  }

  /** Moves the holds forward, and reports the latest time that can be restored. */
  renew(logs: readonly ShardLog[], restorableMs: number | undefined): void {
    const addresses = new Set<string>();
    for (const { shard: { master, replicas }, chain } of logs) {
      for (const endpoint of [master, ...replicas]) {
        addresses.add(addressText(endpoint));
        this.#send(endpoint, async (node) => {
          if (chain !== undefined) {
            const { archiveId } = this.#parts;
            const { id } = chain.position;
            await node.hold(archiveId, chain.stored.offset);
            await node.giveReceipt(archiveId, receiptOf(chain.name, id), id);
          }
          if (restorableMs === undefined) return;
          const timeMs = Math.max(0, restorableMs - (chain?.shiftMs ?? 0));
          await node.report(timeMs, this.#isContinuous);
        });
      }
    }
    for (const [address, { node, pending }] of this.#members) {
      if (addresses.has(address) || pending !== undefined) continue;
      node.close();
      this.#members.delete(address);
    }
  }

  /** Resolves when all requests have been answered or have failed. */
  async settle(): Promise<void> {
    await Promise.all([...this.#members.values()].map((one) => one.pending));
  }

  /** Lets all nodes forget the stream. */
  async release(): Promise<void> {
    await this.settle();
    for (const { node } of this.#members.values()) {
      this.#send(node.endpoint, () => node.release(this.#parts.archiveId));
    }
    await this.settle();
  }
}
