/**
 * Incoming TLS handshakes that have not finished. Their peers are not clients yet, so
 * neither `maxclients` nor `timeout` applies to them, but each holds a descriptor.
 */

import type { Socket } from "node:net";
import { TLS_HANDSHAKE_MS_MAX, TLS_HANDSHAKES_MAX } from "../base/limits.ts";
import { addressText } from "./_address.ts";

/** How often deadlines and the limit are checked while there are handshakes. */
const SWEEP_MS = 100;

interface Handshake {
  readonly socket: Socket;
  readonly deadlineMs: number;
  onDropped(reason: string): void;
}

/**
 * Bounds the handshakes of all listeners of a thread in number and time. Beyond the
 * limit the oldest is dropped, so that silent peers cannot keep others out.
 */
export class Handshakes {
  /** Descriptors that handshakes may use at the moment. */
  limit: () => number = () => Infinity;
  /** By the addresses of both ends, oldest first. */
  readonly #pending = new Map<string, Handshake>();
  readonly #timeoutMs: number;
  #sweeper: ReturnType<typeof setInterval> | undefined = undefined;

  constructor(timeoutMs = TLS_HANDSHAKE_MS_MAX) {
    this.#timeoutMs = timeoutMs;
  }

  /** Takes a TCP socket that was just accepted. */
  begin(socket: Socket, onDropped: (reason: string) => void): void {
    // The peer has reset the connection already.
    if (socket.remotePort === undefined) return void socket.destroy();
    const key = keyOf(socket);
    const deadlineMs = performance.now() + this.#timeoutMs;
    this.#pending.set(key, { socket, deadlineMs, onDropped });
    socket.once("close", () => {
      if (this.#pending.get(key)?.socket === socket) this.#remove(key);
    });
    this.#sweeper ??= setInterval(() => this.#sweep(), SWEEP_MS);
    this.#sweep();
  }

  /** The handshake on this TLS socket has succeeded; false if it was dropped before. */
  finish(socket: Socket): boolean {
    return this.#remove(keyOf(socket));
  }

  #remove(key: string): boolean {
    const wasPending = this.#pending.delete(key);
    if (this.#pending.size === 0) {
      clearInterval(this.#sweeper);
      this.#sweeper = undefined;
    }
    return wasPending;
  }

  #sweep(): void {
    const limit = Math.min(this.limit(), TLS_HANDSHAKES_MAX);
    const nowMs = performance.now();
    for (const [key, { socket, deadlineMs, onDropped }] of this.#pending) {
      const isLate = nowMs >= deadlineMs;
      if (!isLate && this.#pending.size <= limit) return;
      this.#remove(key);
      onDropped(
        isLate ? "TLS handshake timeout" : "too many unfinished TLS handshakes",
      );
      socket.destroy();
    }
  }
}

/** The same for a TCP socket and the TLS socket on top of it. */
function keyOf(socket: Socket): string {
  const local = addressText(socket.localAddress ?? "?", socket.localPort ?? 0);
  return `${peerOf(socket)} ${local}`;
}

/** The address of a socket's peer, for the log. */
export function peerOf({ remoteAddress, remotePort }: Socket): string {
  return addressText(remoteAddress ?? "?", remotePort ?? 0);
}
