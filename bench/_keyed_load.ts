/** A load of one command from `redis-benchmark`, with the CPU time that the server spends on it. */

import type { BenchServer } from "./_process.ts";

/** One run of `redis-benchmark`, whose random numbers are below `range`. */
export async function runLoad(
  server: BenchServer,
  command: string,
  range: number,
  pipeline: number,
  requests: number,
): Promise<{ perSecond: number; cpuUs: number }> {
  const beforeNs = server.cpuNs();
  const { stdout } = await new Deno.Command("redis-benchmark", {
    args: [
      ...["-p", server.port, "-n", requests, "-r", range, "-P", pipeline],
      ...["--csv", ...command.split(" ")],
    ].map(String),
    stderr: "inherit",
  }).output();
  const rate = /^"[^"]*","([0-9.]+)"/m.exec(new TextDecoder().decode(stdout));
  if (rate === null) throw new Error(`redis-benchmark failed for ${command}`);
  const cpuUs = (server.cpuNs() - beforeNs) / 1000 / requests;
  return { perSecond: Number(rate[1]), cpuUs };
}
