/** Work that follows the current turn, on paths that run with each request. */

import type { Queue } from "./queue.ts";

const RESOLVED = Promise.resolve();

/** The queue of the event loop that has this thread, if that is not the runtime's. */
let loopQueue: Queue<() => void> | undefined;

/**
 * Calls back when the caller has returned and the sockets that are ready together have been
 * read, and no later than a microtask would.
 */
export function defer(callback: () => void): void {
  // A promise starts a microtask without `queueMicrotask`'s call into the runtime.
  if (loopQueue === undefined) RESOLVED.then(callback);
  else loopQueue.push(callback);
}

/** An event loop runs the callbacks itself from now on; undefined leaves them to microtasks. */
export function deferTo(queue: Queue<() => void> | undefined): void {
  loopQueue = queue;
}
