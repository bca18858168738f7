/** twemproxy, a proxy for Redis in C, as a yardstick for forwarding. */

import { sleep } from "../src/base/sleep.ts";
import { type BenchServer, cpuNsOf, findFreePort } from "./_process.ts";

/** A process that clients connect to. */
export type Endpoint = Pick<BenchServer, "port" | "cpuNs">;

const START_ATTEMPTS = 100;
const RETRY_MS = 50;

/** Starts a proxy that spreads keys over the servers; `stack` stops it. */
export async function startTwemproxy(
  stack: AsyncDisposableStack,
  servers: readonly BenchServer[],
): Promise<Endpoint> {
  const port = findFreePort();
  const file = `${servers[0].directory}/twemproxy.yml`;
  const pool = [
    `listen: 127.0.0.1:${port}`,
    "redis: true",
    "distribution: modula",
    "servers:",
    ...servers.map((server) => ` - 127.0.0.1:${server.port}:1`),
  ];
  await Deno.writeTextFile(file, `pool:\n  ${pool.join("\n  ")}\n`);
  const { pid } = stack.use(
    new Deno.Command("nutcracker", {
      args: ["-c", file, "-a", "127.0.0.1", "-s", String(findFreePort())],
      stderr: "null",
    }).spawn(),
  );
  for (let attempt = 1;; attempt++) {
    try {
      (await Deno.connect({ hostname: "127.0.0.1", port })).close();
      return { port, cpuNs: () => cpuNsOf(pid) };
    } catch (error) {
      if (attempt === START_ATTEMPTS) throw error;
      await sleep(RETRY_MS);
    }
  }
}
