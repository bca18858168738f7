/** The way from an `open()` to its database, through one owner after another. */

import { withResolvers } from "../../src/base/newer_builtins.ts";
import { closed, type Failure, failureOf, wordsOf } from "../errors.ts";
import { Pacer } from "./pacer.ts";
import {
  type Call,
  type ConnectionState,
  FIRST_STATE,
  type Session,
  type SessionEnd,
  SHARED,
} from "./session.ts";

/** Connects to the owner of the database, or becomes it. */
export type Join = (state: ConnectionState) => Promise<Session>;

/** When a session is lost, the next call joins again. Calls wait for that, in order. */
export class Link {
  readonly pacer: Pacer = new Pacer();
  /** Resolves when the database has been closed, and rejects after a fatal error. */
  readonly closed: Promise<void>;
  /** New calls are refused. */
  isClosing = false;
  readonly #join: Join;
  readonly #onClosed: (error?: Failure) => void;
  #session: Session | undefined = undefined;
  #joining: Promise<void> | undefined = undefined;
  #waiting: Call[] = [];
  #state: ConnectionState = FIRST_STATE;
  #ending: Failure | undefined = undefined;
  #lastConnection = SHARED;
  /** Connections up to this number belonged to a lost session. */
  #lostConnection = SHARED;

  constructor(join: Join) {
    const { promise, resolve, reject } = withResolvers<void>();
    this.#join = join;
    this.closed = promise;
    this.#onClosed = (error) => error === undefined ? resolve() : reject(error);
    // Nobody has to listen: the calls are rejected too.
    promise.catch(() => {});
  }

  /** Whether there is a session, or will be one. */
  get isJoined(): boolean {
    return this.#session !== undefined || this.#joining !== undefined;
  }

  /** Throws why calls are refused, if they are. */
  checkOpen(): void {
    if (this.#ending !== undefined) throw this.#ending;
    if (this.isClosing) throw closed("database");
  }

  newConnection(): number {
    return ++this.#lastConnection;
  }

  wasLost(connection: number): boolean {
    return connection !== SHARED && connection <= this.#lostConnection;
  }

  request(call: Call): void {
    const delay = this.pacer.pace();
    if (this.#ending !== undefined) call.onFailure(this.#ending);
    else if (this.wasLost(call.connection)) {
      call.onFailure(closed("connection"));
    } else if (this.#session !== undefined) this.#session.request(call, delay);
    else {
      this.#waiting.push(call);
      // The calls get the error.
      this.join().catch(() => {});
    }
  }

  /** The session of the moment, for clients of their own. */
  async session(): Promise<Session> {
    for (;;) {
      this.checkOpen();
      if (this.#session !== undefined) return this.#session;
      await this.join();
    }
  }

  join(): Promise<void> {
    return this.#joining ??= this.pacer.during(this.#join(this.#state)).then(
      (session) => {
        this.#joining = undefined;
        this.#session = session;
        for (const call of this.#waiting.splice(0)) this.request(call);
        session.start((end) => this.#noteEnd(end));
      },
      (error) => {
        const failure = failureOf(wordsOf(error));
        this.#joining = undefined;
        for (const call of this.#waiting.splice(0)) call.onFailure(failure);
        throw failure;
      },
    );
  }

  #noteEnd(end: SessionEnd): void {
    this.#session = undefined;
    if (end.kind === "closed") return this.end(end.error);
    this.#state = end.state;
    this.#lostConnection = this.#lastConnection;
    for (const call of end.unsent) this.request(call);
  }

  /** Refuses all further calls. */
  end(error?: Failure): void {
    this.#ending ??= error ?? closed("database");
    this.#onClosed(error);
  }
}
