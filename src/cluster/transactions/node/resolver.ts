/**
 * Finishes transactions without their coordinators (T7d): a prepared participant asks the
 * decider for the outcome, and a decider repeats its decision until all have applied it.
 */

import type {
  DecidedRecord,
  TransactionLedger,
} from "../../../persistence/mod.ts";
import type { Channels } from "../channels.ts";
import type { ControlRequest, Reply } from "../messages.ts";
import type { Participant } from "./participant.ts";
import type { CommitWaits } from "../../../server/clients/connection_parts.ts";

/** Dependencies of a {@linkcode Resolver}. */
export interface ResolverParts {
  readonly ledger: TransactionLedger;
  readonly replyGate: CommitWaits;
  readonly participant: Participant;
  readonly channels: Pick<Channels, "to">;
  leaderOf(slot: number): string | undefined;
}

/** A coordinator has this long to complete a decision, and a question to be answered. */
const PATIENCE_MS = 1000;

/** See the top of the file. */
export class Resolver {
  readonly #parts: ResolverParts;
  /** When each transaction is to be looked at next, on the monotonic clock. */
  #dueMs = new Map<string, number>();

  constructor(parts: ResolverParts) {
    this.#parts = parts;
  }

  sweep(nowMs: number): void {
    const { ledger, participant } = this.#parts;
    const before = this.#dueMs;
    const dueMs = this.#dueMs = new Map<string, number>();
    if (!participant.isServing(true)) return;
    const isDue = (id: string, firstMs: number): boolean => {
      const atMs = before.get(id) ?? firstMs;
      dueMs.set(id, atMs <= nowMs ? nowMs + PATIENCE_MS : atMs);
      return atMs <= nowMs;
    };
    for (const { id, state } of participant.branches.values()) {
      if (state === "in doubt" && isDue(id, nowMs)) this.#askOutcome(id);
    }
    for (const record of ledger.decided.values()) {
      if (isDue(record.id, nowMs + PATIENCE_MS)) this.#repeat(record);
    }
  }

  async #askOutcome(id: string): Promise<void> {
    const { ledger, participant } = this.#parts;
    const status = await this.#ask(
      "outcome",
      id,
      ledger.prepared.get(id)!.decider,
    );
    if (status === "committed" || status === "aborted") {
      participant.finish(id, status);
    } else this.#dueMs.delete(id);
  }

  /** Only a decision that is committed may be told (T7c). */
  #repeat({ id, participants }: DecidedRecord): void {
    this.#parts.replyGate.whenCommitted(async () => {
      const statuses = await Promise.all(
        participants.map((anchor) => this.#ask("commit", id, anchor)),
      );
      if (statuses.every((status) => status === "committed")) {
        this.#parts.participant.forget(id);
      }
    }, () => {});
  }

  #ask(
    kind: ControlRequest["kind"],
    id: string,
    anchor: number,
  ): Promise<Reply["status"] | undefined> {
    const leader = this.#parts.leaderOf(anchor);
    const channel = leader === undefined
      ? undefined
      : this.#parts.channels.to(leader);
    return new Promise((resolve) => {
      if (channel === undefined) return resolve(undefined);
      channel.ask(
        { kind, id, anchors: [anchor] },
        (reply) => resolve(reply?.status),
      );
    });
  }
}
