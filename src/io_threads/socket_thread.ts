/**
 * A thread for sockets: reads and writes for its clients, and passes on what they send,
 * by memory that it shares with the server's thread.
 */

import type {
  Listener,
  ListenTarget,
  MachineNetwork,
  Stream,
} from "../base/interfaces.ts";
import type { ListenError } from "../base/listen_error.ts";
import type { WorkerLine } from "../base/platform.ts";
import { Bell } from "./bell.ts";
import {
  CLOSED,
  CONNECTIONS_MAX,
  DATA,
  OPENED,
  ROOM,
  type SharedMemory,
  type Side,
  sideOfThread,
  TICKET,
} from "./memory.ts";
import type { ToServer, ToThread } from "./orders.ts";
import { Socket, type SocketHost } from "./socket.ts";
import { SocketCounts } from "./socket_counts.ts";
import { type LoopParts, type Work, WorkLoop } from "./work_loop.ts";

const encoder = new TextEncoder();

/** The runtime of a thread for sockets, and its line to the server. */
export interface SocketThreadParts extends LoopParts {
  readonly network: MachineNetwork;
  readonly line: Pick<WorkerLine, "send" | "listen">;
}

export class SocketThread implements SocketHost, Work {
  readonly side: Side;
  readonly #parts: SocketThreadParts;
  readonly #tickets: Int32Array<SharedArrayBuffer>;
  readonly #listeners = new Map<number, Listener>();
  readonly #sockets: (Socket | undefined)[] = [];
  /** Numbers of connections that are free again. */
  readonly #free: number[] = [];
  readonly #counts: SocketCounts;
  #isKeptAlive = true;
  /** Sockets with bytes to be written when the batch has been taken. */
  #toWrite: Socket[] = [];
  /** Records that found the ring full. */
  #waiting: (() => boolean)[] = [];
  #isPublishing = false;
  /** Resolves when all orders so far have been obeyed. */
  #obeyed = Promise.resolve();

  constructor(memory: SharedMemory, parts: SocketThreadParts) {
    this.side = sideOfThread(memory);
    this.#parts = parts;
    this.#tickets = new Int32Array(memory.tickets);
    this.#counts = new SocketCounts(memory.socketCounts, memory.thread);
    parts.network.limitHandshakes(() => this.#counts.handshakesMax);
    parts.line.listen((message) => {
      this.#obeyed = this.#obeyed.then(() => this.#obey(message as ToThread));
    }, () => {});
    new WorkLoop(parts, new Bell(memory.threadBell), this).start();
  }

  // -------------------------------------------------------------- listening

  async #obey(order: ToThread): Promise<void> {
    if (order.kind === "keep-alive") this.#isKeptAlive = order.isKeptAlive;
    else if (order.kind === "listen") {
      await this.#listen(order.listener, order.target);
    } else {
      await this.#listeners.get(order.listener)?.close();
      this.#listeners.delete(order.listener);
    }
    this.#tell({ kind: "done" });
  }

  async #listen(listener: number, target: ListenTarget): Promise<void> {
    const fail = ({ message, isUnavailable }: ListenError) =>
      this.#tell({ kind: "failed", listener, message, isUnavailable });
    const former = this.#listeners.get(listener);
    try {
      if (former?.adopt?.(target)) return;
      const opened = this.#parts.network.listen(target, {
        onStream: (stream) => this.#open(listener, stream),
        keepAlive: () => this.#isKeptAlive,
        hasRoom: () => this.#counts.hasRoom,
        onFailure: fail,
        onRefused: (reason, address) =>
          this.#tell({ kind: "refused", listener, reason, address }),
      });
      this.#listeners.set(listener, opened);
      await opened.whenListening;
      // Both have had the port for a moment, so that it was never closed.
      await former?.close();
    } catch (error) {
      fail(error as ListenError);
    }
  }

  #tell(message: ToServer): void {
    this.#parts.line.send(message);
  }

  #open(listener: number, stream: Stream): void {
    const connection = this.#free.pop() ?? this.#sockets.length;
    if (connection >= CONNECTIONS_MAX) return stream.close();
    this.side.incoming.reset(connection);
    this.side.outgoing.reset(connection);
    this.#sockets[connection] = new Socket(this, stream, connection);
    this.#count();
    const { remoteAddress, localAddress, isUnix, isLoopback } = stream;
    const facts = { remoteAddress, localAddress, isUnix, isLoopback };
    const { descriptor, isTls = false, certificate } = stream;
    const text = JSON.stringify({
      ...facts,
      descriptor,
      isTls,
      certificate,
      listener,
    });
    const bytes = encoder.encode(text);
    this.add(OPENED, connection, bytes, bytes.length);
  }

  // ---------------------------------------------------------- to the server

  add(
    kind: number,
    connection: number,
    bytes: Uint8Array,
    count: number,
    done?: () => void,
  ): boolean {
    if (
      this.#waiting.length === 0 && this.#tryAdd(kind, connection, bytes, count)
    ) {
      return true;
    }
    this.#waiting.push(() => {
      if (!this.#tryAdd(kind, connection, bytes, count)) return false;
      done?.();
      return true;
    });
    return false;
  }

  #tryAdd(
    kind: number,
    connection: number,
    bytes: Uint8Array,
    count: number,
  ): boolean {
    const { writer } = this.side;
    if (!this.#isPublishing) {
      this.#isPublishing = true;
      // All that was read at the same time wakes the server once.
      queueMicrotask(this.#publish);
      // Where there is no room for this, there is none for the record, either.
      writer.add(TICKET, Atomics.add(this.#tickets, 0, 1), 0);
    }
    const start = writer.add(kind, connection, count);
    if (start < 0) return false;
    if (count > 0) writer.bytes.set(bytes.subarray(0, count), start);
    return true;
  }

  readonly #publish = (): void => {
    this.#isPublishing = false;
    if (this.side.writer.publish()) this.side.bell.ring();
  };

  // -------------------------------------------------------- from the server

  hasWork(): boolean {
    const { reader, writer } = this.side;
    return !reader.isEmpty || (this.#waiting.length > 0 && !writer.isFull);
  }

  work(): void {
    const { reader, bell } = this.side;
    while (this.#waiting.length > 0 && this.#waiting[0]()) {
      this.#waiting.shift();
    }
    reader.look();
    while (reader.next()) {
      const socket = this.#sockets[reader.connection];
      if (socket === undefined) continue;
      if (reader.kind === DATA) {
        const { bytes, start, length } = reader;
        if (socket.add(bytes, start, length)) this.#toWrite.push(socket);
      } else if (reader.kind === CLOSED) socket.close();
      else if (reader.kind === ROOM) socket.readOn();
    }
    if (reader.release()) bell.ring();
    const sockets = this.#toWrite;
    this.#toWrite = [];
    for (const socket of sockets) socket.write();
  }

  forget(connection: number): void {
    this.#sockets[connection] = undefined;
    this.#free.push(connection);
    this.#count();
  }

  #count(): void {
    this.#counts.set(this.#sockets.length - this.#free.length);
  }
}
