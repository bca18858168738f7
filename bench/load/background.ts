/** Loads that run beside other work, in a thread of their own (`bench/load/worker.ts`). */

import type { Figures } from "../runner/results.ts";
import type { Server } from "../servers/server.ts";
import type { LoadResult } from "./load.ts";
import type { Clients, Limits, Traffic } from "./traffic.ts";

/** A load without an end. */
export interface BackgroundJob
  extends Pick<Limits, "perSecond" | "isClosedLoop"> {
  readonly port: number;
  readonly traffic: Traffic;
  readonly clients: Clients;
  /** The process whose waits for a core are subtracted from `stallMs`. */
  readonly serverPid?: number;
}

export interface BackgroundResult extends LoadResult {
  /** The longest round trip, without the time that either side waited for a core. */
  readonly stallMs: number;
}

/** Runs `work` beside a load, which is warm when the work begins. */
export async function beside(
  job: BackgroundJob,
  work: () => unknown,
): Promise<BackgroundResult> {
  const url = new URL("./worker.ts", import.meta.url);
  const worker = new Worker(url, { type: "module" });
  const stop = new Int32Array(new SharedArrayBuffer(4));
  const warm = Promise.withResolvers<void>();
  const ended = Promise.withResolvers<BackgroundResult | Error>();
  worker.onmessage = ({ data }) => data ? ended.resolve(data) : warm.resolve();
  worker.onerror = (event) => {
    event.preventDefault();
    warm.reject(new Error(event.message));
    ended.resolve(new Error(event.message));
  };
  worker.postMessage([job, stop]);
  try {
    await warm.promise;
    await work();
  } finally {
    Atomics.store(stop, 0, 1);
    await ended.promise;
    worker.terminate();
  }
  const result = await ended.promise;
  if (result instanceof Error) throw result;
  return result;
}

/**
 * The duration of `work`, and the latency that a client sees meanwhile as it sends `PING`
 * and `GET`. With a rate, it leaves its core to others.
 */
export async function probe(
  { port, pid: serverPid }: Server,
  work: () => unknown,
  perSecond?: number,
): Promise<Figures> {
  const operations = [{ send: "PING" }, { send: "GET probe", mayMiss: true }];
  const clients = { connections: 1, pipeline: 1 };
  const job = {
    port,
    traffic: { operations },
    clients,
    perSecond,
    isClosedLoop: true,
    serverPid,
  };
  let seconds = 0;
  const { p50Ms, p99Ms, p999Ms, maxMs, stallMs } = await beside(
    job,
    async () => {
      const startMs = performance.now();
      await work();
      seconds = (performance.now() - startMs) / 1000;
    },
  );
  return { "duration, s": seconds, p50Ms, p99Ms, p999Ms, maxMs, stallMs };
}
