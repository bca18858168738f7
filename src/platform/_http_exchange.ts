/** The requests and connections of `node:http` behind the interfaces of base. */

import { Buffer } from "node:buffer";
import type { IncomingMessage, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import type {
  HttpConnection,
  HttpExchange,
  HttpHeaders,
} from "../base/interfaces.ts";
import { HTTP_IDLE_MS_MAX } from "../base/limits.ts";
import { addressText, isLoopbackHost } from "./_address.ts";
import { requestTargetOf } from "./_http_target.ts";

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
      if (response.writableEnded) socket.destroy();
    });
  }

  header(name: string): string | undefined {
    return this.#message.headers[name] as string | undefined;
  }

  body(bytesMax: number): Promise<Uint8Array | undefined> {
    const message = this.#message;
    if (Number(this.header("content-length")) > bytesMax) {
      return Promise.resolve(undefined);
    }
    return new Promise((resolve) => {
      const chunks: Uint8Array[] = [];
      let bytes = 0;
      message.on("data", (chunk: Uint8Array) => {
        bytes += chunk.length;
        if (bytes <= bytesMax) return void chunks.push(chunk);
        chunks.length = 0;
        resolve(undefined);
      });
      message.on(
        "end",
        () => resolve(chunks.length === 1 ? chunks[0] : Buffer.concat(chunks)),
      );
      message.on("error", () => resolve(undefined));
    });
  }

  respond(
    status: number,
    headers: HttpHeaders,
    body: string | Uint8Array,
  ): void {
    const length = Buffer.byteLength(body);
    this.#response.writeHead(status, { ...headers, "content-length": length });
    this.#response.end(body);
    // A body that nobody has asked for must not hold up the peer.
    if (!this.#message.complete) this.#message.resume();
  }

  stream(headers: HttpHeaders): (text: string) => Promise<void> | undefined {
    const response = this.#response;
    let drained: Promise<void> | undefined;
    let wake = (): void => {};
    for (const event of ["drain", "close"]) {
      response.on(event, () => {
        drained = undefined;
        wake();
      });
    }
    response.writeHead(200, headers);
    return (text) => {
      if (response.destroyed || response.write(text)) return undefined;
      return drained ??= new Promise((resolve) => wake = resolve);
    };
  }
}
