/** Listening sockets of `node:net`, of which it is known at once whether they listen. */

import net, { type Server } from "node:net";
import process from "node:process";
import { getSystemErrorName } from "node:util";
import { ListenError } from "../../base/listen_error.ts";

/** An address of the internet to listen on. */
export interface Place {
  readonly hostname: string;
  readonly port: number;
  /** Connections the kernel queues; 0 leaves that to the platform. */
  readonly backlog?: number;
  /** Other threads listen there, too. */
  readonly isShared?: boolean;
}

/** Connections the kernel queues unless somebody says how many. */
const BACKLOG = 511;

/** The system's words for what goes wrong when listening. */
const TEXTS: Readonly<Record<string, string>> = {
  EADDRINUSE: "Address already in use",
  EADDRNOTAVAIL: "Cannot assign requested address",
  EACCES: "Permission denied",
  EAFNOSUPPORT: "Address family not supported by protocol",
};
const UNAVAILABLE = ["EADDRNOTAVAIL", "EAFNOSUPPORT"];

/**
 * The call behind `Server.listen`, which Node.js exports for its cluster module. It
 * makes a bound socket, or returns the number of an error.
 */
type MakeHandle = (
  address: string,
  port: number,
  addressType: 4 | 6,
) => object | number;

const { _createServerHandle: makeHandle } = net as unknown as {
  readonly _createServerHandle?: MakeHandle;
};

/** Only Linux spreads the connections of a port over the threads that listen on it. */
export function canSharePorts(): boolean {
  return process.platform === "linux";
}

/** A {@linkcode ListenError} of an error with a code such as `EADDRINUSE`. */
export function toListenError(error: unknown): ListenError {
  const { code, message } = error as { code?: string; message?: string };
  return new ListenError(
    TEXTS[code ?? ""] ?? message ?? String(error),
    UNAVAILABLE.includes(code ?? ""),
  );
}

/**
 * Has a server listen. Resolves when it does, and rejects with `ListenError` if it
 * cannot; if that is known at once, it throws it.
 */
export function listenOn(server: Server, place: Place): Promise<void> {
  const { hostname, port, backlog } = place;
  const isShared = place.isShared === true && canSharePorts();
  const listening = new Promise<void>((resolve, reject) => {
    const fail = (error: unknown) => reject(toListenError(error));
    server.once("error", fail);
    server.once("listening", () => {
      server.off("error", fail);
      resolve();
    });
  });
  const queued = backlog || BACKLOG;
  const handle = isShared
    ? undefined
    : makeHandle?.(hostname, port, hostname.includes(":") ? 6 : 4);
  if (handle === undefined) {
    const options = { host: hostname, port, backlog: queued };
    server.listen({ ...options, reusePort: isShared });
    // Bun binds at once, but tells why it could not only later.
    if ("bun" in process.versions && !server.listening) {
      listening.catch(() => {});
      throw toListenError({ code: bunProblemOf(hostname) });
    }
  } else if (typeof handle === "number") {
    listening.catch(() => {});
    throw toListenError({ code: getSystemErrorName(handle) });
  } else {
    // Its type says that it takes a descriptor; it takes a handle, too.
    (server as { listen(handle: object, backlog: number): void })
      .listen(handle, queued);
    // It has let go of a handle that another socket is in the way of.
    if (!server.listening) {
      listening.catch(() => {});
      throw toListenError({ code: "EADDRINUSE" });
    }
  }
  return listening;
}

/** The code of the error with which a port has failed: its own, or that of its address. */
function bunProblemOf(host: string): string {
  const server = net.createServer().on("error", () => {});
  if (!server.listen({ host, port: 0 }).listening) return "EADDRNOTAVAIL";
  server.close();
  return "EADDRINUSE";
}

/** The reason why nobody could listen there now. */
export function problemOf(place: Place): ListenError | undefined {
  const server = net.createServer();
  try {
    listenOn(server, place).catch(() => {});
    return undefined;
  } catch (error) {
    return error as ListenError;
  } finally {
    server.close();
  }
}
