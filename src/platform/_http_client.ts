/** HTTP as `node:http` and `node:https` speak it, which send a request once. */

import { Buffer } from "node:buffer";
import type { Agent as HttpAgent, IncomingMessage } from "node:http";
import type { Agent as HttpsAgent } from "node:https";
import process from "node:process";
import { ConnectError } from "../base/connect_error.ts";
import type {
  HttpClient,
  HttpRequest,
  HttpResponse,
  HttpTrust,
} from "../base/interfaces.ts";
import { assertKeyPair } from "./_key_pair.ts";
import { runtimeIo } from "./_runtime_io.ts";
import { type ChainCheck, trustOptions } from "./_socket_connect.ts";

// Loaded when first needed: only nodes of a cluster make requests.
const http = () => process.getBuiltinModule("node:http");
const https = () => process.getBuiltinModule("node:https");

/** See the interface. */
export class NodeHttpClient implements HttpClient {
  readonly #plain: HttpAgent;
  readonly #secure: HttpsAgent;

  constructor(trust: HttpTrust, checkChain?: ChainCheck) {
    if (trust.own) assertKeyPair(trust.own.certificate, trust.own.key);
    this.#plain = new (http().Agent)({ keepAlive: true });
    this.#secure = new (https().Agent)({
      keepAlive: true,
      ...trustOptions(trust, checkChain),
    });
  }

  post({ url, headers, body, signal }: HttpRequest): Promise<HttpResponse> {
    const isSecure = url.startsWith("https:");
    return new Promise((resolve, reject) => {
      const options = {
        method: "POST",
        headers: { ...headers, "content-length": Buffer.byteLength(body) },
        signal,
        agent: isSecure ? this.#secure : this.#plain,
      };
      let isConnected = false;
      const request = (isSecure ? https() : http()).request(url, options);
      request.on("socket", (socket) => {
        const event = isSecure ? "secureConnect" : "connect";
        if (request.reusedSocket) isConnected = true;
        else socket.once(event, () => isConnected = true);
      });
      request.on("response", (response) => {
        resolve({
          status: response.statusCode ?? 0,
          body: bytesOf(response, signal),
        });
      });
      request.on("error", (error: Error & { code?: string }) => {
        if (isConnected || signal.aborted) reject(error);
        else {
          const isRefused = error.code === "ECONNREFUSED";
          reject(new ConnectError(error.message, isRefused));
        }
      });
      request.end(body);
      runtimeIo.isUsed = true;
    });
  }

  close(): void {
    this.#plain.destroy();
    this.#secure.destroy();
  }
}

async function* bytesOf(
  response: IncomingMessage,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array> {
  for await (const bytes of response) {
    signal.throwIfAborted();
    yield bytes;
  }
}
