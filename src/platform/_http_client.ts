/**
 * HTTP requests over the platform's own connections
 * (docs/internals/decisions/0012-networking.md#requests-to-etcd).
 */

import { ConnectError } from "../base/connect_error.ts";
import type {
  ConnectTarget,
  HttpClient,
  HttpRequest,
  HttpResponse,
  HttpTrust,
  Network,
} from "../base/interfaces.ts";
import {
  encodeRequest,
  HttpClientConnection,
  type ResponseHead,
} from "./_http_connection.ts";
import { assertKeyPair } from "../base/certificate_chain.ts";

const CONNECT_MS_MAX = 10_000;
/** The most idle connections to one server. */
const IDLE_MAX = 4;

/** A connection that waits for its next request. */
interface Idle {
  readonly origin: string;
  readonly connection: HttpClientConnection;
}

/** Keeps connections for later requests. It follows no redirect, and uses no proxy. */
export class PooledHttpClient implements HttpClient {
  readonly #network: Pick<Network, "connect">;
  readonly #trust: HttpTrust;
  readonly #connections = new Set<HttpClientConnection>();
  readonly #idle: Idle[] = [];
  #isClosed = false;

  constructor(network: Pick<Network, "connect">, trust: HttpTrust) {
    if (trust.own) assertKeyPair(trust.own.certificate, trust.own.key);
    this.#network = network;
    this.#trust = trust;
  }

  async post(request: HttpRequest): Promise<HttpResponse> {
    const { signal } = request;
    signal.throwIfAborted();
    const url = new URL(request.url);
    const bytes = encodeRequest(url, request);
    const { origin } = url;
    const connection = this.#takeIdle(origin) ??
      await this.#connect(url, signal);
    signal.addEventListener("abort", connection.close);
    const finish = (isReusable: boolean): void => {
      signal.removeEventListener("abort", connection.close);
      if (isReusable && !signal.aborted) this.#keep({ origin, connection });
      else this.#drop(connection);
    };
    try {
      const head = await connection.ask(bytes);
      const body = bodyOf(connection, head, signal, finish);
      return { status: head.status, body };
    } catch (error) {
      finish(false);
      throw signal.aborted ? signal.reason : error;
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#idle.length = 0;
    for (const connection of this.#connections) this.#drop(connection);
  }

  #targetOf({ protocol, hostname, port }: URL): ConnectTarget {
    const host = hostname.replace(/^\[|\]$/g, "");
    return protocol === "https:"
      ? { kind: "tls", host, port: Number(port || 443), ...this.#trust }
      : { kind: "tcp", host, port: Number(port || 80) };
  }

  #connect(url: URL, signal: AbortSignal): Promise<HttpClientConnection> {
    return new Promise((resolve, reject) => {
      const giveUp = (): void => reject(signal.reason);
      signal.addEventListener("abort", giveUp);
      this.#network.connect(this.#targetOf(url), CONNECT_MS_MAX).then(
        (stream) => {
          const connection = new HttpClientConnection(stream);
          this.#connections.add(connection);
          if (!signal.aborted && !this.#isClosed) return resolve(connection);
          // An overloaded server need not make the handshake again for the next request.
          this.#keep({ origin: url.origin, connection });
          reject(new ConnectError("the request was given up"));
        },
        reject,
      ).finally(() => signal.removeEventListener("abort", giveUp));
    });
  }

  #takeIdle(origin: string): HttpClientConnection | undefined {
    const index = this.#idle.findLastIndex((one) => one.origin === origin);
    return index < 0 ? undefined : this.#idle.splice(index, 1)[0].connection;
  }

  /** An idle connection is dropped as soon as the server closes it, or sends anything. */
  #keep(idle: Idle): void {
    const { origin, connection } = idle;
    const count = this.#idle.filter((one) => one.origin === origin).length;
    if (this.#isClosed || count === IDLE_MAX) return this.#drop(connection);
    this.#idle.push(idle);
    connection.whenHeard().then(() => {
      const index = this.#idle.indexOf(idle);
      if (index < 0) return;
      this.#idle.splice(index, 1);
      this.#drop(connection);
    });
  }

  #drop(connection: HttpClientConnection): void {
    this.#connections.delete(connection);
    connection.close();
  }
}

async function* bodyOf(
  connection: HttpClientConnection,
  head: ResponseHead,
  signal: AbortSignal,
  finish: (isReusable: boolean) => void,
): AsyncGenerator<Uint8Array> {
  let isWhole = false;
  try {
    for await (const piece of connection.body(head)) {
      signal.throwIfAborted();
      yield piece;
    }
    signal.throwIfAborted();
    isWhole = true;
  } finally {
    finish(isWhole && head.isKeptAlive);
  }
}
