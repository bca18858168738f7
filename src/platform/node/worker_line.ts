/** Threads of Node.js behind the interface of base. */

import type { Worker } from "node:worker_threads";
import type { WorkerLine } from "../../base/platform.ts";

/** Sends a new thread its first message, and resolves when it has answered; rejects if it fails before. */
export function startWorker(
  worker: Worker,
  beginning: unknown,
  isEmbedded: boolean = false,
): Promise<WorkerLine> {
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
