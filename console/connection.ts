/** One WebSocket to the server: behind it is an ordinary client, as behind a socket. */

import {
  type Argument,
  CommandWriter,
  PLAIN_REPLIES,
  type Reply,
  ReplyError,
  type ReplyMaker,
  ReplyReader,
} from "./resp.ts";

/** The connection is gone: calls that waited for a reply have got none. */
export class ConnectionLost extends Error {
  override readonly name = "ConnectionLost";
}

/** The part of a WebSocket that is used. Its messages are `ArrayBuffer`s. */
export interface Socket {
  readonly readyState: number;
  addEventListener(type: string, listener: (event: Event) => void): void;
  send(bytes: Uint8Array<ArrayBuffer>): void;
  close(): void;
}

/** The URL of a WebSocket, or a function that opens something in its place. */
export type Address = string | (() => Socket);

/** A command without its reply. */
interface WaitingCall<T> {
  readonly resolve: (reply: T) => void;
  readonly reject: (error: Error) => void;
}

/** Commands go out, replies come in, in that order. */
export class Connection<T = Reply> {
  /** Called for messages that are no replies: those of subscriptions, and of MONITOR. */
  onPush: (message: T) => void = () => {};
  /** Called once, unless `close` was. */
  onLost: () => void = () => {};
  readonly #socket: Socket;
  readonly #reader: ReplyReader<T>;
  readonly #waiting: WaitingCall<T>[] = [];
  #waitingStart = 0;
  readonly #commands = new CommandWriter();

  private constructor(socket: Socket, make: ReplyMaker<T>) {
    this.#socket = socket;
    this.#reader = new ReplyReader(make, (type, reply) => {
      const call = this.#waiting[this.#waitingStart];
      if (type === ">" || call === undefined) return this.onPush(reply);
      this.#waitingStart++;
      if (this.#waitingStart === this.#waiting.length) {
        this.#waiting.length = this.#waitingStart = 0;
      }
      call.resolve(reply);
    });
    socket.addEventListener("message", (event) => {
      this.#reader.push(new Uint8Array((event as MessageEvent).data));
    });
    socket.addEventListener("close", () => {
      this.#rejectAll();
      this.onLost();
    });
  }

  /** Connects, or rejects with `ConnectionLost`. */
  static open<T = Reply>(
    address: Address,
    make: ReplyMaker<T>,
  ): Promise<Connection<T>> {
    const socket = typeof address === "string"
      ? Object.assign(new WebSocket(address), { binaryType: "arraybuffer" })
      : address();
    return new Promise((resolve, reject) => {
      socket.addEventListener(
        "open",
        () => resolve(new Connection(socket, make)),
      );
      socket.addEventListener(
        "close",
        () => reject(new ConnectionLost("The server cannot be reached.")),
      );
    });
  }

  get isOpen(): boolean {
    return this.#socket.readyState === WebSocket.OPEN;
  }

  /** Resolves to the reply, also if that is an error. */
  send(args: readonly Argument[]): Promise<T> {
    return new Promise((resolve, reject) =>
      this.#add(args, { resolve, reject })
    );
  }

  /** As `send`, but rejects with the reply if that is a `ReplyError`. */
  call(args: readonly Argument[]): Promise<T> {
    return new Promise((resolve, reject) =>
      this.#add(args, {
        resolve: (reply) =>
          reply instanceof ReplyError ? reject(reply) : resolve(reply),
        reject,
      })
    );
  }

  close(): void {
    this.onLost = () => {};
    this.#flush();
    this.#socket.close();
  }

  #add(args: readonly Argument[], call: WaitingCall<T>): void {
    if (!this.isOpen) {
      return call.reject(new ConnectionLost("The connection is closed."));
    }
    this.#waiting.push(call);
    if (this.#commands.isEmpty) queueMicrotask(() => this.#flush());
    this.#commands.add(args);
  }

  /** Commands that are given together leave in one message. */
  #flush(): void {
    if (this.#commands.isEmpty) return;
    const bytes = this.#commands.take();
    if (this.isOpen) this.#socket.send(bytes);
  }

  #rejectAll(): void {
    const calls = this.#waiting.splice(0).slice(this.#waitingStart);
    this.#waitingStart = 0;
    for (const { reject } of calls) {
      reject(new ConnectionLost("The server closed the connection."));
    }
  }
}

/** Name and password of an ACL user. */
export interface Login {
  readonly user: string;
  readonly password: string;
}

/**
 * A connection that has logged in; rejects with the server's `ReplyError` if it may
 * not. Without a login it is the default user's, if that one needs no password.
 */
export async function connect<T = Reply>(
  address: Address,
  login: Login | undefined,
  make: ReplyMaker<T>,
  /** The error text of a reply, if it is one. */
  errorOf: (reply: T) => string | undefined,
): Promise<Connection<T>> {
  const connection = await Connection.open(address, make);
  const reply = await connection.send([
    ...["HELLO", "3"],
    ...(login === undefined ? [] : ["AUTH", login.user, login.password]),
    ...["SETNAME", "console"],
  ]);
  const problem = errorOf(reply);
  if (problem !== undefined) {
    connection.close();
    throw new ReplyError(problem);
  }
  return connection;
}

/** `connect` with the replies that screens use. */
export function connectPlain(
  address: Address,
  login: Login | undefined,
): Promise<Connection> {
  return connect(
    address,
    login,
    PLAIN_REPLIES,
    (reply) => reply instanceof ReplyError ? reply.message : undefined,
  );
}
