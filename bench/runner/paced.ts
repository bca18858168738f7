/** Measures what servers cost at a fixed rate, far below their peak. */

import { sleep } from "../../src/base/sleep.ts";
import { ClientProgram, type CommandLine } from "../load/client_program.ts";
import { rounded } from "./format.ts";
import {
  type Deployment,
  type Endpoint,
  type Lineup,
  STANDALONE,
} from "./lineup.ts";
import { type Figures, type Measured, medianOf } from "./results.ts";
import { alternate, naming } from "./rounds.ts";
import { type Case, ROUNDS, type Run, type Suite } from "./suite.ts";

const SECONDS = 1.5;
const QUICK_WARM_UP_SECONDS = 2;
/** The median round may miss the rate by this share, and by the operations at its two ends. */
const RATE_TOLERANCE = 0.05;
const EDGE_OPERATIONS = 2;

/** The load on one server. */
export interface Pacer {
  /** Is called for all sides at once, so client programs share one warm-up. */
  warmUp(seconds: number): void | Promise<void>;
  round(seconds: number): Promise<Figures>;
}

/** A workload at a fixed rate, which gets new servers. */
export interface PacedWorkload extends Pick<Case, "name" | "aliases"> {
  readonly label: string;
  /** One server for each program by default. */
  readonly lineup?: Lineup;
  /** It is 0 for an idle server. */
  readonly perSecond: number;
  readonly warmUpSeconds: number;
  /** Whether a server that falls behind is a result, which its latency shows, and no failure. */
  readonly mayFallBehind?: boolean;
  /** What must be installed before it can run, if anything. */
  readonly missing?: () => string | undefined;
  /** Sets a server up and connects to it; `stack` undoes both. */
  start(side: Deployment, stack: AsyncDisposableStack): Promise<Pacer>;
}

/** The figures of a server's CPU time in a round. */
export function costOf(
  cpuUs: number,
  operations: number,
  seconds: number,
): Figures {
  const corePercent = 100 * cpuUs / (seconds * 1e6);
  if (operations === 0) return { corePercent };
  const donePerSecond = operations / seconds;
  return { cpuUs: cpuUs / operations, corePercent, donePerSecond };
}

/** Starts a client program, whose load also continues while other sides are measured. */
export async function startProgram(
  commandLine: CommandLine,
  perSecond: number,
  server: Endpoint,
  stack: AsyncDisposableStack,
): Promise<Pacer> {
  const client = stack.use(
    new ClientProgram(commandLine, server.port, perSecond),
  );
  await client.completed();
  return {
    warmUp: (seconds) => sleep(seconds * 1000),
    async round(seconds: number): Promise<Figures> {
      const before = await client.completed();
      const [startMs, startUs] = [performance.now(), server.cpuUs()];
      await sleep(seconds * 1000);
      const operations = await client.completed() - before;
      if (operations === 0 && perSecond > 0) {
        throw new Error("no operation was completed in a round");
      }
      const cpuUs = server.cpuUs() - startUs;
      return costOf(cpuUs, operations, (performance.now() - startMs) / 1000);
    },
  };
}

/** @throws {Error} if a side did not do its work at the rate, so that its costs mean nothing */
function checkRate({ sides }: Measured, perSecond: number, run: Run): void {
  const tolerance = perSecond * RATE_TOLERANCE + EDGE_OPERATIONS / run.seconds;
  for (const side of sides) {
    const done = medianOf(side, "donePerSecond");
    if (Math.abs(done - perSecond) <= tolerance) continue;
    throw new Error(
      `${side.title}: ${rounded(done)} operations per second ` +
        `instead of ${rounded(perSecond)}`,
    );
  }
}

async function measure(run: Run, workload: PacedWorkload): Promise<Measured> {
  const { options, rounds, seconds } = run;
  const { label, perSecond, lineup = STANDALONE } = workload;
  await using stack = new AsyncDisposableStack();
  const sides: (Deployment & { pacer: Pacer })[] = [];
  for (const side of await lineup(run, stack)) {
    if (options.port !== undefined) {
      const flush = async (): Promise<void> => {
        await side.servers[0].call("FLUSHALL");
      };
      await flush();
      stack.defer(flush);
    }
    const pacer = await naming(side, () => workload.start(side, stack));
    sides.push({ ...side, pacer });
  }
  const warmUp = options["warm-up"] ??
    (options.quick ? QUICK_WARM_UP_SECONDS : workload.warmUpSeconds);
  // The first side is measured first, so a warm-up that blocks comes last for it.
  await Promise.all(
    sides.toReversed().map((side) =>
      naming(side, () => side.pacer.warmUp(warmUp))
    ),
  );
  const [row] = await alternate(sides, rounds, async (side) => {
    await side.beforeRound?.();
    const figures = await side.pacer.round(seconds);
    return { [label]: { ...figures, ...await side.afterRound?.() } };
  });
  if (perSecond > 0 && !workload.mayFallBehind) checkRate(row, perSecond, run);
  return { ...row, fixedRate: perSecond };
}

/** The case of a workload. It is skipped, with the reason, if something is not installed. */
export function pacedCase(run: Run, workload: PacedWorkload): Case {
  const { name, aliases } = workload;
  return {
    name,
    aliases,
    async *measure(): AsyncIterable<Measured> {
      const missing = workload.missing?.();
      if (missing === undefined) yield await measure(run, workload);
      else console.error(`${name} is skipped: it needs ${missing}`);
    },
  };
}

/** What the suites of such workloads have in common. */
export const PACED: Pick<Suite, "rounds" | "seconds" | "takes"> = {
  rounds: ROUNDS,
  seconds: SECONDS,
  takes: ["seconds", "warm-up", "port", "flush"],
};
