/** A connection that carries messages in both directions. */

import { fromBytes } from "../../base/byte_string.ts";
import type { ByteReader, Stream } from "../../base/interfaces.ts";
import { GREETING_BYTES_MAX } from "../../base/limits.ts";
import { FrameOutput } from "./frame_output.ts";
import { type Frame, FrameError, FrameReader } from "./frame_reader.ts";
import type { Part } from "../../base/resp/encoder.ts";

/** Receives what a wire carries, once its two sides know each other. */
export interface WireEvents {
  /** A message; valid during the call. Throws `FrameError` if it is none. */
  onFrame(frame: Frame): void;
  /** The system has taken some of what was sent: there may be room for more. */
  onSent(): void;
  /** The connection is closed. Not told if this side has done so. */
  onLost(reason: string): void;
}

/** Sends and receives frames on a stream. */
export class Wire {
  readonly stream: Stream;
  readonly #reader = new FrameReader(GREETING_BYTES_MAX);
  readonly #output: FrameOutput;
  #events: WireEvents | undefined = undefined;
  /** The part of the reader's buffer that the stream was last offered. */
  #room: Uint8Array | undefined = undefined;
  isClosed = false;

  constructor(stream: Stream) {
    this.stream = stream;
    this.#output = new FrameOutput(stream, {
      onSent: () => this.#events?.onSent(),
      onLost: (error) => this.#lose(error),
    });
  }

  /** Bytes that the system has not taken. */
  get waitingBytes(): number {
    return this.#output.waitingBytes;
  }

  send(...parts: readonly Part[]): void {
    this.#output.add(parts);
  }

  sendEncoded(frame: Uint8Array): boolean {
    return this.#output.sendEncoded(frame);
  }

  /** Gives back what is only needed while much is sent. */
  trim(): void {
    this.#output.trim();
  }

  close(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.#output.close();
    this.stream.close();
  }

  /**
   * The next message of those by which two sides get to know each other, as byte
   * strings. Rejects when none comes.
   */
  async receive(): Promise<readonly string[]> {
    for (;;) {
      const frame = this.#reader.next();
      if (frame !== undefined) return frame.map(fromBytes);
      const count = await this.stream.read(this.#reader.room);
      if (count === 0) throw new Error("connection closed");
      this.#reader.add(count);
    }
  }

  /** Hands over all further messages, which may have up to `bytesMax` bytes. */
  listen(events: WireEvents, bytesMax: number): void {
    // A write may have failed while there was nobody to report it to.
    if (this.isClosed) {
      return events.onLost("connection closed during the handshake");
    }
    this.#events = events;
    this.#reader.bytesMax = bytesMax;
    // Some may have come behind the last frame of the handshake.
    this.#take(0);
  }

  readonly #take = (count: number): void => {
    if (this.isClosed) return;
    this.#reader.add(count);
    try {
      for (;;) {
        const frame = this.#reader.next();
        if (frame === undefined) break;
        this.#events!.onFrame(frame);
        if (this.isClosed) return;
      }
    } catch (error) {
      if (!(error instanceof FrameError)) throw error;
      this.#lose(error);
      return;
    }
    const { stream } = this;
    if (stream.receive !== undefined) return stream.receive(this.#receiver);
    stream.read(this.#reader.room).then(this.#onRead, this.#onReadError);
  };

  readonly #receiver: ByteReader = {
    target: () => this.#room = this.#reader.room,
    take: (source, start, count) => {
      if (source === this.#room || count === 0) return this.#onRead(count);
      this.#reader.feed(source.subarray(start, start + count));
      this.#take(0);
    },
  };

  readonly #onRead = (count: number): void => {
    if (count > 0) this.#take(count);
    else this.#lose(new Error("connection closed"));
  };

  readonly #onReadError = (error: unknown): void => this.#lose(error);

  #lose(error: unknown): void {
    if (this.isClosed) return;
    this.close();
    const reason = error instanceof Error ? error.message : String(error);
    this.#events?.onLost(reason);
  }
}
