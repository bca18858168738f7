/**
 * The event loop of the load generator: one thread, one epoll set, no promises and no
 * allocation per request. It passes each complete reply to its connection's receiver,
 * which sends the next requests. A run blocks the thread.
 */

import { nowMs, UNSUPPORTED } from "./libc.ts";
import { type Bytes, type Command, encode, Reply, wordsOf } from "./resp.ts";
import { Sockets, STALL_MS_MAX, WAIT_MS_MAX } from "./sockets.ts";

const READ_BYTES = 256 * 1024;

/** The client at one end of a connection. */
export interface Receiver {
  /** Takes a reply, which is valid until the call returns. */
  onReply(reply: Reply): void;
  /** Follows the replies of one read. */
  onRead?(): void;
}

/** Connections to servers on the loopback interface. `using` closes them. */
export class Generator {
  /** When the last read or the last empty wait ended. */
  nowMs = 0.5;
  readonly #sockets: Sockets;
  readonly #receivers: Receiver[] = [];
  /** For each connection, the beginning of a reply whose rest has not arrived. */
  readonly #partials: (Bytes | undefined)[] = [];
  readonly #reply = new Reply();
  #input: Bytes = new Uint8Array(2 * READ_BYTES);
  #silentMs = 0;

  constructor(usesTls = false) {
    if (UNSUPPORTED !== undefined) throw new Error(UNSUPPORTED);
    this.#sockets = new Sockets(usesTls);
    this.nowMs = nowMs();
  }

  /**
   * Opens a connection and returns its number. It awaits one reply to each command of the
   * handshake, so the server's listen backlog cannot overflow.
   * @throws {Error} if one of them is an error
   */
  connect(
    port: number,
    receiver: Receiver,
    handshake: readonly Command[] = [],
  ): number {
    const connection = this.#sockets.connect(port);
    const commands = handshake.length > 0 ? handshake : ["PING"];
    let answered = 0;
    this.#partials[connection] = undefined;
    this.#receivers[connection] = {
      onReply(reply: Reply): void {
        if (answered === commands.length) return receiver.onReply(reply);
        const [name] = wordsOf(commands[answered++]);
        if (reply.hasError) throw reply.unexpected(name);
      },
    };
    this.send(connection, encode(...commands));
    while (answered < commands.length) this.#read(connection);
    this.#receivers[connection] = receiver;
    return connection;
  }

  /** Closes a connection that awaits no reply. It keeps its number and its receiver. */
  disconnect(connection: number): void {
    this.#sockets.close(connection);
  }

  /** Opens that connection again, without a handshake. */
  reconnect(connection: number, port: number): void {
    this.#sockets.open(connection, port);
  }

  /** Sends the first `length` bytes. */
  send(connection: number, bytes: Bytes, length: number = bytes.length): void {
    this.#sockets.send(connection, bytes, length);
  }

  /**
   * Waits for replies, at most for `timeoutMs`, and delivers them.
   * @throws {Error} if a connection is closed, or the servers have been silent for too long
   */
  poll(timeoutMs: number = WAIT_MS_MAX): void {
    const ready = this.#sockets.wait(timeoutMs);
    for (let position = 0; position < ready; position++) {
      this.#read(this.#sockets.readable(position));
    }
    if (ready > 0) return;
    this.nowMs = nowMs();
    this.#silentMs += Math.max(0, Math.min(timeoutMs, WAIT_MS_MAX));
    if (this.#silentMs > STALL_MS_MAX) {
      throw new Error(`replies are missing after ${STALL_MS_MAX} ms`);
    }
  }

  #read(connection: number): void {
    const length = this.#receive(connection);
    const input = this.#input;
    const reply = this.#reply;
    const receiver = this.#receivers[connection];
    this.nowMs = nowMs();
    this.#silentMs = 0;
    let start = 0;
    while (start < length && reply.scan(input, start, length)) {
      start = reply.end;
      receiver.onReply(reply);
    }
    if (start < length) this.#partials[connection] = input.slice(start, length);
    receiver.onRead?.();
  }

  /** Reads behind the connection's partial reply; returns the length of the input. */
  #receive(connection: number): number {
    const partial = this.#partials[connection];
    if (partial === undefined) {
      return this.#sockets.receive(connection, this.#input);
    }
    this.#partials[connection] = undefined;
    if (partial.length + READ_BYTES > this.#input.length) {
      this.#input = new Uint8Array(2 * partial.length);
    }
    this.#input.set(partial);
    const space = this.#input.subarray(partial.length);
    return partial.length + this.#sockets.receive(connection, space);
  }

  [Symbol.dispose](): void {
    this.#sockets[Symbol.dispose]();
  }
}
