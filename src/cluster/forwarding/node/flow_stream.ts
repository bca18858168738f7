/** A flow from another node as the socket of a client that stands for one of its clients. */

import type { Stream } from "../../../base/interfaces.ts";
import { FLOW_PIECE_BYTES } from "../../../base/limits.ts";
import { restWords, type WaitRest } from "../session.ts";
import type { Flow, FlowEvents } from "../../bus/flow.ts";

interface PendingRead {
  readonly bytes: Uint8Array;
  readonly resolve: (count: number) => void;
}

interface PendingWrite {
  /** A copy: the memory that the bytes were in may move meanwhile. */
  readonly bytes: Uint8Array;
  readonly resolve: (count: number) => void;
  readonly reject: (error: Error) => void;
}

/** See the top of the file. */
export class FlowStream implements Stream, FlowEvents {
  readonly descriptor = -1;
  readonly remoteAddress: string;
  readonly localAddress = "";
  readonly isUnix = false;
  readonly isLoopback = false;
  /** Told what the other node says about the client. */
  onNote: (words: readonly string[]) => void = () => {};
  /** Why the last command was not run, if it was not. */
  refusal: string | undefined = undefined;
  /** How that command goes on, if it has waited for keys. */
  rest: WaitRest | undefined = undefined;
  readonly #flow: Flow;
  /** Pieces that have not been read. */
  readonly #unread: Uint8Array[] = [];
  #read: PendingRead | undefined = undefined;
  #write: PendingWrite | undefined = undefined;

  constructor(flow: Flow, remoteAddress: string) {
    this.#flow = flow;
    this.remoteAddress = remoteAddress;
  }

  // -------------------------------------------------------------------- Stream

  read(bytes: Uint8Array): Promise<number> {
    const [piece] = this.#unread;
    if (piece === undefined) {
      if (this.#flow.isEnded) return Promise.resolve(0);
      return new Promise((resolve) => this.#read = { bytes, resolve });
    }
    const count = this.#give(piece, bytes);
    if (count === piece.length) this.#unread.shift();
    else this.#unread[0] = piece.subarray(count);
    return Promise.resolve(count);
  }

  /** Copies what there is room for; that is in the other node's way no more. */
  #give(piece: Uint8Array, bytes: Uint8Array): number {
    const given = piece.length > bytes.length
      ? piece.subarray(0, bytes.length)
      : piece;
    bytes.set(given);
    this.#flow.taken(given.length);
    return given.length;
  }

  write(bytes: Uint8Array): Promise<number> {
    if (this.#flow.isEnded) return Promise.reject(new Error("Broken pipe"));
    const sent = this.#flow.offer(bytes);
    if (sent > 0) return Promise.resolve(sent);
    const copy = bytes.slice(0, FLOW_PIECE_BYTES);
    return new Promise((resolve, reject) =>
      this.#write = { bytes: copy, resolve, reject }
    );
  }

  close(): void {
    const { refusal, rest } = this;
    if (refusal === undefined) this.#flow.end("closed");
    else this.#flow.end("refused", refusal, ...rest ? restWords(rest) : []);
    this.#release();
  }

  // ---------------------------------------------------------------- FlowEvents

  onData(bytes: Uint8Array): void {
    const read = this.#read;
    if (read === undefined) {
      this.#unread.push(bytes.slice());
      return;
    }
    this.#read = undefined;
    const count = this.#give(bytes, read.bytes);
    if (count < bytes.length) this.#unread.push(bytes.slice(count));
    read.resolve(count);
  }

  onRoom(): void {
    const write = this.#write;
    if (write === undefined) return;
    const sent = this.#flow.offer(write.bytes);
    if (sent === 0) return;
    this.#write = undefined;
    write.resolve(sent);
  }

  onEnd(): void {
    this.#release();
  }

  /** Nobody waits for a flow that has ended. */
  #release(): void {
    this.#read?.resolve(0);
    this.#read = undefined;
    this.#write?.reject(new Error("Broken pipe"));
    this.#write = undefined;
  }
}
