/** Runs cross-shard transactions for a node's clients: attempts, retries and their time limit. */

import type { Clock } from "../../base/interfaces.ts";
import { TRANSACTION_MS_MAX } from "../../base/limits.ts";
import { sleep } from "../../base/sleep.ts";
import type { ClusterMap } from "../forwarding/cluster_map.ts";
import { RETRY_TIMEOUT_MS } from "../forwarding/unavailable.ts";
import type { Channels } from "./channels.ts";
import type { Contention } from "./contention.ts";
import {
  BLOCKED,
  HAS_WAITER,
  OutcomeUnknown,
  Refusal,
  Retry,
  TOO_SLOW,
} from "./errors.ts";
import type { GatheringParts } from "./gathering.ts";
import type { Author, RunKind } from "./messages.ts";
import {
  NeededLocks,
  Transaction,
  type TransactionWaiter,
} from "./transaction.ts";
import {
  type CopyBudget,
  NO_ROOM,
  ReplyClaim,
} from "../forwarding/copy_budget.ts";
import { BATCHED, URGENT } from "./waiters.ts";

const RETRY_MS_MIN = 2;
const RETRY_MS_MAX = 100;
/** A transaction that meets other locks at each attempt then locks everything, and so ends. */
const CONFLICTS_MAX = 8;
/** After so long, ordinary commands stop overtaking a transaction that yields to woken clients. */
const YIELD_MS_MAX = 20;
/** The pause between its attempts doubles only so often. */
const YIELD_DOUBLINGS_MAX = 2;
const LONG_TURN_MS = 1000;
const SWEEP_MS = 250;
const COMMIT_DECAY = 0.9;
/** A batch is stuck after this time, and that of so many commits before it. */
const BATCH_MS = 250;
const BATCH_COMMITS = 8;

/** Dependencies of {@linkcode Coordinator}. */
export interface CoordinatorParts {
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly channels: Pick<Channels, "to" | "marks">;
  readonly gathering: GatheringParts;
  readonly copyBudget: CopyBudget;
  /** Unique among the processes of a cluster. */
  readonly idPrefix: string;
  self(): string;
  map(): ClusterMap;
}

/** One client's transaction, over all its attempts. */
export class Job {
  readonly kind: RunKind;
  readonly waiter: TransactionWaiter | undefined;
  author: Author | undefined = undefined;
  attempt: Transaction | undefined = undefined;
  untilMs = 0;
  /** The time lost to earlier attempts, and that in which this one had no reply. */
  waitedMs = 0;
  isCancelled = false;
  /** Only a conflict is followed by another attempt. Its owner has another way to try. */
  failsFast = false;
  /** Its replies are known to be long, so it runs after the others of which that is known. */
  isLong = false;
  /** That of its kind, if it is a batch. */
  contention: Contention | undefined = undefined;

  constructor(kind: RunKind = "run", waiter?: TransactionWaiter) {
    this.kind = kind;
    this.waiter = waiter;
  }

  /** Tells participants how to treat it beside blocked clients. */
  get idSuffix(): string {
    const isUrgent = this.waiter?.hasTurn ?? this.waitedMs > YIELD_MS_MAX;
    return (this.failsFast && this.kind === "run" ? BATCHED : "") +
      (isUrgent ? URGENT : "");
  }

  get hasMostlyWaited(): boolean {
    return this.waitedMs > TRANSACTION_MS_MAX / 2;
  }

  /** The client has gone: nothing is committed for it, unless that is under way. */
  cancel(): void {
    this.isCancelled = true;
    this.attempt?.cancel(CANCELLED);
  }
}

export const CANCELLED = "ERR The client has disconnected";

/** Counters for `INFO`. The first two count clients' commands, however they were batched. */
export interface CoordinatorMetrics {
  committed: number;
  failed: number;
  retried: number;
}

/** Repeats each job's attempts until one commits, fails for good, or runs out of time. */
export class Coordinator {
  readonly metrics: CoordinatorMetrics = {
    committed: 0,
    failed: 0,
    retried: 0,
  };
  readonly #parts: CoordinatorParts;
  readonly #jobs = new Set<Job>();
  #lastId = 0;
  /** Resolves when the next job with long replies may run. */
  #longTurn: Promise<void> = Promise.resolve();
  /** The longest commit of late, which decays: a measure of the shards' disks and replicas. */
  #commitMs = 0;
  #timer: ReturnType<typeof setTimeout> | undefined = undefined;

  constructor(parts: CoordinatorParts) {
    this.#parts = parts;
  }

  /** This node's ID. */
  get node(): string {
    return this.#parts.self();
  }

  get gatheringParts(): GatheringParts {
    return this.#parts.gathering;
  }

  get map(): ClusterMap {
    return this.#parts.map();
  }

  /** How long a batch may take before its members run alone. */
  get batchTimeoutMs(): number {
    return BATCH_MS + BATCH_COMMITS * this.#commitMs;
  }

  /** An ID that no other transaction or waiter of the cluster has. */
  newId(): string {
    return `${this.#parts.idPrefix}-${++this.#lastId}`;
  }

  /**
   * Runs `body` until an attempt commits, and resolves to its result. Rejects with
   * `Refusal` if nothing has changed, and with `OutcomeUnknown`.
   */
  run<Value>(
    job: Job,
    body: (transaction: Transaction) => Promise<Value>,
  ): Promise<Value> {
    return job.isLong ? this.#inTurn(job, body) : this.#attempts(job, body);
  }

  /** Jobs that each had a part of the memory for their replies would all fail, again and again. */
  #inTurn<Value>(
    job: Job,
    body: (transaction: Transaction) => Promise<Value>,
  ): Promise<Value> {
    const { copyBudget } = this.#parts;
    const before = this.#longTurn;
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#longTurn = promise;
    return before.then(() => {
      // A job that waits for a lock must not block those of other slots.
      const timer = setInterval(() => {
        if (copyBudget.replyBytes === 0) resolve();
      }, LONG_TURN_MS);
      return this.#attempts(job, body).finally(() =>
        resolve(clearInterval(timer))
      );
    });
  }

  async #attempts<Value>(
    job: Job,
    body: (transaction: Transaction) => Promise<Value>,
  ): Promise<Value> {
    const { clock, channels } = this.#parts;
    const needed = new NeededLocks();
    needed.isContended = job.contention?.expectsConflict() === true;
    const beganMs = clock.monotonicMs();
    job.untilMs = beganMs + TRANSACTION_MS_MAX;
    job.waitedMs = 0;
    this.#jobs.add(job);
    this.#timer ??= setTimeout(this.#sweep, SWEEP_MS);
    let retryUntilMs: number | undefined = undefined;
    for (let retries = 0;; retries++) {
      const claim = new ReplyClaim(this.#parts.copyBudget);
      const attempt = job.attempt = new Transaction({
        id: (job.waiter?.idPrefix ?? "") + this.newId() + job.idSuffix,
        kind: job.kind,
        map: this.#parts.map(),
        latestMap: this.#parts.map,
        channels,
        needed,
        claim,
        waiter: job.waiter,
        author: job.author,
      });
      try {
        if (job.isCancelled) throw new Refusal(CANCELLED);
        if (retries > 0) await attempt.begin();
        const value = await body(attempt);
        if (attempt.hasWrites) {
          const startMs = clock.monotonicMs();
          await attempt.commit();
          const tookMs = clock.monotonicMs() - startMs;
          this.#commitMs = Math.max(tookMs, this.#commitMs * COMMIT_DECAY);
        } else if (job.kind === "run") await attempt.commit();
        if (!needed.isContended) job.contention?.note(needed.conflicts > 0);
        claim.close();
        this.#end(job);
        return value;
      } catch (error) {
        claim.close();
        attempt.abort(error instanceof OutcomeUnknown);
        const nowMs = clock.monotonicMs();
        if (!(error instanceof Retry)) {
          this.#end(job);
          const isBlocked = error instanceof Refusal &&
            error.message === TOO_SLOW && job.hasMostlyWaited;
          throw isBlocked ? new Refusal(BLOCKED) : error;
        }
        if (error.message === NO_ROOM && !job.isLong && !job.failsFast) {
          this.#end(job);
          job.isLong = true;
          return this.#inTurn(job, body);
        }
        // A conflict shows that the shard serves again.
        if (error.isConflict) retryUntilMs = undefined;
        else {
          retryUntilMs ??= job.failsFast ? -Infinity : nowMs + RETRY_TIMEOUT_MS;
        }
        if (nowMs > Math.min(job.untilMs, retryUntilMs ?? Infinity)) {
          this.#end(job);
          const isSlow = nowMs > job.untilMs && !job.hasMostlyWaited;
          throw new Refusal(isSlow ? TOO_SLOW : error.message);
        }
        job.waitedMs = nowMs - beganMs;
        this.metrics.retried++;
        if (error.message === HAS_WAITER) {
          await backOff(Math.min(retries, YIELD_DOUBLINGS_MAX));
        } else if (!error.isConflict) await backOff(retries);
        else if (++needed.conflicts >= CONFLICTS_MAX) {
          needed.whole = "exclusive";
        }
      }
    }
  }

  #end(job: Job): void {
    job.attempt = undefined;
    this.#jobs.delete(job);
  }

  /** One timer for all deadlines: most transactions end long before it fires. */
  readonly #sweep = (): void => {
    const nowMs = this.#parts.clock.monotonicMs();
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

function backOff(retries: number): Promise<void> {
  return sleep(Math.min(RETRY_MS_MIN * 2 ** retries, RETRY_MS_MAX));
}
