/**
 * HTTP servers of `node:http`, which Deno has as well. `Deno.serve` waits for a request
 * for ever, on as many connections as others like to open.
 */

import type { IncomingMessage, Server, ServerResponse } from "node:http";
import type { AddressInfo, Server as Listener, Socket } from "node:net";
import type {
  HttpConnection,
  HttpExchange,
  HttpPlace,
  HttpServer,
  HttpServers,
  Stream,
  TlsMaterial,
} from "../base/interfaces.ts";
import {
  HTTP_CONNECTIONS_MAX,
  HTTP_HEAD_BYTES_MAX,
  HTTP_IDLE_MS_MAX,
  HTTP_REQUEST_MS_MAX,
} from "../base/limits.ts";
import { ListenError } from "../base/listen_error.ts";
import { addressText } from "./_address.ts";
import { Handshakes } from "./_handshakes.ts";
import { connectionOf, Exchange } from "./_http_exchange.ts";
import { requestTargetOf } from "./_http_target.ts";
import { keepAccepting } from "./_keep_accepting.ts";
import { RequestQueue } from "./_request_queue.ts";
import { SocketStream } from "./_socket_stream.ts";
import { createTlsServer, type TlsServerParts } from "./_tls_server.ts";
import { acceptanceOf, WebSocketStream } from "./_websocket_stream.ts";

type Handler = (request: Request) => Response | Promise<Response>;

/** Milliseconds for which others may keep a connection busy. */
interface Patience {
  readonly requestMs: number;
  readonly idleMs: number;
}

const PATIENCE: Patience = {
  requestMs: HTTP_REQUEST_MS_MAX,
  idleMs: HTTP_IDLE_MS_MAX,
};

/** The connection of a request that asks for another protocol. */
interface Upgrade {
  readonly socket: Socket;
  /** Bytes that came behind the request. */
  readonly head: Uint8Array;
  isTaken: boolean;
}

/** Answers a request of `node:http`. `waiting` has the connections that are not clients. */
type Answer = (
  message: IncomingMessage,
  response: ServerResponse,
  waiting: Set<Socket>,
) => Promise<void>;

/** The part of HTTP servers that all runtimes share. `listen` does not read the bodies of requests: no page wants any. */
export abstract class SharedHttpServers implements HttpServers {
  readonly #patience: Patience;
  readonly #upgrades = new WeakMap<Request, Upgrade>();

  constructor(patience = PATIENCE) {
    this.#patience = patience;
  }

  abstract problemOf(place: HttpPlace): string | undefined;

  /** The checks of a client's certificate that the runtime leaves out. */
  protected readonly checkClient: TlsServerParts["checkClient"];

  /** Most servers have no such port, and need not wait for it to load. */
  protected load(): Promise<typeof import("node:http")> {
    return import("node:http");
  }

  listen(place: HttpPlace, handler: Handler): Promise<HttpServer> {
    const answer: Answer = async (message, response) =>
      await send(response, await answerOf(handler, message));
    return this.#start(
      place,
      new RequestQueue(true),
      answer,
      () => HTTP_CONNECTIONS_MAX,
      handler,
    );
  }

  serve(
    place: HttpPlace,
    handler: (exchange: HttpExchange) => Promise<void>,
    waitingMax: () => number,
  ): Promise<HttpServer> {
    const connections = new WeakMap<Socket, HttpConnection>();
    const answer: Answer = (message, response, waiting) => {
      const { socket } = message;
      if (!connections.has(socket)) {
        connections.set(socket, connectionOf(socket, waiting));
      }
      return handler(new Exchange(connections.get(socket)!, message, response))
        .catch(() => void socket.destroy());
    };
    return this.#start(place, new RequestQueue(false), answer, waitingMax);
  }

  async #start(
    place: HttpPlace,
    queue: RequestQueue,
    answer: Answer,
    waitingMax: () => number,
    upgradeHandler?: Handler,
  ): Promise<HttpServer> {
    const http = await this.load();
    const { requestMs, idleMs } = this.#patience;
    const server = http.createServer({
      maxHeaderSize: HTTP_HEAD_BYTES_MAX,
      headersTimeout: requestMs,
      requestTimeout: requestMs,
      keepAliveTimeout: idleMs,
      connectionsCheckingInterval: Math.ceil(requestMs / 4),
    }, (message, response) => {
      queue.add(
        message.socket,
        response,
        () => answer(message, response, waiting),
      );
    });
    // Also for those who do not read what they have asked for.
    server.timeout = idleMs;
    const waiting = limitConnections(server, waitingMax);
    if (upgradeHandler !== undefined) {
      server.on("upgrade", (message, socket, head) => {
        const upgrade = { socket: socket as Socket, head, isTaken: false };
        this.#answerUpgrade(message, upgrade, upgradeHandler, waiting);
      });
    }
    const listener = place.tls === undefined
      ? server
      : this.#tlsBefore(server, place.tls, waitingMax);
    keepAccepting(listener);
    await listening(listener, place);
    // It begins to enforce its time limits then.
    if (listener !== server) server.emit("listening");
    const { address, port } = listener.address() as AddressInfo;
    return {
      address: addressText(address, port),
      unref: () => void listener.unref(),
      close: () => {
        // Its end would wait for that of all WebSockets; the address is free before.
        for (const one of new Set([listener, server])) one.close();
        server.closeAllConnections();
        return Promise.resolve();
      },
    };
  }

  /** A listener that passes its connections to `server` after the handshake. */
  #tlsBefore(
    server: Server,
    material: TlsMaterial,
    waitingMax: () => number,
  ): Listener {
    const handshakes = new Handshakes();
    handshakes.limit = waitingMax;
    try {
      return createTlsServer(material, {
        hooks: { keepAlive: () => false, onRefused: () => {} },
        handshakes,
        take: (socket) => server.emit("connection", socket),
        material: () => material,
        checkClient: this.checkClient,
      });
    } catch (error) {
      throw new ListenError((error as Error).message, false);
    }
  }

  async #answerUpgrade(
    message: IncomingMessage,
    upgrade: Upgrade,
    handler: Handler,
    waiting: Set<Socket>,
  ): Promise<void> {
    const { socket } = upgrade;
    const answer = await answerOf((request) => {
      this.#upgrades.set(request, upgrade);
      return handler(request);
    }, message);
    // Then it is one of the server's clients, which have a limit of their own.
    if (upgrade.isTaken) return void waiting.delete(socket);
    const response = new (await import("node:http")).ServerResponse(message);
    response.shouldKeepAlive = false;
    response.assignSocket(socket);
    response.once("finish", () => socket.end());
    send(response, answer);
  }

  upgrade(request: Request): { response: Response; stream: Stream } {
    const upgrade = this.#upgrades.get(request);
    const key = request.headers.get("sec-websocket-key");
    if (upgrade === undefined || key === null) {
      throw new Error("not a WebSocket upgrade request");
    }
    const { socket, head } = upgrade;
    upgrade.isTaken = true;
    socket.setTimeout(0);
    socket.setNoDelay(true);
    // Nobody hears any more of a peer that was switched off.
    socket.setKeepAlive(true, HTTP_IDLE_MS_MAX);
    socket.write(
      [
        "HTTP/1.1 101 Switching Protocols",
        "Connection: Upgrade",
        "Upgrade: websocket",
        `Sec-WebSocket-Accept: ${acceptanceOf(key)}`,
        "\r\n",
      ].join("\r\n"),
    );
    if (head.length > 0) socket.unshift(head);
    return {
      response: new Response(null),
      stream: new WebSocketStream(new SocketStream(socket, "")),
    };
  }
}

/**
 * Keeps connections that wait for a request few: a new one ends the one that has waited
 * longest, so that nobody can keep others out by holding many.
 */
function limitConnections(server: Server, countMax: () => number): Set<Socket> {
  const sockets = new Set<Socket>();
  server.on("connection", (socket: Socket) => {
    sockets.add(socket);
    socket.once("close", () => sockets.delete(socket));
    if (sockets.size <= countMax()) return;
    const [oldest] = sockets;
    sockets.delete(oldest);
    oldest.destroy();
  });
  return sockets;
}

/** Resolves when the server listens; rejects with `ListenError`. */
function listening(
  server: Listener,
  { hostname, port }: HttpPlace,
): Promise<void> {
  return new Promise((resolve, reject) => {
    const fail = (error: Error) =>
      reject(new ListenError(error.message, false));
    server.once("error", fail);
    server.listen(port, hostname, () => {
      server.off("error", fail);
      resolve();
    });
  });
}

async function answerOf(
  handler: Handler,
  message: IncomingMessage,
): Promise<Response> {
  const request = requestOf(message);
  if (request === undefined) {
    return new Response("Bad Request\n", { status: 400 });
  }
  try {
    return await handler(request);
  } catch {
    return new Response("Internal Server Error\n", { status: 500 });
  }
}

/** The request for a handler; undefined if it names no path or is malformed. */
function requestOf(message: IncomingMessage): Request | undefined {
  const { method, url = "", rawHeaders } = message;
  const { path, authority } = requestTargetOf(url);
  if (!path.startsWith("/")) return undefined;
  const headers = new Headers();
  try {
    for (let at = 0; at < rawHeaders.length; at += 2) {
      headers.append(rawHeaders[at], rawHeaders[at + 1]);
    }
    // The name that was asked for is in the headers.
    if (authority !== undefined) headers.set("host", authority);
    return new Request(`http://localhost${path}`, { method, headers });
  } catch {
    return undefined;
  }
}

async function send(response: ServerResponse, answer: Response): Promise<void> {
  const body = new Uint8Array(await answer.arrayBuffer());
  response.writeHead(answer.status, {
    ...Object.fromEntries(answer.headers),
    ...body.length > 0 && { "content-length": body.length },
  });
  response.end(body);
}
