/** BullMQ itself as the client: jobs are added in bulks, and then processed. */

import { AT_PEAK, type Lineup } from "../runner/lineup.ts";
import type { Figures, Measured } from "../runner/results.ts";
import { alternate, type RowFigures } from "../runner/rounds.ts";
import { ROUNDS, type Run, type Suite } from "../runner/suite.ts";
import type { Server } from "../servers/server.ts";
import { sum } from "../runner/statistics.ts";

const BULK = 1000;
const CONCURRENCY = 100;

/** The library connects to the first server, and the CPU time of all counts. */
async function runJobs(
  servers: readonly Server[],
  bulks: number,
): Promise<RowFigures> {
  const cpuUs = (): number => sum(servers.map((server) => server.cpuUs()));
  const { Queue, Worker } = await import("bullmq");
  const jobs = bulks * BULK;
  const timed = async (work: () => Promise<void>): Promise<Figures> => {
    const [startMs, startUs] = [performance.now(), cpuUs()];
    await work();
    const perSecond = jobs * 1000 / (performance.now() - startMs);
    return { perSecond, cpuUs: (cpuUs() - startUs) / jobs };
  };
  await using stack = new AsyncDisposableStack();
  const connection = { host: "127.0.0.1", port: servers[0].port };
  const queue = new Queue("bench", { connection });
  stack.defer(() => queue.close());
  const worker = new Worker("bench", () => Promise.resolve(), {
    connection,
    concurrency: CONCURRENCY,
    autorun: false,
  });
  stack.defer(() => worker.close());
  await Promise.all([queue.waitUntilReady(), worker.waitUntilReady()]);
  const bulk = Array.from(
    { length: BULK },
    (_, index) => ({ name: "job", data: { index } }),
  );
  const added = await timed(async () => {
    for (let count = 0; count < bulks; count++) await queue.addBulk(bulk);
  });
  const processed = await timed(() =>
    new Promise((resolve, reject) => {
      let done = 0;
      worker.on("completed", () => ++done === jobs && resolve());
      worker.on("error", reject);
      worker.run().catch(reject);
    })
  );
  await queue.obliterate({ force: true });
  return { "jobs added": added, "jobs processed": processed };
}

/** Measures so many bulks of a thousand jobs on the sides of a lineup. */
export async function* measureJobs(
  run: Run,
  lineup: Lineup,
  bulks: number,
): AsyncIterable<Measured> {
  const sides = await lineup(run, run.stack);
  const rounds = (count: number): Promise<Measured[]> =>
    alternate(
      sides,
      count,
      ({ servers }) => runJobs(servers, run.scaled(bulks)),
    );
  // The first round warms up the servers and the library.
  await rounds(1);
  yield* await rounds(run.rounds);
}

export const BULLMQ: Suite = {
  name: "bullmq",
  summary: "15,000 jobs that BullMQ adds and then processes",
  rounds: ROUNDS,
  takes: ["scale", "port", "flush"],
  cases: (
    run,
  ) => [{ name: "jobs", measure: () => measureJobs(run, AT_PEAK, 15) }],
};
