/**
 * Group commit at the coordinator (decision 0040). A node has one batch of a kind under way,
 * and what arrives meanwhile forms the next, so batches grow with the load.
 */

import { defer } from "../../base/defer.ts";
import { type Coordinator, Job } from "./coordinator.ts";
import { isFailure } from "./errors.ts";
import type { Gathering } from "./gathering.ts";
import type { RunKind } from "./messages.ts";

/** The weight of a batch, unless its first member has more. */
export const BATCH_WEIGHT_MAX = 4096;
/** After a batch has been stuck, there are none for so long. */
const PAUSE_MS = 1000;

/** Dependencies of a {@linkcode Batcher}. */
export interface BatcherParts<Member> {
  readonly kind: RunKind;
  readonly coordinator: Coordinator;
  /** Whoever adds a client's member tells it of the arrival, and the client's timing of the answer. */
  readonly gathering: Gathering;
  /**
   * Runs members in one job, and resolves to those that come first in the next batch.
   * Rejects with `Refusal` if nothing has happened. A job that does not fail fast is never cancelled.
   */
  together(members: Member[], job: Job): Promise<readonly Member[]>;
  /** Runs a member whose batch has failed, so that one cannot fail or delay the others. */
  alone(member: Member, reason?: Error): void;
}

/** Queues members, and runs one batch of them at a time. */
export class Batcher<Member extends { readonly weight: number }> {
  #queue: Member[] = [];
  #job: Job | undefined = undefined;
  #isDue = false;
  /** The last batch has left members to the next, which then waits for no more. */
  #hasRest = false;
  #startMs = 0;
  #pausedUntilMs = -Infinity;
  #timer: ReturnType<typeof setTimeout> | undefined = undefined;

  constructor(readonly parts: BatcherParts<Member>) {
    parts.gathering.onDue = () => this.#schedule();
  }

  /** The member does not run within this call. */
  add(member: Member): void {
    this.#queue.push(member);
    this.#schedule();
  }

  close(): void {
    clearTimeout(this.#timer);
    this.parts.gathering.close();
  }

  #schedule(): void {
    if (this.#job !== undefined || this.#isDue) return;
    this.#isDue = true;
    defer(this.#start);
  }

  readonly #start = (): void => {
    const { parts, parts: { coordinator, gathering } } = this;
    this.#isDue = false;
    if (this.#queue.length === 0) return;
    if (gathering.holds(coordinator.parts.map().shardCount, this.#hasRest)) {
      return;
    }
    this.#startMs = coordinator.parts.clock.monotonicMs();
    this.#hasRest = false;
    if (this.#startMs < this.#pausedUntilMs) {
      for (const member of this.#queue.splice(0)) parts.alone(member);
      return;
    }
    let weight = 0;
    const end = this.#queue.findIndex((member, at) =>
      (weight += member.weight) > BATCH_WEIGHT_MAX && at > 0
    );
    const members = this.#queue.splice(0, end < 0 ? Infinity : end);
    this.#hasRest = end >= 0;
    const job = this.#job = new Job(parts.kind);
    job.failsFast = true;
    // One timer serves many batches.
    this.#timer ??= setTimeout(this.#check, coordinator.batchTimeoutMs);
    parts.together(members, job).then((rest) => {
      if (rest.length > 0) this.#queue = [...rest, ...this.#queue];
      this.#hasRest ||= rest.length > 0;
      this.#end(job);
    }, (error) => {
      if (!isFailure(error)) throw error;
      for (const member of members) parts.alone(member, error);
      this.#end(job);
    });
  };

  #end(job: Job): void {
    if (this.#job === job) this.#job = undefined;
    if (this.#queue.length > 0) this.#schedule();
  }

  readonly #check = (): void => {
    const job = this.#job;
    this.#timer = undefined;
    if (job === undefined) return;
    const { batchTimeoutMs, parts: { clock } } = this.parts.coordinator;
    const nowMs = clock.monotonicMs();
    const leftMs = this.#startMs + batchTimeoutMs - nowMs;
    if (leftMs > 0) {
      this.#timer = setTimeout(this.#check, Math.ceil(leftMs));
      return;
    }
    if (job.failsFast) {
      this.#pausedUntilMs = nowMs + PAUSE_MS;
      job.cancel();
    }
    this.#end(job);
  };
}
