/** A worker pool with locks and a time budget. */

export interface PoolOptions {
  readonly workers: number;
  /** Once this is true no further job starts. */
  readonly isOver: () => boolean;
}

/**
 * Runs jobs in order, except that a job waits while another holds its lock.
 * @returns the jobs that were not started
 */
export async function runPool<T extends { readonly lock?: string }>(
  jobs: readonly T[],
  run: (job: T) => Promise<void>,
  { workers, isOver }: PoolOptions,
): Promise<T[]> {
  const waiting = [...jobs];
  const running = new Map<T, Promise<void>>();
  const canStart = ({ lock }: T) =>
    lock === undefined || !running.keys().some((job) => job.lock === lock);
  for (;;) {
    const hasWorker = running.size < workers && !isOver();
    const index = hasWorker ? waiting.findIndex(canStart) : -1;
    if (index >= 0) {
      const [job] = waiting.splice(index, 1);
      running.set(job, run(job).finally(() => running.delete(job)));
    } else if (running.size > 0) {
      await Promise.race(running.values());
    } else {
      return waiting;
    }
  }
}
