/**
 * Deno's connections as streams.
 *
 * `Deno.Conn.read` and `write` wrap the runtime's own read and write in async
 * functions and bookkeeping, which costs a tenth of a small request. Where the
 * runtime still offers its inner calls, streams use those; the public ones
 * serve everywhere else.
 */

import type { Stream } from "../../base/interfaces.ts";
import { addressText, isLoopbackHost, nextDescriptor } from "../_address.ts";
import {
  hiddenNumber,
  type RuntimeCore,
  runtimeCore,
} from "./_runtime_core.ts";

function textOf(address: Deno.Addr, unixPath: string): string {
  if (address.transport === "tcp" || address.transport === "udp") {
    return addressText(address.hostname, address.port);
  }
  return `${(address as Deno.UnixAddr).path || unixPath}:0`;
}

/** The addresses of a connection. */
export type Ends = Pick<Deno.Conn, "localAddr" | "remoteAddr">;

/** What every stream says about its ends. */
export type EndNames = Pick<
  Stream,
  "remoteAddress" | "localAddress" | "isUnix" | "isLoopback"
>;

export function namesOf(
  { localAddr, remoteAddr }: Ends,
  unixPath: string,
): EndNames {
  return {
    remoteAddress: textOf(remoteAddr, unixPath),
    localAddress: textOf(localAddr, unixPath),
    isUnix: localAddr.transport === "unix",
    isLoopback: remoteAddr.transport !== "tcp" ||
      isLoopbackHost(remoteAddr.hostname),
  };
}

/** A connection that is read and written through `Deno.Conn`. */
class ConnStream implements Stream {
  readonly descriptor: number = nextDescriptor();
  readonly remoteAddress: string;
  readonly localAddress: string;
  readonly isUnix: boolean;
  readonly isLoopback: boolean;
  protected readonly conn: Deno.Conn;

  constructor(conn: Deno.Conn, unixPath: string) {
    const names = namesOf(conn, unixPath);
    this.remoteAddress = names.remoteAddress;
    this.localAddress = names.localAddress;
    this.isUnix = names.isUnix;
    this.isLoopback = names.isLoopback;
    this.conn = conn;
  }

  async read(bytes: Uint8Array): Promise<number> {
    return await this.conn.read(bytes) ?? 0;
  }

  write(bytes: Uint8Array): Promise<number> {
    return this.conn.write(bytes);
  }

  close(): void {
    try {
      // `close` alone lets go of the socket only when a read under way has ended,
      // and the peer would hear of its end after what others are sent meanwhile.
      this.conn.closeWrite().catch(() => {});
      this.conn.close();
    } catch {
      // Closed already.
    }
  }
}

class ResourceStream extends ConnStream {
  readonly #core: RuntimeCore;
  readonly #resource: number;

  constructor(
    conn: Deno.Conn,
    unixPath: string,
    core: RuntimeCore,
    resource: number,
  ) {
    super(conn, unixPath);
    this.#core = core;
    this.#resource = resource;
  }

  override read(bytes: Uint8Array): Promise<number> {
    return this.#core.read(this.#resource, bytes);
  }

  override write(bytes: Uint8Array): Promise<number> {
    return this.#core.write(this.#resource, bytes);
  }
}

/** A stream that the runtime reads and writes. */
export function runtimeStreamOf(conn: Deno.Conn, unixPath: string): Stream {
  const resource = runtimeCore &&
    hiddenNumber(conn, runtimeCore.internalRidSymbol);
  return resource === undefined
    ? new ConnStream(conn, unixPath)
    : new ResourceStream(conn, unixPath, runtimeCore!, resource);
}
