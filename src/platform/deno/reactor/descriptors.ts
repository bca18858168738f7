/** The descriptors of the runtime's listeners and outgoing connections, which it does not tell. */

import type { SocketCalls } from "../_socket_calls.ts";
import { isSameAddress } from "./socket_address.ts";

/** A search ends so far above the highest descriptor that the reactor has had. */
const DESCRIPTORS_ABOVE = 65536;
/** It begins with so many descriptors near the last one. */
const DESCRIPTORS_LIKELY = 32;
/** The result of a search for a connection that has ended. */
const RESET = -1;

/** Finds sockets by their addresses, and moves them out of the runtime's epoll set and back. */
export class Descriptors {
  readonly #calls: SocketCalls;
  readonly #runtimeSet: number;
  /** The reactor's sockets by their descriptors. */
  readonly #taken: readonly unknown[];
  /** The descriptor with which a search begins. */
  #likely = 0;

  constructor(
    calls: SocketCalls,
    runtimeSet: number,
    taken: readonly unknown[],
  ) {
    this.#calls = calls;
    this.#runtimeSet = runtimeSet;
    this.#taken = taken;
  }

  /** The descriptor of a new socket; undefined if it has to stay with the runtime. A listener has no peer. */
  take(local: Deno.Addr, peer: Deno.Addr | undefined): number | undefined {
    const likely = this.#likely;
    const end = this.#taken.length + DESCRIPTORS_ABOVE;
    const found =
      this.#searchIn(likely, likely + DESCRIPTORS_LIKELY, local, peer) ??
        this.#searchIn(0, end, local, peer);
    if (found === undefined || found === RESET) return undefined;
    return this.#likely = found;
  }

  /** To be called before the runtime closes a socket: it frees its record only if the socket is in its set. */
  giveBack(descriptor: number): void {
    this.#calls.restore(this.#runtimeSet, descriptor);
  }

  /** The kernel gives out the lowest free descriptor, so this one may be the next. */
  noteFreed(descriptor: number): void {
    this.#likely = Math.min(this.#likely, descriptor);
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
      if (!calls.readLocalAddress(descriptor)) continue;
      if (!isSameAddress(calls.localAddress, local)) continue;
      if (peer === undefined) {
        if (!calls.isListening(descriptor)) continue;
      } else {
        if (!calls.readPeerAddress(descriptor)) return RESET;
        if (!isSameAddress(calls.peerAddress, peer)) continue;
      }
      if (calls.unwatch(this.#runtimeSet, descriptor)) return descriptor;
    }
    return undefined;
  }
}
