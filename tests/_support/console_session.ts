/** A session of the console over TCP, for tests that need a server but no page. */

import {
  type Argument,
  encodeCommand,
  PLAIN_REPLIES,
  type Reply,
  ReplyError,
  ReplyReader,
} from "../../console/resp.ts";
import type { OwnConnection, Session } from "../../console/session.ts";

class TcpConnection implements OwnConnection {
  isOpen = true;
  readonly #waiting: PromiseWithResolvers<Reply>[] = [];
  readonly #connection: Deno.TcpConn;
  readonly #reading: Promise<void>;

  constructor(connection: Deno.TcpConn) {
    this.#connection = connection;
    this.#reading = this.#read();
    this.call = this.call.bind(this);
  }

  static async open(port: number): Promise<TcpConnection> {
    const connection = new TcpConnection(
      await Deno.connect({ hostname: "127.0.0.1", port }),
    );
    await connection.call("HELLO", "3");
    return connection;
  }

  async call(...args: Argument[]): Promise<Reply> {
    const call = Promise.withResolvers<Reply>();
    this.#waiting.push(call);
    const [reply] = await Promise.all([
      call.promise,
      this.#connection.write(encodeCommand(args)),
    ]);
    return reply;
  }

  async close(): Promise<void> {
    this.#connection.close();
    await this.#reading;
  }

  async #read(): Promise<void> {
    const reader = new ReplyReader(PLAIN_REPLIES, (_type, reply) => {
      const call = this.#waiting.shift()!;
      if (reply instanceof ReplyError) call.reject(reply);
      else call.resolve(reply);
    });
    const buffer = new Uint8Array(64 * 1024);
    try {
      while (true) {
        const length = await this.#connection.read(buffer);
        if (length === null) return;
        reader.push(buffer.slice(0, length));
      }
    } catch {
      // Closed by this side.
    } finally {
      this.isOpen = false;
      for (const call of this.#waiting.splice(0)) {
        call.reject(new Error("closed"));
      }
    }
  }
}

/** `await using` closes it. */
export class TcpSession implements Session {
  readonly user = "default";
  readonly isReadOnly = false;
  readonly #port: number;
  readonly #shared: TcpConnection;
  readonly #own: TcpConnection[] = [];

  private constructor(port: number, shared: TcpConnection) {
    this.#port = port;
    this.#shared = shared;
  }

  static async open(port: number): Promise<TcpSession> {
    return new TcpSession(port, await TcpConnection.open(port));
  }

  call(...args: Argument[]): Promise<Reply> {
    return this.#shared.call(...args);
  }

  subscribe(): () => void {
    throw new Error("Tests of messages need a page.");
  }

  async connect(): Promise<OwnConnection> {
    const connection = await TcpConnection.open(this.#port);
    this.#own.push(connection);
    return connection;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#shared.close();
  }
}
