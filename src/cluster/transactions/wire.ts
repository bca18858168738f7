/** Messages over a flow, each as `<length>:<bytes>`. Those of one turn leave together. */

import { defer } from "../../base/defer.ts";
import { latin1FromBytes, writeLatin1 } from "../../base/latin1.ts";
import { TRANSACTION_BYTES_MAX } from "../../base/limits.ts";
import type { Flow, FlowEvents } from "../bus/flow.ts";
import { type Codec, CodecError, decode } from "./codec.ts";
import type { Numbered } from "./messages.ts";

/** Flows of this kind carry transactions. */
export const TRANSACTION_FLOWS = "transactions";

/** A message has the transaction's bytes, and a few for each argument. */
const MESSAGE_BYTES_MAX = 1.5 * TRANSACTION_BYTES_MAX;
const HEADER_BYTES_MAX = 10;
/** Longer messages are not joined, and ask for room before they are received. */
export const SHORT_BYTES_MAX = 64 * 1024;

/** The number with which a message begins is within so many bytes. */
const NUMBER_BYTES_MAX = 17;

/** Messages become bytes here, piece by piece, since a flow copies what it takes. */
const staging = new Uint8Array(SHORT_BYTES_MAX);

/** One end of a connection that delivers messages in order. */
export interface Port<Message> {
  /** @param onSent is called when it takes no more memory here */
  send(message: Numbered<Message>, onSent?: () => void): void;
  close(): void;
}

/** The user of a {@linkcode Wire}. */
export interface WireEvents<Message> {
  onMessage(message: Message): void;
  /** Called once, unless the user has closed the wire. */
  onEnd(): void;
  /** A long message with this number begins. If this returns another, the first is skipped. */
  decline?(number: number, bytes: number): Message | undefined;
}

/** Encodes and decodes the messages of one flow. Anything invalid ends the flow. */
export class Wire<Sent, Received> implements FlowEvents {
  /** To be set before anything else. */
  flow!: Flow;
  #gathered = "";
  /** Texts that go before it. */
  readonly #unsent: string[] = [];
  #unread = "";
  /** The length of the message that `#unread` begins with; negative before its header. */
  #neededBytes = -1;
  /** What is still to come of a message that was declined. */
  #skippedBytes = 0;
  readonly #onSent: (() => void)[] = [];

  /** @param hasRoom whether the JavaScript heap has room for so many bytes */
  constructor(
    readonly sent: Codec<Sent>,
    readonly received: Codec<Received>,
    readonly events: WireEvents<Received>,
    readonly hasRoom: (bytes: number) => boolean,
  ) {}

  send(message: Sent, onSent?: () => void): void {
    if (onSent !== undefined) this.#onSent.push(onSent);
    const text = this.sent.write(message);
    if (this.#gathered === "") defer(this.#flush);
    this.#gathered += `${text.length}:${text}`;
    if (this.#gathered.length > SHORT_BYTES_MAX) this.#seal();
  }

  close(): void {
    this.flow.end();
  }

  #seal(): void {
    if (this.#gathered === "") return;
    this.#unsent.push(this.#gathered);
    this.#gathered = "";
  }

  readonly #flush = (): void => {
    const unsent = this.#unsent;
    this.#seal();
    while (unsent.length > 0) {
      const piece = unsent[0].slice(0, staging.length);
      writeLatin1(piece, staging, 0);
      const sent = this.flow.offer(staging.subarray(0, piece.length));
      if (sent === unsent[0].length) unsent.shift();
      else unsent[0] = unsent[0].slice(sent);
      if (sent < piece.length) return;
    }
    while (this.#onSent.length > 0) this.#onSent.pop()!();
  };

  /** The next complete message. Throws `CodecError`. */
  #next(): Received | undefined {
    if (this.#neededBytes < 0) {
      if (!this.#readHeader()) return undefined;
      const substitute = this.#neededBytes > SHORT_BYTES_MAX && this.#admit();
      if (substitute) return substitute;
    }
    const length = this.#neededBytes;
    if (this.#unread.length < length) return undefined;
    const text = this.#unread.slice(0, length);
    this.#unread = this.#unread.slice(length);
    this.#neededBytes = -1;
    return decode(this.received, text);
  }

  #readHeader(): boolean {
    const colon = this.#unread.indexOf(":");
    if (colon < 0 && this.#unread.length < HEADER_BYTES_MAX) return false;
    const length = colon > 0 ? Number(this.#unread.slice(0, colon)) : NaN;
    const isValid = Number.isInteger(length) && length > 0 &&
      length <= MESSAGE_BYTES_MAX;
    if (!isValid) throw new CodecError("invalid message length");
    const lacksNumber = this.#unread.length <= colon + NUMBER_BYTES_MAX;
    if (length > SHORT_BYTES_MAX && lacksNumber) return false;
    this.#unread = this.#unread.slice(colon + 1);
    this.#neededBytes = length;
    return true;
  }

  /** Finds room for a long message, or skips it and returns its substitute. */
  #admit(): Received | undefined {
    const length = this.#neededBytes;
    const number = Number.parseInt(this.#unread.slice(0, NUMBER_BYTES_MAX));
    const substitute = this.events.decline?.(number, length);
    if (substitute !== undefined) {
      this.#skippedBytes = Math.max(0, length - this.#unread.length);
      this.#unread = this.#unread.slice(length);
      this.#neededBytes = -1;
      return substitute;
    }
    // The pieces, the joined text, and what is made of it.
    if (this.hasRoom(3 * length)) return undefined;
    throw new CodecError("no memory for a message");
  }

  // ---------------------------------------------------------------- FlowEvents

  onData(bytes: Uint8Array): void {
    const skipped = Math.min(this.#skippedBytes, bytes.length);
    this.#skippedBytes -= skipped;
    this.#unread += latin1FromBytes(skipped ? bytes.subarray(skipped) : bytes);
    this.flow.taken(bytes.length);
    while (!this.flow.isEnded) {
      let message: Received | undefined;
      try {
        message = this.#next();
      } catch (error) {
        if (!(error instanceof CodecError)) throw error;
        this.flow.end(error.message);
        return this.events.onEnd();
      }
      if (message === undefined) return;
      this.events.onMessage(message);
    }
  }

  onRoom(): void {
    this.#flush();
  }

  onEnd(): void {
    this.events.onEnd();
  }
}
