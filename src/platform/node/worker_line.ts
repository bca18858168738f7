/** Threads of Node.js behind the interface of base. */

import { Worker } from "node:worker_threads";
import type { WorkerLine } from "../../base/platform.ts";

/**
 * Starts a module in a thread of its own, sends it a first message, and resolves
 * when it has answered; rejects if it fails before.
 */
export function startWorker(
  module: URL,
  workerData: unknown,
  beginning: unknown,
  isEmbedded: boolean = false,
): Promise<WorkerLine> {
  // The preloads of an application (`--import`) are for its own code.
  const worker = new Worker(module, {
    workerData,
    ...isEmbedded && { execArgv: [] },
  });
  const line: WorkerLine = {
    send: (message, transfer) => worker.postMessage(message, transfer),
    listen: (hear, failed) => {
      worker.on("message", hear);
      worker.on("error", (error: Error) => failed(error.message));
      if (isEmbedded) worker.unref();
    },
    close: () => worker.terminate(),
  };
  return new Promise((resolve, reject) => {
    worker.once("error", reject);
    worker.once("message", () => resolve(line));
    worker.postMessage(beginning);
  });
}
