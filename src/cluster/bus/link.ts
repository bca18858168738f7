/** A connection between two nodes that have shown each other who they are. */

import { fromBytes } from "../../base/byte_string.ts";
import type { Clock } from "../../base/interfaces.ts";
import { LINK_MESSAGE_BYTES_MAX } from "../../base/limits.ts";
import type { Frame } from "./frame_reader.ts";
import type { Part } from "../../base/resp/encoder.ts";
import type { Identity, Purpose } from "./handshake.ts";
import type { Wire, WireEvents } from "./wire.ts";

/**
 * Signs of life: messages of one word. `PING<ms>` tells how long it takes at most until
 * the next one: the nodes may have different time-outs.
 */
const PING = "PING";
const PONG = "PONG";
/** One that is late is not missing yet. */
const LATE = 2;
/** Longest time between two looks at a link. */
export const CHECK_MS_MAX = 15_000;

/** An authenticated cluster bus connection, which is closed when its peer falls silent. */
export class Link implements WireEvents {
  readonly peer: Identity;
  readonly purpose: Purpose;
  /** This side has made it. */
  readonly isOutgoing: boolean;
  /** No other link of this process has the same. */
  readonly number: number;
  /** When it was made, in Unix time. */
  readonly createdMs: number;
  /** The other times are those of the monotonic clock. */
  readonly sinceMs: number;
  /** When it was last seen that something had come. */
  heardMs: number;
  /** When the PING was sent that has not been answered; undefined if all have been. */
  pingedMs: number | undefined = undefined;
  readonly #wire: Wire;
  readonly #clock: Clock;
  readonly #events: WireEvents;
  readonly #traffic: { writeCount: number };
  /** Time within which the other side gives another sign of life. */
  #promisedMs: number;
  /** Something has come since the last look: reading the clock each time would cost more. */
  #isHeard = false;

  constructor(
    wire: Wire,
    clock: Clock,
    events: WireEvents,
    facts: {
      readonly peer: Identity;
      readonly purpose: Purpose;
      readonly isOutgoing: boolean;
      readonly number: number;
      /** Counts its writes. */
      readonly traffic: { writeCount: number };
    },
  ) {
    this.#wire = wire;
    this.#clock = clock;
    this.#events = events;
    this.#traffic = facts.traffic;
    this.peer = facts.peer;
    this.purpose = facts.purpose;
    this.isOutgoing = facts.isOutgoing;
    this.number = facts.number;
    this.#promisedMs = facts.isOutgoing ? 0 : CHECK_MS_MAX;
    this.createdMs = clock.nowMs();
    this.sinceMs = this.heardMs = clock.monotonicMs();
  }

  get localAddress(): string {
    return this.#wire.stream.localAddress;
  }

  get remoteAddress(): string {
    return this.#wire.stream.remoteAddress;
  }

  /** Begins to receive. */
  start(): void {
    this.#wire.listen(this, LINK_MESSAGE_BYTES_MAX);
  }

  /** When something had come at the last look, in Unix time. */
  get lastHeardMs(): number {
    return Math.round(this.createdMs + this.heardMs - this.sinceMs);
  }

  get isClosed(): boolean {
    return this.#wire.isClosed;
  }

  /** Bytes that the system has not taken. */
  get waitingBytes(): number {
    return this.#wire.waitingBytes;
  }

  send(...parts: readonly Part[]): void {
    this.#wire.send(...parts);
  }

  /** Sends a frame at once, unless the link is closed or others wait; false then. */
  sendEncoded(frame: Uint8Array): boolean {
    return this.#wire.sendEncoded(frame);
  }

  close(): void {
    this.#wire.close();
  }

  /** Closes it, as if the other side had. */
  lose(reason: string): void {
    if (this.isClosed) return;
    this.close();
    this.#events.onLost(reason);
  }

  /**
   * Asks for a sign of life, or gives up a peer that has shown none for so long.
   * @param intervalMs time until the next look
   */
  check(timeoutMs: number, intervalMs: number): void {
    const nowMs = this.#clock.monotonicMs();
    this.#wire.trim();
    if (this.#isHeard) this.heardMs = nowMs;
    this.#isHeard = false;
    const limitMs = Math.max(timeoutMs, LATE * this.#promisedMs);
    if (nowMs - this.heardMs > limitMs) {
      this.lose(`no data received for ${Math.round(nowMs - this.heardMs)} ms`);
    } else if (this.isOutgoing && this.pingedMs === undefined) {
      this.pingedMs = nowMs;
      this.send(PING + Math.ceil(intervalMs));
    }
  }

  /** The peer has given a sign of life elsewhere. */
  noteAlive(): void {
    this.#isHeard = true;
  }

  onFrame(frame: Frame): void {
    this.#isHeard = true;
    if (frame.length > 1) this.#events.onFrame(frame);
    else if (this.isOutgoing) this.pingedMs = undefined;
    else {
      const [word] = frame;
      this.#promisedMs = Number(fromBytes(word.subarray(PING.length))) || 0;
      this.send(PONG);
    }
  }

  onSent(): void {
    this.#traffic.writeCount++;
    this.#events.onSent();
  }

  onLost(reason: string): void {
    this.#events.onLost(reason);
  }
}
