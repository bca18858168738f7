/** Bytes that come from a master: lines first, then a snapshot, then its stream. */

import { fromBytes } from "../../base/byte_string.ts";
import type { ByteReader, Stream } from "../../base/interfaces.ts";
import { LinkLost } from "./link_lost.ts";

/** Room for what has been read and not been taken. */
const BUFFER_BYTES_MIN = 64 * 1024;
/**
 * The same while more comes than that. A snapshot in pieces of this size takes a
 * fifth less of the processor.
 */
const BUFFER_BYTES_MAX = 1024 * 1024;
const SMALL_PIECE_BYTES = 4096;
const NEW_LINE = 10;

/** Events of a connection, told at once. */
export interface LinkEvents {
  /** So many bytes have arrived. */
  onHeard(bytes: number): void;
  /** Nothing more will. Whoever waits for bytes hears of it a little later. */
  onLost(error: LinkLost): void;
}

/** Pieces of a master's stream, in order. */
export interface StreamSource {
  /** Rejects when there are no more. */
  next(): Promise<Uint8Array<ArrayBuffer>>;
  /** `next` and `consume` again and again, up to the first promise of that, which it awaits. */
  pipe?(consume: Consumer): Promise<void>;
}

/**
 * Takes a piece: the first `count` bytes, which are valid during the call. A promise says when it takes more, and
 * `quiet` that it has only put the piece aside (`ByteReader.take`).
 */
export type Consumer = (
  bytes: Uint8Array,
  count: number,
) => Promise<void> | "quiet" | undefined;

/** The buffered input of a connection to a master. */
export class LinkInput implements StreamSource {
  readonly #stream: Stream;
  readonly #events: LinkEvents;
  #buffer = new Uint8Array(BUFFER_BYTES_MIN);
  #start = 0;
  #end = 0;

  constructor(stream: Stream, events: LinkEvents) {
    this.#stream = stream;
    this.#events = events;
  }

  /** Bytes that have arrived and not been taken; valid until `fill`. */
  get bytes(): Uint8Array<ArrayBuffer> {
    return this.#buffer.subarray(this.#start, this.#end);
  }

  take(bytes: number): void {
    this.#start += bytes;
  }

  /** Waits for more bytes. Rejects when there are no more, or no room for them. */
  async fill(): Promise<void> {
    this.#makeRoom();
    if (this.#end === this.#buffer.length) throw new LinkLost("line too long");
    const read = await this.#stream.read(this.#buffer.subarray(this.#end)).then(
      (read) => read > 0 ? read : this.#lose("connection lost"),
      (error) =>
        this.#lose(error instanceof Error ? error.message : `${error}`),
    );
    this.#end += read;
    this.#events.onHeard(read);
  }

  /** Moves what is left to the front, of a larger buffer if this one was full. */
  #makeRoom(): void {
    const { bytes } = this;
    const { length } = this.#buffer;
    if (this.#end === length && length < BUFFER_BYTES_MAX) {
      this.#buffer = new Uint8Array(2 * length);
    }
    this.#buffer.set(bytes);
    this.#start = 0;
    this.#end = bytes.length;
  }

  #lose(reason: string): never {
    const error = new LinkLost(reason);
    this.#events.onLost(error);
    throw error;
  }

  /** Takes all that has arrived, or arrives next; valid until the next call. */
  async next(): Promise<Uint8Array<ArrayBuffer>> {
    if (this.#start === this.#end) await this.fill();
    const { bytes } = this;
    this.take(bytes.length);
    return bytes;
  }

  /** It makes no promise for a piece, where the stream can call back. */
  async pipe(consume: Consumer): Promise<void> {
    const stream = this.#stream;
    if (stream.receive === undefined || this.#start !== this.#end) {
      const bytes = await this.next();
      return void await consume(bytes, bytes.length);
    }
    await new Promise<void>((resolve, reject) => {
      let lastCount = 0;
      const reader: ByteReader = {
        take: (source, start, count) => {
          try {
            if (count === 0) this.#lose("connection lost");
            this.#events.onHeard(lastCount = count);
            const bytes = start === 0 ? source : source.subarray(start);
            const room = consume(bytes, count);
            if (typeof room === "object") return resolve(room);
            stream.receive!(reader);
            return room === "quiet";
          } catch (error) {
            reject(error);
          }
        },
        // The stream's own buffer is quicker for small pieces.
        target: () => lastCount < SMALL_PIECE_BYTES ? undefined : this.#buffer,
      };
      stream.receive!(reader);
    });
  }

  /** The next line, without its end. */
  async line(): Promise<string> {
    for (;;) {
      const { bytes } = this;
      const length = bytes.indexOf(NEW_LINE);
      if (length >= 0) {
        this.take(length + 1);
        return fromBytes(bytes.subarray(0, length)).replace(/\r$/, "");
      }
      await this.fill();
    }
  }
}
