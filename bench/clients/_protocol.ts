/** The client's side of the protocol that `bench/load/client_program.ts` describes. */

import { sleep } from "../../src/base/sleep.ts";

/** The address of the server. */
export const SERVER: { host: string; port: number } = {
  host: "127.0.0.1",
  port: Number(Deno.env.get("BENCH_PORT")),
};

let completed = 0;

/** Counts an operation whose result has been checked. */
export function complete(): void {
  completed++;
}

/** Ends the program, which fails the workload. */
export function fail(error: unknown): never {
  console.error(error);
  Deno.exit(1);
}

/** Answers the runner until it closes the input, and then exits. */
export async function answerRunner(): Promise<never> {
  for await (const _ of Deno.stdin.readable) console.log(`${completed}`);
  Deno.exit();
}

/** Begins numbered operations on schedule, without waiting for earlier ones. */
export async function runAtRate(
  begin: (index: number) => unknown,
): Promise<never> {
  const intervalMs = 1000 / Number(Deno.env.get("BENCH_RATE"));
  const startMs = performance.now();
  answerRunner();
  for (let index = 0;; index++) {
    const waitMs = startMs + index * intervalMs - performance.now();
    if (waitMs > 0) await sleep(waitMs);
    Promise.resolve(begin(index)).catch(fail);
  }
}
