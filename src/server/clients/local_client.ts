/**
 * A client in the server's own thread, for the library and the REST API. Its commands and
 * replies are RESP like all others, so limits, rights and forwarding need nothing of their own.
 */

import { concatenated } from "../../base/byte_string.ts";
import type { ByteReader, Peer, Stream } from "../../base/interfaces.ts";
import { Queue } from "../../base/queue.ts";
import {
  frameBytesMax,
  type Part,
  writeFrame,
} from "../../base/resp/encoder.ts";
import { ReplyScanner } from "../../base/resp/replies.ts";
import type { Client } from "../../framework/client.ts";
import type { Server } from "../server.ts";
import type { Connection } from "./connection.ts";
import { defer } from "../../base/defer.ts";

/** What a local client needs of the server. */
export type LocalHost = Pick<
  Server,
  "afterWaitingEvents" | "clients" | "lifecycle"
>;

export type Commands = readonly (readonly Part[])[];

/** Commands that wait for their replies. Its methods run within the server's turn. */
export interface Request {
  repliesLeft: number;
  /**
   * Takes the next reply, which is valid during the call. Until a result resolves, no more come, and
   * the reply stays where it is in the core's memory, unless the client is closed.
   */
  onReply(reply: Uint8Array): Promise<void> | void;
  /** The client is closed, and nobody knows which of the commands have run. */
  onLost(): void;
}

const PUSH = 0x3e;
/** The most bytes that are handed over at once, as by a socket. */
const PIECE_BYTES = 256 * 1024;
/** For commands that the server takes at once, which copies them. */
const scratch = new Uint8Array(16 * 1024);

const LOOPBACK: Peer = {
  remoteAddress: "127.0.0.1:0",
  localAddress: "127.0.0.1:0",
  isLoopback: true,
};

export class LocalClient {
  /** Undefined if the server has refused it. */
  readonly client: Client | undefined;
  /** The error with which the server has refused or closed it, if any. */
  lastWords: Uint8Array | undefined = undefined;
  isClosed = false;
  /** Called after `onLost` of all requests. */
  onClose: () => void = () => {};
  /** See `Stream.onPause`. */
  onPause: () => void = () => {};
  /** Takes all output in place of the requests. The bytes are valid during the call. */
  onOutput: ((bytes: Uint8Array) => void) | undefined = undefined;
  /** Asked before output is taken, with the length of a new block. Until a result resolves, that stays in the core's memory. */
  whenRoom: (bytes: number) => Promise<void> | undefined = () => undefined;
  /** Whether such a wait is the fault of whoever gets the output. */
  isStalled: () => boolean = () => true;
  readonly #server: LocalHost;
  readonly #requests = new Queue<Request>();
  readonly #scanner = new ReplyScanner();
  /** Commands that the server has not taken yet, and the pieces of an incomplete reply. */
  readonly #input = new Queue<Uint8Array>();
  #pieces: Uint8Array[] = [];
  /** The long buffers that `post` has made for that input. They are freed without waiting for the garbage collector. */
  readonly #longFrames = new WeakSet<ArrayBufferLike>();
  #reader: ByteReader | undefined = undefined;
  /** The input waits for this. */
  #delay: Promise<void> | undefined = undefined;
  /** Tells the server that its last replies are sent. */
  #done: ((count: number) => void) | undefined = undefined;
  #sentBytes = 0;
  #isPosting = false;
  /** A part of the block that is being sent waits for room. */
  #isHolding = false;

  constructor(server: LocalHost, isOwner: boolean, peer: Peer = LOOPBACK) {
    this.#server = server;
    const stream: Stream = {
      ...peer,
      descriptor: -1,
      isUnix: false,
      receive: (reader) => {
        this.#reader = reader;
        // The server's other clients and its cron come first.
        if (!this.#input.isEmpty) server.afterWaitingEvents(this.#feed);
      },
      send: (source, start, count, done) =>
        this.#take(source.subarray(start, start + count), done),
      // Only a refusal and the data for a replica use these two.
      read: () => Promise.resolve(0),
      write: async (bytes) => {
        if (this.onOutput === undefined) this.lastWords = bytes.slice();
        else this.onOutput(bytes);
        await this.whenRoom(0);
        return bytes.length;
      },
      onPause: () => this.onPause(),
      isDelayed: () => this.#isHolding && !this.isStalled(),
      close: () => this.#end(),
    };
    this.client = server.clients.accept(stream, isOwner ? "owner" : undefined);
  }

  get isIdle(): boolean {
    return this.#requests.isEmpty;
  }

  /** Whether the server has yet to take some commands. */
  get hasInput(): boolean {
    return !this.#input.isEmpty;
  }

  get #connection(): Connection | undefined {
    return this.client && this.#server.clients.connections.get(this.client.id);
  }

  /** Whether all that its commands have replied so far has been taken. */
  get hasReplied(): boolean {
    const connection = this.#connection;
    return !connection ||
      !this.#isHolding && !connection.isInTurn && !connection.hasUnsentReplies;
  }

  /** Takes back the bytes of `send` whose commands have not begun, and returns their count. */
  withdraw(): number {
    const connection = this.#connection;
    if (connection === undefined || connection.isInTurn) return 0;
    let bytes = connection.dropQuery();
    while (!this.#input.isEmpty) bytes += this.#input.shift().length;
    return bytes;
  }

  /** Runs commands now if the server can, or after `delay` and those before them. */
  post(commands: Commands, request: Request, delay?: Promise<void>): void {
    if (this.isClosed) return request.onLost();
    if (delay !== undefined && delay !== this.#delay) this.#waitFor(delay);
    let bytesMax = 0;
    for (const parts of commands) bytesMax += frameBytesMax(parts);
    const isNow = this.#reader !== undefined && this.#input.isEmpty &&
      this.#delay === undefined;
    const isShort = isNow && bytesMax <= scratch.length;
    const bytes = isShort ? scratch : new Uint8Array(bytesMax);
    let end = 0;
    for (const parts of commands) end = writeFrame(bytes, end, parts);
    this.#requests.push(request);
    if (isShort) return this.#handOver(bytes, end);
    if (end > PIECE_BYTES) this.#longFrames.add(bytes.buffer);
    this.send(bytes.subarray(0, end));
  }

  /** Passes on RESP, which must stay as it is. Its replies need a request, or `onOutput`. */
  send(bytes: Uint8Array): void {
    const isFirst = this.#input.isEmpty;
    for (let at = 0; at < bytes.length && !this.isClosed; at += PIECE_BYTES) {
      this.#input.push(bytes.subarray(at, at + PIECE_BYTES));
    }
    if (isFirst) this.#feed();
  }

  #waitFor(delay: Promise<void>): void {
    this.#delay = delay;
    delay.then(() => {
      if (this.#delay === delay) this.#delay = undefined;
      this.#feed();
    });
  }

  /** Hands over as much of the input as one read of a socket would. */
  readonly #feed = (): void => {
    const input = this.#input;
    if (this.#reader === undefined || this.#delay !== undefined) return;
    const pieces: Uint8Array[] = [];
    for (let bytes = 0; bytes < PIECE_BYTES && !input.isEmpty;) {
      bytes += input.first!.length;
      pieces.push(input.shift());
    }
    if (pieces.length === 0) return;
    const bytes = pieces.length === 1 ? pieces[0] : concatenated(pieces);
    this.#handOver(bytes, bytes.length);
    for (const { buffer } of pieces) {
      const isTaken = input.first?.buffer !== buffer;
      if (isTaken && this.#longFrames.delete(buffer)) {
        (buffer as ArrayBuffer).transfer(0);
      }
    }
  };

  #handOver(bytes: Uint8Array, count: number): void {
    const reader = this.#reader!;
    this.#reader = undefined;
    this.#isPosting = true;
    try {
      reader.take(bytes, 0, count);
      this.#server.clients.endRound();
    } catch (error) {
      this.#server.lifecycle.crash("uncaught exception", error);
    }
    this.#isPosting = false;
    this.#acknowledge();
  }

  #take(bytes: Uint8Array, done: (count: number) => void): void {
    let room = this.whenRoom(bytes.length);
    if (room !== undefined) return this.#hold(room, done, 0);
    this.onOutput?.(bytes);
    let start = this.onOutput === undefined ? 0 : bytes.length;
    while (start < bytes.length && !this.isClosed) {
      const end = this.#scanner.scan(bytes, start);
      if (end < 0) {
        this.#pieces.push(bytes.slice(start));
        break;
      }
      let reply = end - start === bytes.length
        ? bytes
        : bytes.subarray(start, end);
      if (this.#pieces.length > 0) {
        reply = concatenated([...this.#pieces, reply]);
        this.#pieces = [];
      }
      room = this.#answer(reply);
      if (end < bytes.length) room ??= this.whenRoom(0);
      if (room !== undefined) return this.#hold(room, done, end);
      start = end;
    }
    this.#done = done;
    this.#sentBytes = bytes.length;
    if (!this.#isPosting) defer(this.#acknowledge);
  }

  /** When there is room, the server sends the bytes behind `takenBytes` again. */
  #hold(
    room: Promise<void>,
    done: (count: number) => void,
    takenBytes: number,
  ): void {
    this.#isHolding = true;
    room.then(() => {
      this.#isHolding = false;
      done(takenBytes);
    });
  }

  #answer(reply: Uint8Array): Promise<void> | undefined {
    const request = this.#requests.first;
    // An invalidation, after HELLO 3 and CLIENT TRACKING, is nobody's reply.
    if (request === undefined || reply[0] === PUSH) return undefined;
    if (--request.repliesLeft === 0) this.#requests.shift();
    return request.onReply(reply) ?? undefined;
  }

  readonly #acknowledge = (): void => {
    const done = this.#done;
    this.#done = undefined;
    done?.(this.#sentBytes);
  };

  #end(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.#reader = undefined;
    while (!this.#input.isEmpty) this.#input.shift();
    while (!this.#requests.isEmpty) this.#requests.shift().onLost();
    this.onClose();
  }

  /** Not to be called by a request's methods. */
  close(): void {
    if (!this.isClosed) this.client?.port.close();
  }
}
