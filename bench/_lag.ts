/** How far a replica is behind its master, which is under half the load it can take. */

import { sleep } from "../src/base/sleep.ts";
import type { LagReport } from "./_lag_probe.ts";
import { Load } from "./_load.ts";
import type { BenchServer } from "./_process.ts";
import type { Figures } from "./_rounds.ts";

const SHAPE = { test: "set", pipeline: 16, clients: 50 };
const REQUESTS_A_TURN = SHAPE.pipeline * SHAPE.clients;
const WARM_UP_TURNS = 500;

/** The percentiles of the lag, and the rate of `SET` that the master served meanwhile. */
export async function lagUnderHalfLoad(
  master: BenchServer,
  replica: BenchServer,
  seconds: number,
): Promise<Figures> {
  using load = await Load.connect(master.port, SHAPE);
  await load.run(WARM_UP_TURNS);
  const fullRate = await load.run(WARM_UP_TURNS);
  const turnMs = REQUESTS_A_TURN / (fullRate / 2) * 1000;
  const probe = new Deno.Command(Deno.execPath(), {
    args: [
      ...["run", "--quiet", "--allow-all"],
      new URL("./_lag_probe.ts", import.meta.url).href,
      ...[master.port, replica.port, seconds].map(String),
    ],
    stdout: "piped",
    stderr: "inherit",
  }).output();
  let isOver = false;
  probe.finally(() => isOver = true);
  let turns = 0;
  const startMs = performance.now();
  for (; !isOver; turns++) {
    const aheadMs = startMs + turns * turnMs - performance.now();
    if (aheadMs >= 1) await sleep(aheadMs);
    await load.run(1);
  }
  const { stdout, success } = await probe;
  if (!success) throw new Error("the lag probe failed");
  const report: LagReport = JSON.parse(new TextDecoder().decode(stdout));
  return {
    "requests/s": turns * REQUESTS_A_TURN * 1000 /
      (performance.now() - startMs),
    "p50 (ms)": report.p50Ms,
    "p99 (ms)": report.p99Ms,
    "p99.9 (ms)": report.p999Ms,
    "longest (ms)": report.maxMs,
  };
}
