/** A flow from another node as the socket of a client that stands for one of its clients. */

import { defer } from "../../../base/defer.ts";
import type { ByteReader, Stream } from "../../../base/interfaces.ts";
import { FLOW_PIECE_BYTES, READ_BYTES_MAX } from "../../../base/limits.ts";
import { restWords, type WaitRest } from "../session.ts";
import type { Flow, FlowEvents } from "../../bus/flow.ts";

const NOTHING = new Uint8Array(0);

/** The socket of a proxy client. */
export class FlowStream implements Stream, FlowEvents {
  readonly descriptor = -1;
  readonly localAddress = "";
  readonly isUnix = false;
  readonly isLoopback = false;
  /** Told what the other node says about the client. */
  onNote: (words: readonly string[]) => void = () => {};
  /** Called when the client has been given so many bytes, and with 0 when it sends some. */
  onProgress: ((byteCount: number) => void) | undefined = undefined;
  /** Called when the other node has ended the flow, or the link is lost. */
  onAbandoned: () => void = () => {};
  /** Whether the client is closed for its output limit. */
  isBeyondLimit: () => boolean = () => false;
  /** Why the last command was not run, if it was not. */
  refusal: string | undefined = undefined;
  /** How that command goes on, if it has waited for keys. */
  rest: WaitRest | undefined = undefined;
  /** Pieces that have not been read. */
  readonly #unread: Uint8Array[] = [];
  #reader: ByteReader | undefined = undefined;
  #readBytesMax = 0;
  /** The callback of a `send` that has found no room. */
  #onRoom: ((count: number) => void) | undefined = undefined;

  constructor(readonly flow: Flow, readonly remoteAddress: string) {}

  // -------------------------------------------------------------------- Stream

  receive(reader: ByteReader, bytesMax: number = READ_BYTES_MAX): void {
    this.#reader = reader;
    this.#readBytesMax = bytesMax;
    if (this.#unread.length > 0 || this.flow.isEnded) {
      queueMicrotask(this.#deliverUnread);
    }
  }

  readonly #deliverUnread = (): void => {
    if (this.#reader === undefined) return;
    const piece = this.#unread.shift();
    if (piece !== undefined) this.#deliver(piece);
    else if (this.flow.isEnded) this.#deliver(NOTHING);
  };

  #deliver(piece: Uint8Array): void {
    const reader = this.#reader!;
    this.#reader = undefined;
    if (piece.length > this.#readBytesMax) {
      this.#unread.unshift(piece.slice(this.#readBytesMax));
      piece = piece.subarray(0, this.#readBytesMax);
    }
    this.flow.taken(piece.length);
    reader.take(piece, 0, piece.length);
    this.onProgress?.(piece.length);
  }

  send(
    source: Uint8Array,
    start: number,
    count: number,
    done: (count: number) => void,
  ): void {
    const flow = this.flow;
    // The reader learns of the failure, as the end of the stream.
    if (flow.isEnded) this.#unread.length = 0;
    const sent = flow.isEnded
      ? count
      : flow.offer(source.subarray(start, start + count));
    this.onProgress?.(0);
    if (sent > 0) defer(() => done(sent));
    else this.#onRoom = done;
  }

  read(bytes: Uint8Array): Promise<number> {
    return new Promise((resolve) => {
      const take = (piece: Uint8Array): void => {
        bytes.set(piece);
        resolve(piece.length);
      };
      this.receive({ take }, bytes.length);
    });
  }

  async write(bytes: Uint8Array): Promise<number> {
    // The memory that the bytes are in may move during a wait.
    const piece = bytes.slice(0, FLOW_PIECE_BYTES);
    while (!this.flow.isEnded) {
      const sent = await new Promise<number>((resolve) =>
        this.send(piece, 0, piece.length, resolve)
      );
      if (sent > 0) return sent;
    }
    throw new Error("Broken pipe");
  }

  close(): void {
    const { refusal, rest } = this;
    if (this.isBeyondLimit()) this.flow.end("exceeded");
    else if (refusal === undefined) this.flow.end("closed");
    else this.flow.end("refused", refusal, ...rest ? restWords(rest) : []);
    this.#release();
  }

  // ---------------------------------------------------------------- FlowEvents

  onData(bytes: Uint8Array): void {
    if (bytes.length === 0) return;
    if (this.#reader === undefined || this.#unread.length > 0) {
      this.#unread.push(bytes.slice());
    } else this.#deliver(bytes);
  }

  onRoom(): void {
    const done = this.#onRoom;
    this.#onRoom = undefined;
    if (done !== undefined) queueMicrotask(() => done(0));
  }

  onEnd(): void {
    // Queued first, so that the release does not resume a stalled client.
    queueMicrotask(this.onAbandoned);
    this.#release();
  }

  /** Nobody waits for a flow that has ended. */
  #release(): void {
    queueMicrotask(this.#deliverUnread);
    this.onRoom();
  }
}
