/**
 * The server's side of a WebSocket (RFC 6455) as a byte stream: what its binary messages
 * hold, as it comes. No message is ever gathered, so the peer has to wait while nobody
 * reads, and one that has not logged in takes no memory, however long its messages are.
 */

import { sha1 } from "../base/sha1.ts";
import type { Stream } from "../base/interfaces.ts";
import { writeAll } from "../base/write_all.ts";

/** Bytes of a frame's payload that are copied to be sent. */
const PAYLOAD_BYTES_MAX = 256 * 1024;
/** Bytes of a control frame's payload. */
const CONTROL_BYTES_MAX = 125;
/** Room for the head of a frame, and for all of most. */
const BUFFER_BYTES = 2048;
/** Milliseconds that the peer has to take the last words. */
const CLOSE_MS_MAX = 1000;

const Opcode = {
  Continuation: 0,
  Binary: 2,
  Close: 8,
  Ping: 9,
  Pong: 10,
} as const;
const FINAL = 0x80;
const MASKED = 0x80;

/** Codes by which a peer is told why it is left. */
const NORMAL = 1000;
const PROTOCOL_ERROR = 1002;
const UNSUPPORTED_DATA = 1003;

/** The value of `Sec-WebSocket-Accept` for a client's key. */
export function acceptanceOf(key: string): string {
  const text = `${key}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`;
  return sha1(new TextEncoder().encode(text)).toBase64();
}

/** A whole frame; those of a server are not masked. */
function frameOf(opcode: number, payload: Uint8Array): Uint8Array {
  const { length } = payload;
  const headBytes = length <= CONTROL_BYTES_MAX ? 2 : length < 65536 ? 4 : 10;
  const frame = new Uint8Array(headBytes + length);
  frame[0] = FINAL | opcode;
  const view = new DataView(frame.buffer);
  if (headBytes === 2) frame[1] = length;
  else if (headBytes === 4) {
    frame[1] = 126;
    view.setUint16(2, length);
  } else {
    frame[1] = 127;
    view.setBigUint64(2, BigInt(length));
  }
  frame.set(payload, headBytes);
  return frame;
}

/** Unmasks the binary frames of a connection, and sends each write as one frame. */
export class WebSocketStream implements Stream {
  readonly #inner: Stream;
  /** Bytes that have come and were not looked at are those from `#start` to `#end`. */
  readonly #buffer = new Uint8Array(BUFFER_BYTES);
  #start = 0;
  #end = 0;
  /** Bytes of the payload being read that have not been returned. */
  #payloadBytes = 0;
  readonly #mask = new Uint8Array(4);
  #maskAt = 0;
  #isAtEnd = false;
  /** The last frame that is sent: they go out one after the other. */
  #sending: Promise<void> = Promise.resolve();

  /** @param inner the connection, behind the handshake */
  constructor(inner: Stream) {
    this.#inner = inner;
  }

  get descriptor(): number {
    return this.#inner.descriptor;
  }

  get remoteAddress(): string {
    return this.#inner.remoteAddress;
  }

  get localAddress(): string {
    return this.#inner.localAddress;
  }

  get isUnix(): boolean {
    return this.#inner.isUnix;
  }

  get isLoopback(): boolean {
    return this.#inner.isLoopback;
  }

  async read(bytes: Uint8Array): Promise<number> {
    while (this.#payloadBytes === 0) {
      if (this.#isAtEnd || !await this.#nextFrame()) return 0;
    }
    const length = await this.#readPayload(bytes);
    // Bytes that come while the peer is told of the end are nobody's.
    return this.#isAtEnd ? 0 : length;
  }

  /** Reads of the payload what is there. */
  async #readPayload(bytes: Uint8Array): Promise<number> {
    const part = bytes.subarray(0, this.#payloadBytes);
    let length = Math.min(part.length, this.#end - this.#start);
    if (length === 0) length = await this.#inner.read(part);
    else {
      part.set(this.#buffer.subarray(this.#start, this.#start + length));
      this.#start += length;
    }
    this.#payloadBytes -= length;
    const mask = this.#mask;
    let maskAt = this.#maskAt;
    for (let at = 0; at < length; at++) {
      part[at] ^= mask[maskAt];
      maskAt = maskAt + 1 & 3;
    }
    this.#maskAt = maskAt;
    return length;
  }

  /** Reads frames up to the payload of a message; false if there is no more. */
  async #nextFrame(): Promise<boolean> {
    if (!await this.#gather(2)) return false;
    const [first, second] = this.#buffer.subarray(this.#start);
    const opcode = first & 0x0f;
    const isReserved = (first & 0x70) !== 0;
    if (isReserved || (second & MASKED) === 0) {
      return this.#refuse(PROTOCOL_ERROR);
    }
    let length = second & ~MASKED;
    const lengthBytes = length < 126 ? 0 : length === 126 ? 2 : 8;
    if (!await this.#gather(2 + lengthBytes + 4)) return false;
    const maskStart = this.#start + 2 + lengthBytes;
    if (lengthBytes > 0) {
      length = this.#buffer.subarray(this.#start + 2, maskStart)
        .reduce((sum, byte) => sum * 256 + byte, 0);
    }
    this.#start = maskStart + 4;
    this.#mask.set(this.#buffer.subarray(maskStart, this.#start));
    this.#maskAt = 0;
    if (opcode === Opcode.Binary || opcode === Opcode.Continuation) {
      this.#payloadBytes = length;
      return true;
    }
    if (opcode < Opcode.Close) return this.#refuse(UNSUPPORTED_DATA);
    if (length > CONTROL_BYTES_MAX) return this.#refuse(PROTOCOL_ERROR);
    return await this.#obey(opcode, length);
  }

  /** Does what a control frame asks for; false if it ends the connection. */
  async #obey(opcode: number, length: number): Promise<boolean> {
    this.#payloadBytes = length;
    const payload = new Uint8Array(length);
    for (let at = 0; at < length;) {
      const read = await this.#readPayload(payload.subarray(at));
      if (read === 0) return false;
      at += read;
    }
    if (opcode === Opcode.Close) return this.#refuse(NORMAL);
    // Waited for, so that nobody can have more answers gathered than they read.
    if (opcode === Opcode.Ping) await this.#send(frameOf(Opcode.Pong, payload));
    return true;
  }

  /** Waits until so many bytes are in the buffer; false if they do not come. */
  async #gather(length: number): Promise<boolean> {
    while (this.#end - this.#start < length) {
      this.#buffer.copyWithin(0, this.#start, this.#end);
      this.#end -= this.#start;
      this.#start = 0;
      const read = await this.#inner.read(this.#buffer.subarray(this.#end));
      if (read === 0) return false;
      this.#end += read;
    }
    return true;
  }

  async write(bytes: Uint8Array): Promise<number> {
    if (this.#isAtEnd) throw new Error("the WebSocket is closed");
    const part = bytes.subarray(0, PAYLOAD_BYTES_MAX);
    await this.#send(frameOf(Opcode.Binary, part));
    return part.length;
  }

  #send(frame: Uint8Array): Promise<void> {
    const sending = this.#sending.then(() => writeAll(this.#inner, frame));
    this.#sending = sending;
    return sending;
  }

  /** Tells the peer that this is the end, and why. */
  #refuse(code: number): false {
    if (this.#isAtEnd) return false;
    this.#isAtEnd = true;
    const timer = setTimeout(() => this.#inner.close(), CLOSE_MS_MAX);
    this.#send(frameOf(Opcode.Close, Uint8Array.of(code >> 8, code & 0xff)))
      .catch(() => {})
      .finally(() => {
        clearTimeout(timer);
        this.#inner.close();
      });
    return false;
  }

  close(): void {
    this.#refuse(NORMAL);
  }
}
