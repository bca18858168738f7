/** The latency that a separate client sees while the server is idle, grows or expires keys. */

import { sleep } from "../src/base/sleep.ts";
import { alternate, type Program, type Row } from "./_comparison.ts";
import { loadKeys } from "./_loader.ts";
import { Observer } from "./_observer.ts";
import type { ProbeReport } from "./_probe.ts";
import { BenchServer } from "./_process.ts";
import type { Figures } from "./_rounds.ts";

const IDLE_MS = 1000;
const EXPIRE_LEAD_MS = 3000;
const PROBE_LEAD_MS = 2000;
const EXPIRE_LIMIT_MS = 120_000;
const EXPIRE_POLL_MS = 50;
/** Loading with an expiry is assumed to run at least this fast. */
const LOAD_KEYS_PER_SECOND_MIN = 200_000;

/** How much to measure. */
export interface LatencyOptions {
  readonly latencyRounds: number;
  readonly fillKeys: number;
  readonly expireKeys: number;
}

/** A row of {@linkcode probeFigures} for each scenario. */
export async function measureLatency(
  programs: readonly Program[],
  { latencyRounds, fillKeys, expireKeys }: LatencyOptions,
): Promise<Row[]> {
  const scenarios: Record<string, (server: BenchServer) => Promise<Figures>> = {
    "no other load": probeIdle,
    [`inserting ${fillKeys.toLocaleString("en")} keys`]: (server) =>
      probeFilling(server, fillKeys),
    [`${expireKeys.toLocaleString("en")} keys expire at once`]: (server) =>
      probeExpiring(server, expireKeys),
  };
  const rows: Row[] = [];
  for (const [name, run] of Object.entries(scenarios)) {
    rows.push(await onFreshServers(name, programs, latencyRounds, run));
  }
  return rows;
}

/** Alternating rounds, each run on a server process of its own. */
export function onFreshServers(
  name: string,
  programs: readonly Program[],
  rounds: number,
  run: (server: BenchServer, program: Program) => Promise<Figures>,
): Promise<Row> {
  return alternate(name, programs, rounds, async (program) => {
    await using server = await BenchServer.start(program.title, program.path);
    return await run(server, program);
  });
}

/** What the report shows of a probe; `durationMs` is that of the other work, if any. */
export function probeFigures(report: ProbeReport, durationMs = NaN): Figures {
  const { p50Ms, p99Ms, p999Ms, maxMs } = report;
  const stallMs = report.maxBeyondWaitsMs ?? NaN;
  return { p50Ms, p99Ms, p999Ms, maxMs, stallMs, seconds: durationMs / 1000 };
}

async function probeIdle(server: BenchServer): Promise<Figures> {
  await using probe = await startProbe(server);
  await sleep(IDLE_MS);
  return probeFigures(await probe.finish());
}

async function probeFilling(
  server: BenchServer,
  keyCount: number,
): Promise<Figures> {
  using client = await server.connect();
  await using probe = await startProbe(server);
  const durationMs = await loadKeys(client, { keyCount });
  return probeFigures(await probe.finish(), durationMs);
}

async function probeExpiring(
  server: BenchServer,
  keyCount: number,
): Promise<Figures> {
  using client = await server.connect();
  const loadMsMax = keyCount / LOAD_KEYS_PER_SECOND_MIN * 1000;
  const expiryMs = Date.now() + loadMsMax + EXPIRE_LEAD_MS;
  await loadKeys(client, {
    keyCount,
    setOptions: ["PXAT", String(Math.round(expiryMs))],
  });
  if (Date.now() >= expiryMs) throw new Error("keys expired while loading");
  await sleep(expiryMs - PROBE_LEAD_MS - Date.now());
  await using probe = await startProbe(server);
  await sleep(expiryMs - Date.now());
  while (Number(await client.call("DBSIZE")) > 0) {
    if (Date.now() > expiryMs + EXPIRE_LIMIT_MS) {
      throw new Error(`${server.label} did not free expired keys in time`);
    }
    await sleep(EXPIRE_POLL_MS);
  }
  const durationMs = Date.now() - expiryMs;
  return probeFigures(await probe.finish(), durationMs);
}

/** Starts the probe of a server; see `_probe.ts`. With pauses, it leaves its core to others. */
export function startProbe(
  server: BenchServer,
  pauseMs = 0,
): Promise<Observer<ProbeReport>> {
  return Observer.start("_probe.ts", [server.port, server.pid, pauseMs]);
}
