/** One migration of slots between two new nodes, while clients read and write their keys. */

import { sleep } from "../src/base/sleep.ts";
import { tagsOfSlots } from "../tests/_support/slots.ts";
import { encodeCommand } from "./_client.ts";
import { formCluster } from "./_cluster.ts";
import type { Program } from "./_comparison.ts";
import { Observer } from "./_observer.ts";
import type { BenchServer } from "./_process.ts";
import type { Figures } from "./_rounds.ts";
import { loadSlots, type SlotContent } from "./_slot_keys.ts";
import type { SlotLoadReport } from "./_slot_load.ts";

const POLL_MS = 20;
const MOVE_MS_MAX = 600_000;
const LEAD_MS = 1000;

/** The slots that move, and the clients' requests per second. */
export interface SlotMove extends SlotContent {
  readonly slots: number;
  readonly rate: number;
}

async function importSlots(
  target: BenchServer,
  slots: number,
): Promise<void> {
  using client = await target.connect();
  await client.call("CLUSTER", "MIGRATION", "IMPORT", 0, slots - 1);
  const status = encodeCommand("CLUSTER", "MIGRATION", "STATUS", "ALL");
  const deadlineMs = performance.now() + MOVE_MS_MAX;
  while (performance.now() < deadlineMs) {
    await client.write(status);
    const reply = new TextDecoder().decode(
      await client.readChunk() ?? undefined,
    );
    if (reply.includes("completed")) return;
    if (/failed|canceled/.test(reply)) throw new Error(reply);
    await sleep(POLL_MS);
  }
  throw new Error(`the slots did not move in ${MOVE_MS_MAX} ms`);
}

async function reshard(
  source: BenchServer,
  target: BenchServer,
  slots: number,
): Promise<void> {
  const [from, to] = await Promise.all([source, target].map(idOf));
  const { success, stdout } = await new Deno.Command("redis-cli", {
    args: [
      ...["--cluster", "reshard", `127.0.0.1:${source.port}`],
      ...["--cluster-from", from, "--cluster-to", to],
      ...["--cluster-slots", String(slots), "--cluster-yes"],
    ],
    signal: AbortSignal.timeout(MOVE_MS_MAX),
  }).output();
  if (!success) throw new Error(new TextDecoder().decode(stdout).slice(-500));
}

async function idOf(server: BenchServer): Promise<string> {
  using client = await server.connect();
  return await client.call("CLUSTER", "MYID");
}

/**
 * Moves the first slots: with `CLUSTER MIGRATION` on AiKv, with `redis-cli` on Redis.
 * @throws {Error} if the target lacks keys afterwards
 */
export async function measureSlotMove(
  program: Program,
  { slots, keysPerSlot, valueBytes, rate }: SlotMove,
): Promise<Figures> {
  await using stack = new AsyncDisposableStack();
  const [source, target] = await formCluster(stack, program, 2);
  using client = await source.connect();
  await loadSlots(client, tagsOfSlots().slice(0, slots), {
    keysPerSlot,
    valueBytes,
  });
  await using load = await Observer.start<SlotLoadReport>("_slot_load.ts", [
    ...[slots, keysPerSlot, rate],
    ...[source, target].map(({ port, pid }) => `${port}:${pid}`),
  ]);
  await sleep(LEAD_MS);
  const cpuNs = [source, target].map((server) => server.cpuNs());
  const startMs = performance.now();
  if (program.isAikv) await importSlots(target, slots);
  else await reshard(source, target, slots);
  const seconds = (performance.now() - startMs) / 1000;
  const [sourceNs, targetNs] = [source, target].map((server, index) =>
    server.cpuNs() - cpuNs[index]
  );
  await sleep(LEAD_MS);
  const report = await load.finish();
  using there = await target.connect();
  const count = Number(await there.call("DBSIZE"));
  if (count !== slots * keysPerSlot) throw new Error(`${count} keys there`);
  return {
    "seconds": seconds,
    "longest wait (ms)": report.maxMs,
    "without waiting for a CPU (ms)": report.maxBeyondWaitsMs ?? NaN,
    "at (s)": (report.slowestAtMs - LEAD_MS) / 1000,
    "p99.9 (ms)": report.p999Ms,
    "p50 (ms)": report.p50Ms,
    "requests": report.samples,
    "redirections": report.redirections,
    "CPU of the source (s)": sourceNs / 1e9,
    "CPU of the target (s)": targetNs / 1e9,
  };
}
