/**
 * The session of a logged-in user: what every screen is given. Whatever a screen
 * shows or does goes through `call`, so it can do just what the user may.
 */

import { CommandFacts } from "./command_facts.ts";
import {
  errorText,
  TYPED_REPLIES,
  type TypedReply,
} from "./command_line/typed_reply.ts";
import {
  type Address,
  connect,
  type Connection,
  connectPlain,
  type Login,
} from "./connection.ts";
import { type Argument, type Reply, ReplyError, textOf } from "./resp.ts";

export { ConnectionLost, type Login } from "./connection.ts";
export { type Argument, type Reply, ReplyError } from "./resp.ts";

/** Sends commands. */
export interface Caller {
  /**
   * Sends a command, after those that were sent before it. Rejects with `ReplyError`
   * if the server refuses, or this page because it is read-only, and with
   * `ConnectionLost` if there is no connection.
   */
  call(...args: Argument[]): Promise<Reply>;
}

/** A connection of a screen's own. */
export interface OwnConnection extends Caller {
  readonly isOpen: boolean;
  close(): void;
}

export interface Session extends Caller {
  /**
   * Opens a connection that only gets messages, until the function returned is
   * called. For "monitor", `args` are none; for "pubsub" they are the command, such
   * as `["PSUBSCRIBE", "news.*"]`. A message is a line of MONITOR, or an array such as
   * `["pmessage", "news.*", "news.art", "…"]`; a `ReplyError` or `null` is the last:
   * the server has refused, or the connection is gone.
   */
  subscribe(
    kind: "monitor" | "pubsub",
    args: readonly Argument[],
    onMessage: (message: Reply) => void,
  ): () => void;
  /**
   * Opens a connection for what changes the connection itself: SELECT, MULTI, WATCH,
   * commands that wait. `call` of the session is shared by all screens.
   */
  connect(): Promise<OwnConnection>;
  readonly user: string;
  /** Whether this page refuses commands that write. */
  readonly isReadOnly: boolean;
}

/** A connection whose replies keep their types of RESP3. */
export interface TypedConnection {
  /** Resolves to the reply, also if that is an error. */
  call(...args: Argument[]): Promise<TypedReply>;
  close(): void;
}

/** A session for the command line. */
export interface TypedSession extends Session {
  /** `onMessage` gets what is no reply; `onLost` is called if the server hangs up. */
  connectTyped(
    onMessage: (message: TypedReply) => void,
    onLost: () => void,
  ): Promise<TypedConnection>;
}

/** Pause before another attempt to connect. */
const RETRY_MS = 1000;

/** A session over WebSockets, which connects again when the connection is lost. */
export class LiveSession implements TypedSession {
  isReadOnly = false;
  /** Called when the connection is lost, and when it is there again. */
  onConnected: (isConnected: boolean) => void = () => {};
  /** Called when the server does not take the login any more. */
  onRefused: (reason: ReplyError) => void = () => {};
  readonly user: string;
  readonly #address: Address;
  readonly #login: Login | undefined;
  readonly #facts = new CommandFacts((...args) => this.#connection.send(args));
  /** Connections of screens, which logging out closes too. */
  readonly #own = new Set<Connection>();
  #connection: Connection;
  #isClosed = false;

  private constructor(
    address: Address,
    login: Login | undefined,
    connection: Connection,
  ) {
    this.#address = address;
    this.#login = login;
    this.user = login?.user ?? "default";
    this.#connection = connection;
    this.#watch();
  }

  /** Logs in; rejects with `ReplyError` if the server refuses. */
  static async open(
    address: Address,
    login: Login | undefined,
  ): Promise<LiveSession> {
    const connection = await connectPlain(address, login);
    return new LiveSession(address, login, connection);
  }

  call(...args: Argument[]): Promise<Reply> {
    return this.#send(() => this.#connection, args);
  }

  subscribe(
    kind: "monitor" | "pubsub",
    args: readonly Argument[],
    onMessage: (message: Reply) => void,
  ): () => void {
    let isOpen = true;
    let connection: Connection | undefined = undefined;
    const close = () => {
      isOpen = false;
      connection?.close();
    };
    const end = (reason: ReplyError | null) => {
      if (!isOpen) return;
      close();
      onMessage(reason);
    };
    const start = async () => {
      connection = await connectPlain(this.#address, this.#login);
      if (!isOpen) return connection.close();
      connection.onLost = () => end(null);
      connection.onPush = (message) => isOpen && onMessage(message);
      // A subscription is answered by messages only.
      const command = kind === "monitor" ? ["MONITOR"] : args;
      const reply = await connection.send(command);
      if (reply instanceof ReplyError) end(reply);
    };
    start().catch((error) => end(error instanceof ReplyError ? error : null));
    return close;
  }

  async connect(): Promise<OwnConnection> {
    const connection = await connectPlain(this.#address, this.#login);
    const close = () => {
      this.#own.delete(connection);
      connection.close();
    };
    this.#own.add(connection);
    connection.onLost = close;
    if (this.#isClosed) close();
    return {
      get isOpen() {
        return connection.isOpen;
      },
      call: (...args) => this.#send(() => connection, args),
      close,
    };
  }

  async connectTyped(
    onMessage: (message: TypedReply) => void,
    onLost: () => void,
  ): Promise<TypedConnection> {
    const connection = await connect(
      this.#address,
      this.#login,
      TYPED_REPLIES,
      errorText,
    );
    connection.onPush = onMessage;
    connection.onLost = onLost;
    return {
      call: async (...args) => {
        await this.#refuseWriting(args);
        return await connection.send(args);
      },
      close: () => connection.close(),
    };
  }

  close(): void {
    this.#isClosed = true;
    this.#connection.close();
    for (const connection of this.#own) connection.close();
  }

  /** The connection is asked for when the command leaves: there may be a new one by then. */
  #send(
    connection: () => Connection,
    args: readonly Argument[],
  ): Promise<Reply> {
    // Not even a moment later, so that commands stay in their order.
    if (!this.isReadOnly) return connection().call(args);
    return this.#refuseWriting(args).then(() => connection().call(args));
  }

  async #refuseWriting(args: readonly Argument[]): Promise<void> {
    if (!this.isReadOnly || !await this.#facts.mayWrite(args)) return;
    const name = textOf(args[0]);
    throw new ReplyError(
      `READONLY The console is in read-only mode, and ${name} may modify the server.`,
    );
  }

  #watch(): void {
    this.#connection.onLost = () => {
      this.onConnected(false);
      this.#reconnect();
    };
  }

  async #reconnect(): Promise<void> {
    while (!this.#isClosed) {
      await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
      try {
        const connection = await connectPlain(this.#address, this.#login);
        if (this.#isClosed) return connection.close();
        this.#connection = connection;
        this.#watch();
        return this.onConnected(true);
      } catch (error) {
        // While it loads its data, the server refuses as well.
        if (error instanceof ReplyError && error.code === "WRONGPASS") {
          return this.onRefused(error);
        }
      }
    }
  }
}
