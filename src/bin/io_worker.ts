/** A thread for clients' sockets, as Deno starts it. */

import { type Beginning, SocketThread } from "../io_threads/mod.ts";
import { SystemClock } from "../platform/clock.ts";
import { DenoNetwork } from "../platform/deno/network.ts";
import { makeYield } from "../platform/deno/schedule.ts";

interface WorkerScope {
  onmessage: ((event: { readonly data: unknown }) => void) | null;
  postMessage(message: unknown): void;
}

const scope = globalThis as unknown as WorkerScope;

scope.onmessage = async ({ data }) => {
  const line = {
    send: (message: unknown) => scope.postMessage(message),
    listen: (hear: (message: unknown) => void) =>
      scope.onmessage = (event) => hear(event.data),
  };
  new SocketThread((data as Beginning).memory, {
    network: new DenoNetwork(),
    clock: new SystemClock(),
    afterWaitingEvents: await makeYield(),
    line,
  });
  scope.postMessage("ready");
};
