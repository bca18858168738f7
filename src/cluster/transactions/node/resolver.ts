/**
 * Finishes transactions without their coordinators (T7d): a prepared participant asks the
 * decider for the outcome, and a decider repeats its decision until all have applied it.
 */

import type { DecidedRecord } from "../../../persistence/mod.ts";
import type { Channels } from "../channels.ts";
import type { Participant } from "./participant.ts";
import type { ClusterMap } from "../../forwarding/cluster_map.ts";
import type { Server } from "../../../server/server.ts";
import { Storage } from "../../../persistence/node/storage.ts";
import { whenRecorded } from "./session.ts";

/** A coordinator has this long to complete a decision, and a question to be answered. */
const INTERVAL_MS = 1000;

/** Asks for outcomes and repeats decisions, at intervals, until they are applied. */
export class Resolver {
  /** When each transaction is to be looked at next, on the monotonic clock. */
  #dueMs = new Map<string, number>();

  constructor(
    readonly server: Server,
    readonly participant: Participant,
    readonly channels: Channels,
    readonly map: () => ClusterMap,
  ) {}

  sweep(nowMs: number): void {
    const { ledger } = this.server.get(Storage);
    const before = this.#dueMs;
    const dueMs = this.#dueMs = new Map<string, number>();
    if (!this.participant.isServing(true)) return;
    const isDue = (id: string, firstMs: number): boolean => {
      const atMs = before.get(id) ?? firstMs;
      dueMs.set(id, atMs <= nowMs ? nowMs + INTERVAL_MS : atMs);
      return atMs <= nowMs;
    };
    for (const { id, state } of this.participant.branches.values()) {
      if (state === "in doubt" && isDue(id, nowMs)) this.#askOutcome(id);
    }
    for (const record of ledger.decided.values()) {
      if (isDue(record.id, nowMs + INTERVAL_MS)) this.#repeat(record);
    }
  }

  async #askOutcome(id: string): Promise<void> {
    const { ledger } = this.server.get(Storage);
    const { decider } = ledger.prepared.get(id)!;
    const status = await this.#ask("outcome", id, decider);
    if (status === "committed" || status === "aborted") {
      this.participant.finish(id, status);
    } else this.#dueMs.delete(id);
  }

  /** Only a decision that is committed, and on disk, may be told (T7c, T11b). */
  #repeat({ id, participants }: DecidedRecord): void {
    const server = this.server;
    const tell = async (): Promise<void> => {
      const statuses = await Promise.all(
        participants.map((anchor) => this.#ask("commit", id, anchor)),
      );
      if (statuses.every((status) => status === "committed")) {
        this.participant.forget(id);
      }
    };
    server.replyGate.whenCommitted(
      () => whenRecorded(server, "synced", tell),
      () => {},
    );
  }

  async #ask(
    kind: "outcome" | "commit",
    id: string,
    anchor: number,
  ): Promise<string | undefined> {
    const leader = this.map().leaderOf(anchor);
    return leader &&
      await this.channels.to(leader)?.control(kind, id, [anchor]);
  }
}
