/** The requests and connections of `node:http` behind the interfaces of base. */

import { Buffer } from "node:buffer";
import type { IncomingMessage, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import type {
  HttpBody,
  HttpConnection,
  HttpExchange,
  HttpHeaders,
} from "../base/interfaces.ts";
import { HTTP_IDLE_MS_MAX } from "../base/limits.ts";
import { addressText, isLoopbackHost } from "./_address.ts";
import { requestTargetOf } from "./_http_target.ts";

/** So much of a body is read without asking for room. */
const SHORT_BODY_BYTES = 256 * 1024;

/** `waiting` has the connections that are not clients. */
export function connectionOf(
  socket: Socket,
  waiting: Set<Socket>,
): HttpConnection {
  const { remoteAddress = "", remotePort = 0 } = socket;
  const { localAddress = "", localPort = 0 } = socket;
  return {
    peer: {
      remoteAddress: addressText(remoteAddress, remotePort),
      localAddress: addressText(localAddress, localPort),
      isLoopback: isLoopbackHost(remoteAddress),
      isTls: "encrypted" in socket,
    },
    get isClosed(): boolean {
      return socket.destroyed;
    },
    closed: new Promise((resolve) => socket.once("close", () => resolve())),
    admit(): void {
      waiting.delete(socket);
      socket.setKeepAlive(true, HTTP_IDLE_MS_MAX);
    },
    close(): void {
      if (socket.writableLength > 0) socket.destroy();
      else socket.destroySoon();
    },
  };
}

export class Exchange implements HttpExchange {
  readonly connection: HttpConnection;
  readonly method: string;
  readonly target: string;
  readonly #message: IncomingMessage;
  readonly #response: ServerResponse;
  /** A subscriber that does not read is left to its output limit. */
  #isEventStream = false;

  constructor(
    connection: HttpConnection,
    message: IncomingMessage,
    response: ServerResponse,
  ) {
    this.connection = connection;
    this.method = message.method ?? "";
    this.target = requestTargetOf(message.url ?? "").path;
    this.#message = message;
    this.#response = response;
    // A command may block. Only a peer that does not read its response is given up.
    response.on("timeout", (socket: Socket) => {
      const isUnread = response.writableNeedDrain && !this.#isEventStream;
      if (response.writableEnded || isUnread) socket.destroy();
    });
  }

  header(name: string): string | undefined {
    return this.#message.headers[name] as string | undefined;
  }

  body(
    bytesMax: number,
    whenRoom: (bytes: number) => Promise<unknown>,
  ): Promise<Uint8Array | undefined> {
    const message = this.#message;
    const length = Number(this.header("content-length") ?? bytesMax);
    if (length > bytesMax) return Promise.resolve(undefined);
    return new Promise((resolve, reject) => {
      const chunks: Uint8Array[] = [];
      /** A long body is copied here as it comes, so that its chunks die young. */
      let whole: Uint8Array | undefined;
      let bytes = 0;
      const gather = (): void => {
        whole = new Uint8Array(length);
        whole.set(Buffer.concat(chunks.splice(0)));
        message.resume();
      };
      message.on("data", (chunk: Uint8Array) => {
        const start = bytes;
        bytes += chunk.length;
        if (bytes > bytesMax) return resolve(undefined);
        if (whole !== undefined) return whole.set(chunk, start);
        chunks.push(chunk);
        if (start > SHORT_BODY_BYTES || bytes <= SHORT_BODY_BYTES) return;
        message.pause();
        whenRoom(length).then(gather).catch((error) => {
          // The response discards the rest.
          bytes = Infinity;
          reject(error);
        });
      });
      message.on("end", () =>
        resolve(
          whole?.subarray(0, bytes) ??
            (chunks.length === 1 && bytes <= SHORT_BODY_BYTES
              ? chunks[0]
              : Buffer.concat(chunks)),
        ));
      for (const event of ["error", "close"]) {
        message.on(event, () => resolve(undefined));
      }
    });
  }

  respond(
    status: number,
    headers: HttpHeaders,
    body: string | Uint8Array,
  ): void {
    const length = Buffer.byteLength(body);
    this.#response.writeHead(status, { ...headers, "content-length": length });
    this.#end(body);
  }

  stream(status: number, headers: HttpHeaders): HttpBody {
    const response = this.#response;
    let drained: Promise<void> | undefined;
    let wake = (): void => {};
    for (const event of ["drain", "close"]) {
      response.on(event, () => {
        drained = undefined;
        wake();
      });
    }
    this.#isEventStream = headers["content-type"] === "text/event-stream";
    response.writeHead(status, headers);
    return {
      write(piece): Promise<void> | undefined {
        if (response.destroyed || response.write(piece)) return undefined;
        return drained ??= new Promise((resolve) => wake = resolve);
      },
      end: (piece) => this.#end(piece),
    };
  }

  #end(piece: string | Uint8Array): void {
    this.#response.end(piece);
    // A body that nobody has asked for must not hold up the peer.
    if (!this.#message.complete) this.#message.resume();
  }
}
