/**
 * A TCP connection between simulated machines. Bytes of one direction arrive in
 * their order, in pieces of any length; so many may be on their way or unread, and
 * writes wait beyond. It may break at any moment: what was under way is lost, and
 * each side learns of it when it does.
 */

import { Buffer } from "node:buffer";
import type { Stream } from "../../../src/base/interfaces.ts";
import type { SeededRandom } from "../random.ts";
import type { Actor, VirtualTime } from "./time.ts";

/** After this long without an answer a kernel gives a connection up. */
const RETRANSMISSION_MS_MAX = 924_600;

/** One way between two machines, as connections see it. */
export interface Line {
  /** Bytes that may be on their way or unread. */
  readonly windowBytes: number;
  /** Longest piece that arrives at once. */
  readonly pieceBytesMax: number;
  /** Has `arrive` called when the next segment is there. */
  carry(arrive: () => void, bytes: number): void;
}

type Segment =
  | { readonly kind: "data"; readonly bytes: Uint8Array }
  /** The peer has read so many bytes. */
  | { readonly kind: "room"; readonly byteCount: number }
  | { readonly kind: "open" | "opened" | "refused" | "end" | "reset" };

interface PendingRead {
  readonly bytes: Uint8Array;
  readonly resolve: (count: number) => void;
  readonly reject: (error: Error) => void;
}

interface PendingWrite extends PendingRead {
  /** The part that was taken, to see that nobody changes it before it is sent. */
  taken: Uint8Array | undefined;
}

/** Sides of a connection that hear of its opening. */
export interface Handshake {
  /** At the server's side: whether somebody takes the connection. */
  accept(stream: SimulatedStream): boolean;
  /** At the client's side. */
  onAnswer(isAccepted: boolean): void;
}

/** One end of a connection. */
export class SimulatedStream implements Stream {
  readonly isUnix = false;
  readonly isLoopback: boolean;
  isClosed = false;
  /** Process that has this end open. */
  actor: Actor | undefined = undefined;
  peer!: SimulatedStream;
  readonly #connection: SimulatedConnection;
  readonly #line: Line;
  /** Segments to the peer, in order. */
  readonly #underWay: Segment[] = [];
  readonly #incoming: Uint8Array[] = [];
  #hasEnded = false;
  #isBroken = false;
  #read: PendingRead | undefined = undefined;
  #isWaking = false;
  readonly #writes: PendingWrite[] = [];
  #unreadBytes = 0;

  constructor(
    connection: SimulatedConnection,
    line: Line,
    readonly descriptor: number,
    readonly localAddress: string,
    readonly remoteAddress: string,
  ) {
    this.#connection = connection;
    this.#line = line;
    this.isLoopback = remoteAddress.startsWith("127.");
  }

  // ---------------------------------------------------------- the application

  read(bytes: Uint8Array): Promise<number> {
    return new Promise((resolve, reject) => {
      if (this.#read !== undefined) reject(new Error("read twice at a time"));
      this.#read = { bytes, resolve, reject };
      this.#wakeReader();
    });
  }

  write(bytes: Uint8Array): Promise<number> {
    return new Promise((resolve, reject) => {
      this.#writes.push({ bytes, resolve, reject, taken: undefined });
      this.#writeOn();
    });
  }

  close(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.#send({ kind: this.#incoming.length > 0 ? "reset" : "end" });
    this.#failAll("Bad resource ID");
  }

  /** The machine has lost its power: the end is gone, and nobody is told. */
  vanish(): void {
    this.isClosed = true;
  }

  #wakeReader(): void {
    const isReady = this.#incoming.length > 0 || this.#hasEnded ||
      this.#isBroken || this.isClosed;
    if (this.#read === undefined || !isReady || this.#isWaking) return;
    this.#isWaking = true;
    this.#connection.time.schedule(0, this.actor, () => {
      this.#isWaking = false;
      const read = this.#read;
      if (read === undefined) return;
      this.#read = undefined;
      if (this.isClosed) read.reject(new Error("Bad resource ID"));
      else if (this.#isBroken) {
        read.reject(new Error("Connection reset by peer"));
      } else read.resolve(this.#takeIncoming(read.bytes));
    });
  }

  #takeIncoming(target: Uint8Array): number {
    let count = 0;
    while (count < target.length && this.#incoming.length > 0) {
      const [piece] = this.#incoming;
      const part = piece.subarray(0, target.length - count);
      target.set(part, count);
      count += part.length;
      if (part.length === piece.length) this.#incoming.shift();
      else this.#incoming[0] = piece.subarray(part.length);
    }
    if (count > 0) this.#send({ kind: "room", byteCount: count });
    return count;
  }

  /** Takes as much of the next write as there is room for. */
  #writeOn(): void {
    const [write] = this.#writes;
    if (write === undefined || write.taken !== undefined) return;
    if (this.isClosed || this.#isBroken) return this.#failAll("Broken pipe");
    const { time, random } = this.#connection;
    // A test may have made the window smaller than what is on its way.
    const room = Math.max(0, this.#line.windowBytes - this.#unreadBytes);
    const countMax = Math.min(room, write.bytes.length);
    if (countMax === 0 && write.bytes.length > 0) return;
    const count = random.chance(0.1) ? random.integer(1, countMax) : countMax;
    const taken = write.bytes.slice(0, count);
    write.taken = taken;
    this.#unreadBytes += count;
    this.#sendPieces(taken);
    time.schedule(0, this.actor, () => {
      if (this.#writes[0] !== write) return;
      this.#writes.shift();
      if (isChanged(write.bytes, taken)) {
        time.fail(new Error("bytes were changed while they were written"));
      }
      write.resolve(count);
      this.#writeOn();
    });
  }

  #sendPieces(bytes: Uint8Array): void {
    const { random } = this.#connection;
    const { pieceBytesMax } = this.#line;
    for (let start = 0; start < bytes.length;) {
      const lengthMax = random.chance(0.2) ? 8 : pieceBytesMax;
      const end = start + random.integer(1, lengthMax);
      this.#send({ kind: "data", bytes: bytes.subarray(start, end) });
      start = end;
    }
  }

  #failAll(reason: string): void {
    this.#wakeReader();
    const writes = this.#writes.splice(0);
    if (writes.length === 0) return;
    this.#connection.time.schedule(0, this.actor, () => {
      for (const { reject } of writes) reject(new Error(reason));
    });
  }

  // --------------------------------------------------------------- the kernel

  /** Begins the connection from this side. */
  open(): void {
    this.#send({ kind: "open" });
  }

  #send(segment: Segment): void {
    if (this.#connection.isCut) return;
    this.#underWay.push(segment);
    const byteCount = segment.kind === "data" ? segment.bytes.length : 0;
    this.#line.carry(() => {
      const next = this.#underWay.shift();
      if (next !== undefined) this.peer.#take(next);
    }, byteCount);
  }

  /** Something has arrived at this end's machine. */
  #take(segment: Segment): void {
    const connection = this.#connection;
    connection.note(this, segment.kind, bytesOf(segment));
    switch (segment.kind) {
      case "open":
        if (connection.handshake.accept(this)) this.#send({ kind: "opened" });
        else this.#send({ kind: "refused" });
        return;
      case "opened":
        // Nobody waits for it any more.
        if (this.isClosed) this.#send({ kind: "reset" });
        else connection.handshake.onAnswer(true);
        return;
      case "refused":
        this.isClosed = true;
        connection.handshake.onAnswer(false);
        return;
      case "data":
        if (this.isClosed) return this.#send({ kind: "reset" });
        this.#incoming.push(segment.bytes);
        return this.#wakeReader();
      case "room":
        this.#unreadBytes -= segment.byteCount;
        return this.#writeOn();
      case "end":
        this.#hasEnded = true;
        return this.#wakeReader();
      case "reset":
        return this.reset();
    }
  }

  /** This side learns that the connection is broken. */
  reset(): void {
    this.#isBroken = true;
    this.#failAll("Connection reset by peer");
  }

  /** Loses what is on its way to the peer. */
  loseAll(): void {
    this.#underWay.length = 0;
  }
}

/** False if the memory has moved, as that of the core may: then it cannot be told. */
function isChanged(bytes: Uint8Array, taken: Uint8Array): boolean {
  return bytes.length >= taken.length &&
    Buffer.compare(taken, bytes.subarray(0, taken.length)) !== 0;
}

const NO_BYTES = new Uint8Array(0);

/** Bytes of what is too frequent to be shown; undefined for events. */
function bytesOf(segment: Segment): Uint8Array | undefined {
  if (segment.kind === "data") return segment.bytes;
  return segment.kind === "room" ? NO_BYTES : undefined;
}

/** Dependencies of a connection. */
export interface ConnectionWorld {
  readonly time: VirtualTime;
  readonly random: SeededRandom;
  /** Adds to the history of the world. */
  note(event: string, bytes?: Uint8Array): void;
}

/** Both ends. */
export class SimulatedConnection {
  readonly time: VirtualTime;
  readonly random: SeededRandom;
  readonly client: SimulatedStream;
  readonly server: SimulatedStream;
  readonly #world: ConnectionWorld;
  /** Nothing arrives any more. */
  isCut = false;

  constructor(
    world: ConnectionWorld,
    readonly handshake: Handshake,
    readonly id: number,
    there: { readonly line: Line; readonly address: string },
    back: { readonly line: Line; readonly address: string },
  ) {
    this.#world = world;
    this.time = world.time;
    this.random = world.random;
    const { address: server } = there;
    const { address: client } = back;
    this.client = new SimulatedStream(this, there.line, id, client, server);
    this.server = new SimulatedStream(this, back.line, id, server, client);
    this.client.peer = this.server;
    this.server.peer = this.client;
  }

  get isOver(): boolean {
    return this.client.isClosed && this.server.isClosed;
  }

  note(to: SimulatedStream, kind: string, bytes: Uint8Array | undefined): void {
    this.#world.note(`${this.id} ${to.localAddress} ${kind}`, bytes);
  }

  /**
   * Breaks it; what is under way is lost. The sides notice after so long, or, with
   * `Infinity`, when their kernel gives up after a quarter of an hour.
   */
  break(clientNoticesMs: number, serverNoticesMs: number): void {
    if (this.isCut) return;
    this.isCut = true;
    this.#world.note(
      `${this.id} breaks, noticed after ${clientNoticesMs} and ${serverNoticesMs} ms`,
    );
    const sides = [
      [this.client, clientNoticesMs],
      [this.server, serverNoticesMs],
    ] as const;
    for (const [side, noticesMs] of sides) {
      side.loseAll();
      const delayMs = Math.min(noticesMs, RETRANSMISSION_MS_MAX);
      this.time.schedule(delayMs, undefined, () => side.reset(), true);
    }
  }
}
