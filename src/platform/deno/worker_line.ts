/** A line of messages to a thread of this process. */

import type { WorkerLine } from "../../base/platform.ts";

/**
 * Starts a module in a thread of its own, sends it a first message, and resolves
 * when it has answered; rejects if it fails before.
 */
export function startWorker(
  module: URL,
  beginning: unknown,
): Promise<WorkerLine> {
  return lineTo(new Worker(module, { type: "module" }), beginning);
}

/** {@linkcode startWorker} with a thread that has been started. */
export function lineTo(
  worker: Worker,
  beginning: unknown,
): Promise<WorkerLine> {
  const line: WorkerLine = {
    send: (message, transfer) => worker.postMessage(message, transfer ?? []),
    listen: (hear, failed) => {
      worker.onmessage = (event) => hear(event.data);
      worker.onerror = (event) => {
        event.preventDefault();
        failed(event.message);
      };
    },
    close: () => worker.terminate(),
  };
  return new Promise((resolve, reject) => {
    worker.onerror = (event) => {
      event.preventDefault();
      reject(new Error(event.message));
    };
    worker.onmessage = () => resolve(line);
    worker.postMessage(beginning);
  });
}
