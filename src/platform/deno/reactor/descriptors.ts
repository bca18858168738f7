/**
 * The descriptors of the runtime's connections. The runtime tells only those of accepted
 * TCP connections; the others are found among the open descriptors by their addresses.
 */

import { hiddenNumber, type LoopCore } from "../_runtime_core.ts";
import type { SocketCalls } from "../_socket_calls.ts";

const AF_UNIX = 1;
const AF_INET = 2;
const AF_INET6 = 10;
/** A search ends so far above the highest descriptor that the reactor has had. */
const DESCRIPTORS_ABOVE = 65536;
/** It begins with so many descriptors near the last one. */
const DESCRIPTORS_LIKELY = 32;
/** The result of a search for a connection that has ended. */
const RESET = -1;

const decoder = new TextDecoder();

/** An IP address in the canonical form of URLs. */
function canonical(host: string): string | undefined {
  return URL.parse(`tcp://${host.includes(":") ? `[${host}]` : host}`)
    ?.hostname;
}

/** Whether a `struct sockaddr` is this address. */
function isAddress(bytes: Uint8Array | undefined, address: Deno.Addr): boolean {
  if (bytes === undefined) return false;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const family = view.getUint16(0, true);
  if ("path" in address) {
    return family === AF_UNIX &&
      decoder.decode(bytes.subarray(2)).split("\0")[0] === address.path;
  }
  const { hostname, port } = address as Deno.NetAddr;
  if (family !== AF_INET && family !== AF_INET6) return false;
  if (view.getUint16(2) !== port) return false;
  if (family === AF_INET) return bytes.subarray(4, 8).join(".") === hostname;
  const groups = Array.from(
    { length: 8 },
    (_, i) => view.getUint16(8 + 2 * i).toString(16),
  );
  return canonical(groups.join(":")) === canonical(hostname);
}

/** Takes connections out of the runtime's epoll set. */
export class Descriptors {
  readonly #core: LoopCore;
  readonly #calls: SocketCalls;
  readonly #runtimeSet: number;
  /** The reactor's sockets by their descriptors. */
  readonly #taken: readonly unknown[];
  /**
   * The clients of a Unix socket all have the same addresses. The one to be taken is
   * the only one left in the runtime's set, unless an earlier search has failed.
   */
  #hasMissedUnix = false;
  /** The descriptor with which a search begins. */
  #likely = 0;

  constructor(
    core: LoopCore,
    calls: SocketCalls,
    runtimeSet: number,
    taken: readonly unknown[],
  ) {
    this.#core = core;
    this.#calls = calls;
    this.#runtimeSet = runtimeSet;
    this.#taken = taken;
  }

  /** The descriptor of a new connection; undefined if it has to stay with the runtime. */
  take(conn: Deno.Conn): number | undefined {
    const known = hiddenNumber(conn, this.#core.internalFdSymbol);
    if (known !== undefined) {
      return this.#calls.unwatch(this.#runtimeSet, known) ? known : undefined;
    }
    const local = conn.localAddr;
    if (!("path" in local)) {
      const outgoing = this.#search(local, conn.remoteAddr);
      if (outgoing !== undefined) this.#calls.shareLocalPort(outgoing);
      return outgoing;
    }
    // An outgoing Unix connection has no address to be found by.
    if (!local.path || this.#hasMissedUnix) return undefined;
    const found = this.#search(local, undefined);
    this.#hasMissedUnix = found === undefined;
    return found;
  }

  /** The kernel gives out the lowest free descriptor, so this one may be the next. */
  noteFreed(descriptor: number): void {
    this.#likely = Math.min(this.#likely, descriptor);
  }

  #search(local: Deno.Addr, peer: Deno.Addr | undefined): number | undefined {
    const likely = this.#likely;
    const end = this.#taken.length + DESCRIPTORS_ABOVE;
    const found =
      this.#searchIn(likely, likely + DESCRIPTORS_LIKELY, local, peer) ??
        this.#searchIn(0, end, local, peer);
    if (found === undefined || found === RESET) return undefined;
    return this.#likely = found;
  }

  #searchIn(
    start: number,
    end: number,
    local: Deno.Addr,
    peer: Deno.Addr | undefined,
  ): number | undefined {
    const calls = this.#calls;
    for (let descriptor = start; descriptor < end; descriptor++) {
      if (this.#taken[descriptor] !== undefined) continue;
      if (!isAddress(calls.addressOf(descriptor, "local"), local)) continue;
      const found = calls.addressOf(descriptor, "peer");
      // Without a peer, a Unix socket is the listener, and a TCP socket has been reset.
      if (found === undefined && peer !== undefined) return RESET;
      if (found === undefined || peer && !isAddress(found, peer)) continue;
      if (calls.unwatch(this.#runtimeSet, descriptor)) return descriptor;
    }
    return undefined;
  }
}
