/**
 * Messages on their way out. Those of one turn leave together, in one write, when
 * the turn is over; what comes while a write is under way follows behind it.
 */

import { defer } from "../../base/defer.ts";
import type { Stream } from "../../base/interfaces.ts";
import {
  frameBytesMax,
  type Part,
  writeFrame,
} from "../../base/resp/encoder.ts";

/** Size of a new buffer, and of the two that an idle connection keeps. */
const BUFFER_BYTES = 4 * 1024;
/** Larger buffers are not used again: one long message must not keep its room. */
const KEPT_BYTES_MAX = 512 * 1024;
/** Events of an output. */
export interface OutputEvents {
  /** The system has taken what was written: more may be added. */
  onSent(): void;
  onLost(error: unknown): void;
}

/** Batches outgoing frames into one write per turn. */
export class FrameOutput {
  readonly #stream: Stream;
  readonly #events: OutputEvents;
  #buffer = new Uint8Array(BUFFER_BYTES);
  #length = 0;
  /** The buffer that was sent last, to be used again. */
  #spare: Uint8Array<ArrayBuffer> | undefined = undefined;
  #isSending = false;
  /** Bytes of the write that is under way. */
  #sendingBytes = 0;
  #isClosed = false;

  constructor(stream: Stream, events: OutputEvents) {
    this.#stream = stream;
    this.#events = events;
  }

  /** Bytes that the system has not taken. */
  get waitingBytes(): number {
    return this.#length + this.#sendingBytes;
  }

  /** Gives back what is only needed while much is sent. */
  trim(): void {
    if (this.#isSending) return;
    if (this.#buffer.length > BUFFER_BYTES) {
      this.#buffer = new Uint8Array(BUFFER_BYTES);
    }
    // A small one stays, or each ping would allocate another.
    if ((this.#spare?.length ?? 0) > BUFFER_BYTES) this.#spare = undefined;
  }

  /** Nothing leaves any more. */
  close(): void {
    this.#isClosed = true;
    this.#length = 0;
  }

  /** Adds a message. */
  add(parts: readonly Part[]): void {
    if (this.#isClosed) return;
    this.#reserve(frameBytesMax(parts));
    this.#length = writeFrame(this.#buffer, this.#length, parts);
    this.#sendSoon();
  }

  /** Sends a frame at once, unless the output is closed or other messages wait; false then. */
  sendEncoded(frame: Uint8Array): boolean {
    if (this.#isClosed || this.#isSending) return false;
    const sent = this.#stream.tryWrite?.(frame, frame.length) ?? 0;
    if (sent === frame.length) return true;
    this.#reserve(frame.length);
    this.#length = frame.length - sent;
    this.#buffer.set(frame.subarray(sent));
    this.#sendSoon();
    return true;
  }

  #sendSoon(): void {
    if (this.#isSending) return;
    this.#isSending = true;
    defer(this.#send);
  }

  #reserve(bytes: number): void {
    const wanted = this.#length + bytes;
    if (wanted <= this.#buffer.length) return;
    const larger = new Uint8Array(Math.max(wanted, 2 * this.#buffer.length));
    larger.set(this.#buffer.subarray(0, this.#length));
    this.#buffer = larger;
  }

  readonly #send = (): void => {
    if (this.#isClosed || this.#length === 0) {
      this.#isSending = false;
      return;
    }
    const buffer = this.#buffer;
    const sent = this.#stream.tryWrite?.(buffer, this.#length) ?? 0;
    this.#sendingBytes = this.#length - sent;
    this.#length = 0;
    if (this.#sendingBytes === 0 && buffer.length <= KEPT_BYTES_MAX) {
      this.#isSending = false;
      return this.#events.onSent();
    }
    this.#buffer = this.#spare ?? new Uint8Array(BUFFER_BYTES);
    this.#spare = undefined;
    this.#write(buffer, sent);
  };

  #write(buffer: Uint8Array<ArrayBuffer>, start: number): void {
    if (this.#sendingBytes === 0 || this.#isClosed) {
      this.#sendingBytes = 0;
      if (buffer.length <= KEPT_BYTES_MAX) this.#spare = buffer;
      if (!this.#isClosed) this.#events.onSent();
      return this.#send();
    }
    const end = start + this.#sendingBytes;
    this.#stream.write(buffer.subarray(start, end)).then((count) => {
      this.#sendingBytes -= count;
      this.#write(buffer, start + count);
    }, (error) => {
      if (!this.#isClosed) this.#events.onLost(error);
    });
  }
}
