/** A worker pool with a time budget, which grows while its jobs leave cores idle. */

import { cpus } from "node:os";

const SAMPLE_MS = 1000;
/** A further job starts after a sample in which so much of a core was idle. */
const IDLE_CORES_MIN = 0.4;

export interface PoolOptions {
  readonly workers: number;
  /** So many further jobs may run while the others mostly wait. */
  readonly spareWorkers?: number;
  /** Once this is true no further job starts. */
  readonly isOver: () => boolean;
  /** The time for which all cores together have been idle so far. */
  readonly idleMs?: () => number;
}

function machineIdleMs(): number {
  return cpus().reduce((sum, { times }) => sum + times.idle, 0);
}

/**
 * Runs jobs in order.
 * @returns the jobs that were not started
 */
export async function runPool<T>(
  jobs: readonly T[],
  run: (job: T) => Promise<void>,
  { workers, spareWorkers = 0, isOver, idleMs = machineIdleMs }: PoolOptions,
): Promise<T[]> {
  const waiting = [...jobs];
  const { promise, resolve, reject } = Promise.withResolvers<void>();
  let running = 0;
  const fillUpTo = (count: number) => {
    while (running < count && waiting.length > 0 && !isOver()) {
      running++;
      run(waiting.shift()!).then(() => {
        running--;
        fillUpTo(workers);
      }, reject);
    }
    if (running === 0) resolve();
  };
  let sampledMs = idleMs();
  const timer = setInterval(() => {
    const beforeMs = sampledMs;
    sampledMs = idleMs();
    if (sampledMs - beforeMs < IDLE_CORES_MIN * SAMPLE_MS) return;
    fillUpTo(Math.min(running + 1, workers + spareWorkers));
  }, SAMPLE_MS);
  fillUpTo(workers);
  await promise.finally(() => clearInterval(timer));
  return waiting;
}
