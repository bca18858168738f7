/**
 * A connection on which many commands are under way at a time. Replies come in the
 * order of the requests. Commands are kept until they are answered, so that whoever
 * sent them can tell what may have been lost.
 */

import { fromBytes, type Text, toText } from "../../base/byte_string.ts";
import type { Stream } from "../../base/interfaces.ts";
import { Queue } from "../../base/queue.ts";
import {
  frameBytesMax,
  type Part,
  writeFrame,
} from "../../base/resp/encoder.ts";
import {
  bulkOf,
  elementsOf,
  isError,
  lineOf,
  ReplyScanner,
} from "../../base/resp/replies.ts";

const BLOCK_BYTES = 256 * 1024;
const INPUT_BYTES = 64 * 1024;
/** A larger buffer, for a long reply, is given back when that has been taken. */
const INPUT_BYTES_KEPT = 4 * 1024 * 1024;
const PUSH = 0x3e;

/** Commands that are sent together. */
export interface Request {
  /** RESP of them, as it is kept for sending. */
  readonly bytes: Uint8Array;
  /** Replies that are to come. */
  repliesLeft: number;
  /** Takes the next reply, which is valid during the call. */
  onReply(reply: Uint8Array): void;
  /** The connection is gone: nobody knows which of the commands were run. */
  onLost(): void;
}

/** Events of a connection besides replies. */
export interface PipelineEvents {
  /** A message that nobody asked for just now (RESP3), valid during the call. */
  onPush?(message: Uint8Array): void;
  /** After `onLost` of all requests. */
  onLost?(reason: string): void;
}

/** Bytes of a block that are to be sent. */
interface Segment {
  readonly block: Uint8Array<ArrayBuffer>;
  start: number;
  end: number;
}

/** Sends requests without waiting, and passes each its undecoded replies. */
export class Pipeline {
  readonly #stream: Stream;
  readonly #events: PipelineEvents;
  #segments: Segment[] = [];
  #isSending = false;
  #requests = new Queue<Request>();
  #latest: Request | undefined = undefined;
  #pendingBytes = 0;
  #isClosed = false;
  #onRoom: (() => void)[] = [];
  /** Bytes that have come so far: a connection on which that stands still is of no use. */
  receivedBytes = 0;

  constructor(stream: Stream, events: PipelineEvents = {}) {
    this.#stream = stream;
    this.#events = events;
    this.#receive().catch(this.#fail);
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Bytes of commands that have not been answered. */
  get pendingBytes(): number {
    return this.#pendingBytes;
  }

  get pendingRequests(): number {
    return this.#requests.length;
  }

  /** The request that was answered last. */
  get latest(): Request | undefined {
    return this.#latest;
  }

  // ---------------------------------------------------------------- sending

  /** Adds commands to what is to be sent. Their bytes, which stay, belong to the next request. */
  write(...commands: readonly (readonly Part[])[]): Uint8Array<ArrayBuffer> {
    const bytesMax = commands.reduce(
      (sum, parts) => sum + frameBytesMax(parts),
      0,
    );
    const segment = this.#room(bytesMax);
    const start = segment.end;
    for (const parts of commands) {
      segment.end = writeFrame(segment.block, segment.end, parts);
    }
    return segment.block.subarray(start, segment.end);
  }

  /** `write`, of commands that are RESP already. */
  copy(...commands: readonly Uint8Array[]): Uint8Array<ArrayBuffer> {
    const length = commands.reduce((sum, bytes) => sum + bytes.length, 0);
    const segment = this.#room(length);
    const start = segment.end;
    for (const bytes of commands) {
      segment.block.set(bytes, segment.end);
      segment.end += bytes.length;
    }
    return segment.block.subarray(start, segment.end);
  }

  #room(length: number): Segment {
    const last = this.#segments.at(-1);
    if (last !== undefined && last.end + length <= last.block.length) {
      return last;
    }
    const block = new Uint8Array(Math.max(BLOCK_BYTES, length));
    const segment = { block, start: 0, end: 0 };
    this.#segments.push(segment);
    return segment;
  }

  /** Sends the request whose bytes were written last. */
  send(request: Request): void {
    if (this.#isClosed) return request.onLost();
    this.#requests.push(request);
    this.#pendingBytes += request.bytes.length;
    if (this.#isSending) return;
    this.#isSending = true;
    queueMicrotask(() => this.#sendAll().catch(this.#fail));
  }

  /** Sends commands that have one reply in all. `take` gets undefined if the connection is lost. */
  call(
    commands: readonly (readonly Part[])[],
    take: (reply?: Uint8Array) => void = () => {},
  ): void {
    const bytes = this.write(...commands);
    this.send({ bytes, repliesLeft: 1, onReply: take, onLost: take });
  }

  /** A copy of the reply to one command; undefined if the connection is lost. */
  ask(command: readonly Part[]): Promise<Uint8Array | undefined> {
    return new Promise((resolve) =>
      this.call([command], (reply) => resolve(reply?.slice()))
    );
  }

  async #sendAll(): Promise<void> {
    while (!this.#isClosed) {
      const segment = this.#segments[0];
      if (segment.start < segment.end) {
        const bytes = segment.block.subarray(segment.start, segment.end);
        segment.start += await this.#stream.write(bytes);
      } else if (this.#segments.length > 1) this.#segments.shift();
      else break;
    }
    this.#isSending = false;
  }

  /** Resolves when fewer bytes than that are without an answer, or the connection is gone. */
  async drain(bytesMax: number): Promise<void> {
    while (!this.#isClosed && this.#pendingBytes > bytesMax) {
      await new Promise<void>((resolve) => this.#onRoom.push(resolve));
    }
  }

  // -------------------------------------------------------------- receiving

  async #receive(): Promise<void> {
    const scanner = new ReplyScanner();
    let input = new Uint8Array(INPUT_BYTES);
    let start = 0;
    let scanned = 0;
    let end = 0;
    while (!this.#isClosed) {
      if (end === input.length) {
        const rest = input.subarray(start, end);
        const isLong = rest.length > input.length / 2;
        const isWasteful = !isLong && input.length > INPUT_BYTES_KEPT;
        const larger = isLong
          ? new Uint8Array(2 * input.length)
          : isWasteful
          ? new Uint8Array(Math.max(INPUT_BYTES, 2 * rest.length))
          : input;
        larger.set(rest);
        input = larger;
        scanned -= start;
        end -= start;
        start = 0;
      }
      const read = await this.#stream.read(input.subarray(end));
      if (read === 0) throw new Error("connection closed by peer");
      this.receivedBytes += read;
      end += read;
      for (;;) {
        const next = scanner.scan(input.subarray(0, end), scanned);
        scanned = next < 0 ? end : next;
        if (next < 0) break;
        this.#take(input.subarray(start, next));
        start = next;
      }
      if (start === end) start = scanned = end = 0;
      this.#makeRoom();
    }
  }

  #take(reply: Uint8Array): void {
    if (reply[0] === PUSH) return this.#events.onPush?.(reply);
    const request = this.#requests.first;
    if (request === undefined) throw new Error("unsolicited reply");
    request.repliesLeft--;
    if (request.repliesLeft === 0) {
      this.#pendingBytes -= request.bytes.length;
      this.#latest = this.#requests.shift();
    }
    request.onReply(reply);
  }

  #makeRoom(): void {
    const waiting = this.#onRoom;
    this.#onRoom = [];
    for (const resolve of waiting) resolve();
  }

  // ------------------------------------------------------------------ ending

  readonly #fail = (error?: Error) => this.close(`${error?.message ?? error}`);

  close(reason = "no longer needed"): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#stream.close();
    const lost = this.#requests;
    this.#requests = new Queue();
    this.#latest = undefined;
    this.#pendingBytes = 0;
    for (const request of lost) request.onLost();
    this.#events.onLost?.(reason);
    this.#makeRoom();
  }
}

/** The text of a reply that is an error. */
export function errorIn(reply: Uint8Array | undefined): Text | undefined {
  return reply && isError(reply) ? toText(lineOf(reply)) : undefined;
}

/**
 * The first error among the replies that EXEC passes on, or of EXEC itself. A
 * transaction that has not been run is an error, too.
 */
export function errorWithin(reply: Uint8Array): Text | undefined {
  if (isError(reply)) return errorIn(reply);
  const elements = elementsOf(reply);
  if (elements === undefined) return "the transaction was not run";
  return errorIn(elements.find(isError));
}

/** The cursor and the names in a reply to SCAN. */
export function scanPageOf(
  reply: Uint8Array,
): [cursor: string, names: Uint8Array[]] {
  const [cursor, names] = elementsOf(reply)!;
  return [
    fromBytes(bulkOf(cursor)!),
    elementsOf(names)!.map((name) => bulkOf(name)!),
  ];
}
