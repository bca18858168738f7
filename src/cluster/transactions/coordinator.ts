/** Runs cross-shard transactions for a node's clients: attempts, retries and their time limit. */

import type { Clock } from "../../base/interfaces.ts";
import { TRANSACTION_MS_MAX } from "../../base/limits.ts";
import { sleep } from "../../base/sleep.ts";
import type { ClusterMap } from "../forwarding/cluster_map.ts";
import {
  type CopyBudget,
  NO_ROOM,
  ReplyClaim,
} from "../forwarding/copy_budget.ts";
import { RETRY_TIMEOUT_MS, UNREACHABLE } from "../forwarding/unavailable.ts";
import type { Channels } from "./channels.ts";
import {
  BLOCKED,
  CANCELLED,
  HAS_WAITER,
  OutcomeUnknown,
  Refusal,
  Retry,
  TOO_SLOW,
} from "./errors.ts";
import type { Author, RunKind } from "./messages.ts";
import { Transaction } from "./transaction.ts";
import type { Waiter } from "./waiters.ts";

const RETRY_MS_MIN = 2;
const RETRY_MS_MAX = 100;
/** After so long, ordinary commands stop overtaking a transaction that yields to woken clients. */
const YIELD_MS_MAX = 20;
/** The longest pause between its attempts. */
const YIELD_PAUSE_MS = 8;
const LONG_TURN_MS = 1000;
const SWEEP_MS = 250;
const COMMIT_DECAY = 0.9;
/** A batch is stuck after this time, and that of so many commits before it. */
const BATCH_MS = 250;
const BATCH_COMMITS = 8;

/** Dependencies of {@linkcode Coordinator}. */
export interface CoordinatorParts {
  readonly clock: Clock;
  readonly channels: Pick<Channels, "to" | "marks">;
  readonly copyBudget: CopyBudget;
  /** Unique among the processes of a cluster. */
  readonly idPrefix: string;
  map(): ClusterMap;
  newStamp(): number;
}

/** One client's transaction, or one batch, over all its attempts. */
export class Job {
  author: Author | undefined = undefined;
  /** The client, if its command may block. */
  waiter: Waiter | undefined = undefined;
  attempt: Transaction | undefined = undefined;
  /** Its age, which all attempts have (T2a). */
  stamp = 0;
  untilMs = 0;
  /** The time lost to earlier attempts, and that in which this one had no reply. */
  waitedMs = 0;
  isCancelled = false;
  /** Only a conflict is followed by another attempt. Its owner has another way to try. */
  failsFast = false;
  /** Its replies are known to be long, so it runs after the others of which that is known. */
  isLong = false;

  constructor(readonly kind: RunKind = "run") {}

  get hasMostlyWaited(): boolean {
    return this.waitedMs > TRANSACTION_MS_MAX / 2;
  }

  /** The client has gone: nothing is committed for it, unless that is under way. */
  cancel(): void {
    this.isCancelled = true;
    this.attempt?.cancel(CANCELLED);
  }
}

type Body<Value> = (transaction: Transaction) => Promise<Value>;

/** Repeats each job's attempts until one commits, fails for good, or runs out of time. */
export class Coordinator {
  /** For `INFO`. The first two count clients' commands, however they were batched. */
  readonly metrics = { committed: 0, failed: 0, retried: 0 };
  readonly #jobs = new Set<Job>();
  #lastId = 0;
  /** Resolves when the next job with long replies may run. */
  #longTurn: Promise<void> = Promise.resolve();
  /** The longest commit of late, which decays: a measure of the shards' disks and replicas. */
  #commitMs = 0;
  #timer: ReturnType<typeof setTimeout> | undefined = undefined;

  constructor(readonly parts: CoordinatorParts) {}

  /** How long a batch may take before its members run alone. */
  get batchTimeoutMs(): number {
    return BATCH_MS + BATCH_COMMITS * this.#commitMs;
  }

  /** An ID that no other transaction or waiter of the cluster has. */
  newId(): string {
    return `${this.parts.idPrefix}-${++this.#lastId}`;
  }

  /**
   * Runs `body` until an attempt commits, and resolves to its result. Rejects with
   * `Refusal` if nothing has changed, and with `OutcomeUnknown`.
   */
  async run<Value>(job: Job, body: Body<Value>): Promise<Value> {
    this.#jobs.add(job);
    this.#timer ??= setTimeout(this.#sweep, SWEEP_MS);
    try {
      if (job.isLong) return await this.#inTurn(job, body);
      return await this.#attempts(job, body);
    } finally {
      this.#jobs.delete(job);
    }
  }

  /** Jobs that each had a part of the memory for their replies would all fail, again and again. */
  async #inTurn<Value>(job: Job, body: Body<Value>): Promise<Value> {
    const before = this.#longTurn;
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#longTurn = promise;
    await before;
    // A job that waits for a lock must not block those of other slots.
    const timer = setInterval(() => {
      if (this.parts.copyBudget.replyBytes === 0) resolve();
    }, LONG_TURN_MS);
    return this.#attempts(job, body).finally(() =>
      resolve(clearInterval(timer))
    );
  }

  async #attempts<Value>(job: Job, body: Body<Value>): Promise<Value> {
    const { clock, newStamp } = this.parts;
    job.stamp = newStamp();
    const beganMs = clock.monotonicMs();
    job.untilMs = beganMs + TRANSACTION_MS_MAX;
    job.waitedMs = 0;
    let retryUntilMs: number | undefined = undefined;
    for (let retries = 0;; retries++) {
      try {
        return await this.#attempt(job, body);
      } catch (error) {
        if (!(error instanceof Retry)) {
          const isBlocked = error instanceof Refusal &&
            error.message === TOO_SLOW && job.hasMostlyWaited;
          throw isBlocked ? new Refusal(BLOCKED) : error;
        }
        const { message, status } = error;
        const isConflict = status === "conflict";
        if (message === NO_ROOM && !job.isLong && !job.failsFast) {
          job.isLong = true;
          return this.#inTurn(job, body);
        }
        const nowMs = clock.monotonicMs();
        // A conflict shows that the shard serves again.
        if (isConflict) retryUntilMs = undefined;
        else retryUntilMs ??= job.failsFast ? -1 : nowMs + RETRY_TIMEOUT_MS;
        if (nowMs > Math.min(job.untilMs, retryUntilMs ?? Infinity)) {
          const isSlow = nowMs > job.untilMs && !job.hasMostlyWaited;
          throw new Refusal(isSlow ? TOO_SLOW : message);
        }
        job.waitedMs = nowMs - beganMs;
        this.metrics.retried++;
        if (isConflict) continue;
        const msMax = message === HAS_WAITER ? YIELD_PAUSE_MS : RETRY_MS_MAX;
        await sleep(Math.min(RETRY_MS_MIN * 2 ** retries, msMax));
      }
    }
  }

  async #attempt<Value>(job: Job, body: Body<Value>): Promise<Value> {
    const { channels, clock, copyBudget } = this.parts;
    const { kind, stamp, waiter } = job;
    const map = this.parts.map();
    const claim = new ReplyClaim(copyBudget);
    const attempt = job.attempt = new Transaction(map, {
      kind,
      header: {
        stamp,
        id: this.newId(),
        waiter: waiter?.id ?? "",
        step: waiter?.step ?? "",
        isUrgent: waiter?.hasTurn ?? job.waitedMs > YIELD_MS_MAX,
        isBatched: job.failsFast && kind === "run",
        author: job.author,
      },
      claim,
      marks: kind === "read" ? channels.marks() : undefined,
      channelTo: (leader = "") => {
        // A leader that was replaced since this attempt began might never answer.
        const latest = this.parts.map();
        const isLeading = leader !== "" &&
          (latest === map || latest.leaders.includes(leader));
        const channel = isLeading ? channels.to(leader) : undefined;
        if (channel === undefined) throw new Retry(UNREACHABLE);
        waiter?.channels.add(channel);
        return channel;
      },
    });
    try {
      if (job.isCancelled) throw new Refusal(CANCELLED);
      const value = await body(attempt);
      if (attempt.hasWrites) {
        const startMs = clock.monotonicMs();
        await attempt.commit();
        const tookMs = clock.monotonicMs() - startMs;
        this.#commitMs = Math.max(tookMs, this.#commitMs * COMMIT_DECAY);
      } else if (kind === "run") await attempt.commit();
      return value;
    } catch (error) {
      attempt.abort(error instanceof OutcomeUnknown);
      throw error;
    } finally {
      claim.close();
      job.attempt = undefined;
    }
  }

  /** Somebody older waits for a lock of an attempt, which may have ended since. */
  wound(id: string): void {
    for (const { attempt } of this.#jobs) {
      if (attempt?.id === id) attempt.wound();
    }
  }

  /** One timer for all deadlines: most transactions end long before it fires. */
  readonly #sweep = (): void => {
    const nowMs = this.parts.clock.monotonicMs();
    for (const job of this.#jobs) {
      if (job.attempt?.pollStall()) job.waitedMs += SWEEP_MS;
      if (nowMs > job.untilMs) job.attempt?.expire();
    }
    this.#timer = this.#jobs.size > 0
      ? setTimeout(this.#sweep, SWEEP_MS)
      : undefined;
  };

  close(): void {
    clearTimeout(this.#timer);
    for (const job of this.#jobs) job.cancel();
  }
}
