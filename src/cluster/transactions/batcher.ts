/**
 * Group commit at the coordinator (decision 0040). A node has one batch of a kind under way,
 * and what arrives meanwhile forms the next, so batches grow with the load.
 */

import { defer } from "../../base/defer.ts";
import { OutOfMemory } from "../../keyspace/mod.ts";
import { Contention } from "./contention.ts";
import { Job } from "./coordinator.ts";
import { Refusal } from "./errors.ts";
import type { Gathering } from "./gathering.ts";
import type { RunKind } from "./messages.ts";

/** The weight of a batch, unless its first member has more. */
export const BATCH_WEIGHT_MAX = 4096;
/** After a batch has been stuck, there are none for so long. */
const PAUSE_MS = 1000;

/** Dependencies of a {@linkcode Batcher}. */
export interface BatcherParts<Member> {
  readonly kind: RunKind;
  readonly monotonicMs: () => number;
  readonly gathering: Gathering;
  /** How long a batch may hold up the next. */
  readonly batchTimeoutMs: () => number;
  /** Calls back when the batch after one that has ended may begin. */
  readonly later: (callback: () => void) => void;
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
  /** Whoever adds a client's member tells it of the arrival, and the client's timing of the answer. */
  readonly gathering: Gathering;
  readonly #parts: BatcherParts<Member>;
  #queue: Member[] = [];
  #job: Job | undefined = undefined;
  #isDue = false;
  /** The last batch has left members to the next, which then waits for no more. */
  #hasRest = false;
  readonly #contention = new Contention();
  #startMs = 0;
  #pausedUntilMs: number | undefined = undefined;
  #timer: ReturnType<typeof setTimeout> | undefined = undefined;

  constructor(parts: BatcherParts<Member>) {
    this.#parts = parts;
    this.gathering = parts.gathering;
    this.gathering.onDue = () => this.#schedule(defer);
  }

  /** The member does not run within this call. */
  add(member: Member): void {
    this.#queue.push(member);
    this.#schedule(defer);
  }

  close(): void {
    clearTimeout(this.#timer);
    this.gathering.close();
  }

  #schedule(later: (callback: () => void) => void): void {
    if (this.#job !== undefined || this.#isDue) return;
    this.#isDue = true;
    later(this.#start);
  }

  readonly #start = (): void => {
    const parts = this.#parts;
    this.#isDue = false;
    if (this.#queue.length === 0) return;
    if (this.gathering.holds(this.#hasRest)) return;
    this.#startMs = parts.monotonicMs();
    this.#hasRest = false;
    if (this.#startMs < (this.#pausedUntilMs ?? 0)) {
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
    job.contention = this.#contention;
    job.failsFast = true;
    // One timer serves many batches.
    this.#timer ??= setTimeout(this.#check, parts.batchTimeoutMs());
    parts.together(members, job).then((rest) => {
      if (rest.length > 0) this.#queue = [...rest, ...this.#queue];
      this.#hasRest ||= rest.length > 0;
      this.#end(job);
    }, (error) => {
      const isKnown = error instanceof Refusal || error instanceof OutOfMemory;
      if (!isKnown) throw error;
      for (const member of members) parts.alone(member, error);
      this.#end(job);
    });
  };

  #end(job: Job): void {
    if (this.#job === job) this.#job = undefined;
    if (this.#queue.length > 0) this.#schedule(this.#parts.later);
  }

  readonly #check = (): void => {
    const job = this.#job;
    this.#timer = undefined;
    if (job === undefined) return;
    const nowMs = this.#parts.monotonicMs();
    const leftMs = this.#startMs + this.#parts.batchTimeoutMs() - nowMs;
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
