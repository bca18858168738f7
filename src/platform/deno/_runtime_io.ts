/**
 * A call to a socket of the runtime can queue a task in its event loop without making any
 * descriptor ready. This adapter tells a reactor that has the thread to let that loop run
 * (docs/internals/decisions/0012-networking.md).
 */

import process from "node:process";

/** The methods of `node:net` that start I/O. `node:tls` and `node:http` go through them. */
const METHODS = {
  Socket: ["connect", "write", "uncork", "end", "resume", "destroy"],
  Server: ["listen", "close"],
} as const;

type Method = (this: unknown, ...args: unknown[]) => unknown;

let isUsed = false;
/** Without a reactor, such as in an application's process, `node:net` stays as it is. */
let needsHooks = false;

/** This thread has a reactor from now on. */
export function watchRuntimeIo(): void {
  needsHooks = true;
}

/** Whether a socket of the runtime was used since the last call. */
export function takeRuntimeIo(): boolean {
  const wasUsed = isUsed;
  isUsed = false;
  return wasUsed;
}

/** For calls that bypass `node:net`. */
export function noteRuntimeIo(): void {
  isUsed = true;
}

/** To be called before a socket or server of `node:net` is made. Their calls then note themselves. */
export function useNodeSockets(): void {
  isUsed = true;
  if (!needsHooks) return;
  needsHooks = false;
  const net = process.getBuiltinModule("node:net");
  for (const type of ["Socket", "Server"] as const) {
    const methods = net[type].prototype as unknown as Record<string, Method>;
    for (const name of METHODS[type]) {
      const method = methods[name];
      methods[name] = function (this: unknown, ...args: unknown[]): unknown {
        isUsed = true;
        return method.apply(this, args);
      };
    }
  }
}
