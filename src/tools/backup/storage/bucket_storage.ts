/** An archive in a bucket: adds retries, a lock and uniform errors to its requests. */

import { Backoff } from "../../../base/backoff.ts";
import { sleep } from "../../../base/sleep.ts";
import { duration } from "../../common/words.ts";
import { Interrupted, Refusal, StorageError } from "../errors.ts";
import { type BackupParts, checkInterrupt, warn } from "../parts.ts";
import { Lease, LOCKS, RENEWAL_MS } from "./lease.ts";
import type { Bucket, Lock, Storage } from "./storage.ts";

const PAUSE_MS_MIN = 250;
const PAUSE_MS_MAX = 5000;
const INTERRUPT_POLL_MS = 100;
const WARNING_MS = 30_000;
const RELEASE_MS_MAX = 10_000;

/** The objects of a bucket. */
export class BucketStorage implements Storage {
  readonly location: string;
  readonly #parts: BackupParts;
  readonly #bucket: Bucket;
  readonly #retryMs: number;
  #lease: Lease | undefined = undefined;
  #warnedMs = -Infinity;

  /**
   * @param retryMs how long a request that makes no progress is retried, unless the user
   *   interrupts it. 0 leaves both failures and interrupts to the caller.
   */
  constructor(
    parts: BackupParts,
    bucket: Bucket,
    location: string,
    retryMs: number,
  ) {
    this.#parts = parts;
    this.#bucket = bucket;
    this.location = location;
    this.#retryMs = retryMs;
  }

  async #interruptible<Result>(task: () => Promise<Result>): Promise<Result> {
    if (this.#retryMs === 0) return await task();
    checkInterrupt(this.#parts);
    let timer: ReturnType<typeof setInterval> | undefined;
    return await new Promise<Result>((resolve, reject) => {
      timer = setInterval(() => {
        if (this.#parts.isInterrupted()) reject(new Interrupted());
      }, INTERRUPT_POLL_MS);
      task().then(resolve, reject);
    }).finally(() => clearInterval(timer));
  }

  /** @param progress a number that grows while the attempts are getting somewhere */
  async #retried<Result>(
    attempt: () => Promise<Result>,
    progress: () => number = () => 0,
  ): Promise<Result> {
    const { clock, random } = this.#parts.platform;
    const backoff = new Backoff(PAUSE_MS_MIN, PAUSE_MS_MAX);
    let furthest = -1;
    let deadlineMs = 0;
    for (;;) {
      try {
        return await this.#interruptible(attempt);
      } catch (error) {
        if (error instanceof Refusal || error instanceof Interrupted) {
          throw error;
        }
        const nowMs = clock.monotonicMs();
        if (progress() > furthest) {
          [furthest, deadlineMs] = [progress(), nowMs + this.#retryMs];
          backoff.reset();
        }
        const text = `Cannot use ${this.location}: ${lineOf(error as Error)}`;
        const leftMs = Math.round(deadlineMs - nowMs);
        if (leftMs <= 0 || !this.#bucket.isTransient(error as Error)) {
          throw new StorageError(text);
        }
        this.#warn(`${text} (retrying for ${duration(leftMs / 1000)})`);
        // The jitter keeps parallel requests from returning all at once.
        const pauseMs = backoff.fail() * (1 - random.fraction() / 2);
        await this.#interruptible(() => sleep(Math.min(pauseMs, leftMs)));
      }
    }
  }

  #warn(text: string): void {
    const nowMs = this.#parts.platform.clock.monotonicMs();
    if (nowMs - this.#warnedMs < WARNING_MS) return;
    this.#warnedMs = nowMs;
    warn(this.#parts, text);
  }

  #write(request: () => Promise<void>): Promise<void> {
    return this.#retried(async () => {
      await this.#lease?.beforeWrite();
      await request();
    });
  }

  put(name: string, bytes: Uint8Array<ArrayBuffer>): Promise<void> {
    return this.#write(() => this.#bucket.put(name, bytes));
  }

  get(name: string): Promise<Uint8Array | undefined> {
    const { resume, progress } = this.#bucket.get(name);
    return this.#retried(resume, progress);
  }

  async list(folder: string): Promise<string[]> {
    const { resume, progress } = this.#bucket.list(folder);
    const objects = await this.#retried(resume, progress);
    return objects.filter((name) => !name.startsWith(LOCKS));
  }

  remove(name: string): Promise<void> {
    return this.#write(() => this.#bucket.remove(name));
  }

  async lock(id: string): Promise<Lock> {
    const { location } = this;
    const bucket = this.#bucket;
    // The steps of a lease are retried as a whole, because their timing matters.
    const objects: Omit<Storage, "lock"> = {
      location,
      put: (name, bytes) => bucket.put(name, bytes),
      get: (name) => bucket.get(name).resume(),
      list: (folder) => bucket.list(folder).resume(),
      remove: (name) => bucket.remove(name),
    };
    const lease = new Lease(objects, this.#parts.platform.clock, id);
    // A lease that stays behind is abandoned soon.
    const release = (): Promise<void> =>
      Promise.race([lease.release().catch(() => {}), sleep(RELEASE_MS_MAX)]);
    const pause = async (durationMs: number, leftMs: number): Promise<void> => {
      const left = duration(leftMs / 1000);
      this.#warn(`Waiting up to ${left} for the lock of ${location}.`);
      await sleep(durationMs);
      checkInterrupt(this.#parts);
    };
    try {
      await this.#retried(() => lease.acquire(pause));
    } catch (error) {
      await release();
      throw error;
    }
    this.#lease = lease;
    // The next write reports a failure.
    const timer = setInterval(() => lease.tick().catch(() => {}), RENEWAL_MS);
    return {
      confirm: () => this.#retried(() => lease.confirm()),
      setIdle: (isIdle) => lease.isIdle = isIdle,
      release: () => {
        clearInterval(timer);
        return release();
      },
    };
  }
}

function lineOf({ name, message }: Error): string {
  // A proxy's error page would follow on further lines.
  return (name === "Error" ? message : `${name}: ${message}`).split("\n")[0];
}
