/** A worker pool with a time budget. */

export interface PoolOptions {
  readonly workers: number;
  /** Once this is true no further job starts. */
  readonly isOver: () => boolean;
}

/**
 * Runs jobs in order.
 * @returns the jobs that were not started
 */
export async function runPool<T>(
  jobs: readonly T[],
  run: (job: T) => Promise<void>,
  { workers, isOver }: PoolOptions,
): Promise<T[]> {
  const waiting = [...jobs];
  const work = async () => {
    while (waiting.length > 0 && !isOver()) await run(waiting.shift()!);
  };
  await Promise.all(
    Array.from({ length: Math.min(workers, jobs.length) }, work),
  );
  return waiting;
}
