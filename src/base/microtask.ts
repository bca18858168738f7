/** Microtasks for paths that run with each request. */

const RESOLVED = Promise.resolve();

/** Starts a microtask without `queueMicrotask`'s call into the runtime. */
export function inMicrotask(callback: () => void): void {
  RESOLVED.then(callback);
}
