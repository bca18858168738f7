/** A session whose commands run in one database, on a connection of its own. */

import {
  type Argument,
  ConnectionLost,
  type OwnConnection,
  type Reply,
  type Session,
} from "../session.ts";

/** Connects at the first command, and again after the connection is lost. */
export class DatabaseSession implements Session {
  readonly database: number;
  readonly #parent: Session;
  #connection: OwnConnection | undefined;
  #connecting: Promise<OwnConnection> | undefined;
  #isClosed = false;

  constructor(parent: Session, database: number) {
    this.#parent = parent;
    this.database = database;
  }

  get user(): string {
    return this.#parent.user;
  }

  get isReadOnly(): boolean {
    return this.#parent.isReadOnly;
  }

  call(...args: Argument[]): Promise<Reply> {
    if (this.#isClosed) return Promise.reject(closed());
    if (this.#connection?.isOpen) return this.#connection.call(...args);
    this.#connecting ??= this.#open();
    return this.#connecting.then((connection) => connection.call(...args));
  }

  subscribe(...args: Parameters<Session["subscribe"]>): () => void {
    return this.#parent.subscribe(...args);
  }

  /** Opens another connection to the same database. */
  async connect(): Promise<OwnConnection> {
    const connection = await this.#parent.connect();
    try {
      // Database 0 needs no permission to run SELECT.
      if (this.database !== 0) await connection.call("SELECT", this.database);
      return connection;
    } catch (error) {
      connection.close();
      throw error;
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#connection?.close();
  }

  async #open(): Promise<OwnConnection> {
    try {
      const connection = await this.connect();
      await prepareForBrowsing(connection);
      if (!this.#isClosed) return this.#connection = connection;
      connection.close();
      throw closed();
    } finally {
      this.#connecting = undefined;
    }
  }
}

/** Browsing works without these settings, so a user need not have permission for them. */
async function prepareForBrowsing(connection: OwnConnection): Promise<void> {
  const attempt = (...args: string[]) =>
    connection.call(...args).catch((): Reply => null);
  const [hello] = await Promise.all([
    attempt("HELLO"),
    // Viewing a key must not reset its idle time.
    attempt("CLIENT", "NO-TOUCH", "ON"),
  ]);
  // A replica in a cluster lists its keys, but redirects reads of them unless told this.
  if (hello instanceof Map && hello.get("mode") === "cluster") {
    await attempt("READONLY");
  }
}

function closed(): ConnectionLost {
  return new ConnectionLost("The connection is closed.");
}
