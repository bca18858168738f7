/**
 * CPU time of the executing thread for a request with `io-threads`, while it always has
 * something to do: a second thread has clients that cost nothing (`_ring_load.ts`).
 *
 *   deno run -A --v8-flags=--min-semi-space-size=4 bench/io_threads.ts [--rounds N]
 */

import { threadCpuUsage } from "node:process";
import { parseArgs } from "node:util";
import { denoPlatform } from "../src/platform/deno/mod.ts";
import { startWorker } from "../src/platform/deno/worker_line.ts";
import type { WorkerLine } from "../src/base/platform.ts";
import { serve } from "../src/bin/serve.ts";
import type { RingLoad } from "./_ring_load.ts";
import { findFreePort } from "../tests/_support/server.ts";

const { values } = parseArgs({
  options: {
    rounds: { type: "string", default: "5" },
    seconds: { type: "string", default: "1" },
  },
});
const lines: WorkerLine[] = [];
const heard: ((replies: number) => void)[] = [];

const server = await serve({
  ...denoPlatform,
  writeStandardOutput: () => {},
  startIoThread: async (beginning) => {
    const line = await startWorker(
      new URL("_ring_load.ts", import.meta.url),
      beginning,
    );
    lines.push(line);
    return {
      ...line,
      listen: (hear, failed) =>
        line.listen((message) => {
          const { kind, replies } = message as {
            kind: string;
            replies: number;
          };
          if (kind === "load") heard.pop()?.(replies);
          else hear(message);
        }, failed),
    };
  },
}, ["--port", String(findFreePort()), "--save", "", "--io-threads", "2"]);

async function round(load: RingLoad): Promise<number> {
  const before = threadCpuUsage();
  const replies = await new Promise<number>((resolve) => {
    heard.push(resolve);
    lines[0].send(load);
  });
  const { user, system } = threadCpuUsage(before);
  for (const { client } of [...server.clients.connections.values()]) {
    client.port.close();
  }
  return (user + system) / replies;
}

for (const command of ["get", "set"] as const) {
  for (const clients of [50, 500]) {
    const costs: number[] = [];
    for (let i = 0; i < Number(values.rounds); i++) {
      costs.push(
        await round({
          clients,
          command,
          pipeline: 1,
          durationMs: Number(values.seconds) * 1000,
        }),
      );
    }
    costs.sort((a, b) => a - b);
    const median = costs[costs.length >> 1];
    console.log(
      `${command.toUpperCase()}, ${clients} clients: ${
        median.toFixed(2)
      } µs a request (least ${costs[0].toFixed(2)})`,
    );
  }
}
Deno.exit();
