/** A thread for clients' sockets, as Deno starts it. */

// The first import, so that no other module runs with the FFI permission.
import { socketCalls } from "../platform/deno/libc.ts";
import { type Beginning, SocketThread } from "../io_threads/mod.ts";
import { SystemClock } from "../platform/clock.ts";
import { DenoNetwork } from "../platform/deno/network.ts";
import { makeYield } from "../platform/deno/schedule.ts";
import { openReactor } from "../platform/deno/sockets.ts";

const scope = globalThis as unknown as Worker;

scope.onmessage = async ({ data }) => {
  const line = {
    send: (message: unknown) => scope.postMessage(message),
    listen: (hear: (message: unknown) => void) =>
      scope.onmessage = (event) => hear(event.data),
  };
  const { memory, hasReactor } = data as Beginning;
  const sockets =
    await openReactor(hasReactor ? socketCalls : undefined, true) ??
      { network: new DenoNetwork(), afterWaitingEvents: await makeYield() };
  new SocketThread(memory, { ...sockets, clock: new SystemClock(), line });
  scope.postMessage("ready");
};
