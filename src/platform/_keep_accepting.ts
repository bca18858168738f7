/** A workaround for servers of `node:net` on Deno. */

import type { Server } from "node:net";
import process from "node:process";
import { clearInterval, setInterval } from "node:timers";

const RETRY_MS = 500;

/**
 * Once an accept has failed for lack of descriptors, Deno never polls that listener
 * again and reports nothing. Listening again makes it poll, and changes nothing else.
 */
export function keepAccepting(server: Server): void {
  if (!("deno" in process.versions)) return;
  server.once("listening", () => {
    const timer = setInterval(() => {
      const { _handle: handle } = server as {
        _handle?: { listen?(backlog: number): void } | null;
      };
      if (handle) handle.listen?.(0);
      else clearInterval(timer);
    }, RETRY_MS).unref();
    server.once("close", () => clearInterval(timer));
  });
}
