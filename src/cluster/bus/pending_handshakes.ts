/** Connections to a node's cluster port until the other side has shown who it is. */

import type { Clock, Stream } from "../../base/interfaces.ts";
import { LINK_HANDSHAKES_MAX } from "../../base/limits.ts";
import {
  admit,
  type HandshakeParts,
  type Identity,
  type Purpose,
} from "./handshake.ts";
import { Wire } from "./wire.ts";

/** Peers on a busy machine may take so long to say who they are: as long as CLUSTER MEET waits. */
const HANDSHAKE_TIMEOUT_MS_MIN = 15_000;
/** At most one line of the log so often about peers that are not let in. */
const LOG_MS = 10_000;

/** Dependencies of {@linkcode PendingHandshakes}. */
export interface PendingHandshakesParts extends HandshakeParts {
  readonly clock: Clock;
  readonly log: { warning(message: string): void };
  timeoutMs(): number;
}

/** Takes a connection whose other side is a node that knows the secret. */
export type Welcome = (
  wire: Wire,
  peer: Identity & { readonly purpose: Purpose },
) => void;

/** Runs the handshakes of incoming connections, whose number and duration are bounded. */
export class PendingHandshakes {
  readonly #parts: PendingHandshakesParts;
  readonly #welcome: Welcome;
  readonly #wires = new Set<Wire>();
  #loggedMs = -Infinity;
  #isClosed = false;

  constructor(parts: PendingHandshakesParts, welcome: Welcome) {
    this.#parts = parts;
    this.#welcome = welcome;
  }

  /** Finds out who is there, and lets nodes in. */
  admit(stream: Stream): void {
    const wire = new Wire(stream);
    if (this.#isClosed) return wire.close();
    // A node needs a moment only; whoever takes longer may have to try again.
    const [oldest] = this.#wires;
    if (this.#wires.size >= LINK_HANDSHAKES_MAX) oldest.close();
    this.#wires.add(wire);
    const timer = setTimeout(
      () => wire.close(),
      Math.max(this.#parts.timeoutMs(), HANDSHAKE_TIMEOUT_MS_MIN),
    );
    admit(wire, this.#parts).then(
      (peer) => this.#welcome(wire, peer),
      (error) => {
        wire.close();
        this.#note(stream, error);
      },
    ).finally(() => {
      clearTimeout(timer);
      this.#wires.delete(wire);
    });
  }

  #note(stream: Stream, error: unknown): void {
    const nowMs = this.#parts.clock.monotonicMs();
    if (this.#isClosed || nowMs - this.#loggedMs < LOG_MS) return;
    this.#loggedMs = nowMs;
    const reason = error instanceof Error ? error.message : error;
    this.#parts.log.warning(
      `Rejected a cluster bus connection from ${stream.remoteAddress}: ${reason}`,
    );
  }

  /** Lets nobody in any more. */
  close(): void {
    this.#isClosed = true;
    for (const wire of this.#wires) wire.close();
  }
}
