/**
 * Unix sockets that listen, for the npm package on Deno. Its `node:net` leaves them open in child
 * processes, where they would keep a lock, or take connections that nobody answers.
 */

import type { Stream } from "../../base/interfaces.ts";
import { nextDescriptor } from "../_address.ts";

interface Connection {
  read(bytes: Uint8Array): Promise<number | null>;
  write(bytes: Uint8Array): Promise<number>;
  unref(): void;
  [Symbol.dispose](): void;
}

interface Listener extends AsyncIterable<Connection> {
  unref(): void;
  [Symbol.dispose](): void;
}

interface Runtime {
  readonly build: { readonly os: string };
  listen(options: { transport: "unix"; path: string }): Listener;
}

const RETRY_MS = 100;

const { Deno: runtime } = globalThis as { Deno?: Runtime };

export const NEEDS_DENO_LISTENER: boolean = runtime !== undefined &&
  runtime.build.os !== "windows";

function streamOf(connection: Connection, path: string): Stream {
  return {
    descriptor: nextDescriptor(),
    remoteAddress: `${path}:0`,
    localAddress: `${path}:0`,
    isUnix: true,
    isLoopback: true,
    read: async (bytes) => await connection.read(bytes) ?? 0,
    write: async (bytes) => await connection.write(bytes),
    close: () => connection[Symbol.dispose](),
  };
}

/**
 * Throws if it cannot listen.
 * @param isQuiet neither it nor its connections keep the process alive
 * @param take without it, nothing is accepted, and `close` frees the path at once
 */
export function listenOnDeno(
  path: string,
  isQuiet: boolean,
  take?: (stream: Stream) => void,
): { close(): void } {
  const listener = runtime!.listen({ transport: "unix", path });
  if (isQuiet) listener.unref();
  const accept = async (): Promise<void> => {
    try {
      for await (const connection of listener) {
        if (isQuiet) connection.unref();
        take!(streamOf(connection, path));
      }
    } catch {
      // The process has no descriptor left.
      if (!isClosed) setTimeout(accept, RETRY_MS);
    }
  };
  let isClosed = false;
  if (take !== undefined) accept();
  return {
    close(): void {
      isClosed = true;
      listener[Symbol.dispose]();
    },
  };
}
