/** HTTP as the runtime speaks it. */

import { ConnectError } from "../../base/connect_error.ts";
import type {
  HttpClient,
  HttpRequest,
  HttpResponse,
  HttpTrust,
} from "../../base/interfaces.ts";
import { runtimeIo } from "../_runtime_io.ts";
import { withoutProxy } from "./_no_proxy.ts";

/** The runtime's words for a request that came no further than connecting. */
const NOT_CONNECTED = /client error \(Connect\)(?:: )?/;

/** See the interface. */
export class DenoHttpClient implements HttpClient {
  readonly #client: Deno.HttpClient;
  #isClosed = false;

  constructor(trust: HttpTrust = { authorities: [] }) {
    const { authorities, own } = trust;
    const options = {
      caCerts: [...authorities],
      // HTTP/2 would send all requests by one connection, also after it went dead.
      http2: false,
    };
    this.#client = withoutProxy(() =>
      own === undefined
        ? Deno.createHttpClient(options)
        : Deno.createHttpClient({
          ...options,
          cert: own.certificate,
          key: own.key,
        })
    );
  }

  async post(request: HttpRequest): Promise<HttpResponse> {
    const { url, headers, body, signal } = request;
    runtimeIo.isUsed = true;
    try {
      const response = await fetch(url, {
        method: "POST",
        headers,
        body: streamOf(body),
        signal,
        redirect: "error",
        client: this.#client,
      });
      return { status: response.status, body: bytesOf(response, signal) };
    } catch (error) {
      throw toRequestError(error);
    }
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#client.close();
  }
}

/**
 * Streams are sent once. The runtime sends anything else again when a
 * connection that has been used before breaks, even if the request was executed.
 */
function streamOf(text: string): ReadableStream<Uint8Array> {
  return new ReadableStream({
    start(controller) {
      controller.enqueue(new TextEncoder().encode(text));
      controller.close();
    },
  });
}

/**
 * The body as it comes. The runtime also ends it when the signal aborts, but no more
 * once it has collected the response as garbage, which may happen while it is read.
 */
async function* bytesOf(
  { body }: Response,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array> {
  if (body === null) return;
  const reader = body.getReader();
  const cancel = () => void reader.cancel().catch(() => {});
  signal.addEventListener("abort", cancel);
  try {
    for (;;) {
      const { value } = await reader.read();
      signal.throwIfAborted();
      if (value === undefined) return;
      yield value;
    }
  } finally {
    signal.removeEventListener("abort", cancel);
    cancel();
  }
}

function toRequestError(error: unknown): Error {
  if (!(error instanceof Error)) return new Error(String(error));
  // The message says only that the request failed.
  const { message } = error.cause instanceof Error ? error.cause : error;
  const reason = message.replace(/ \(os error \d+\)/, "");
  const match = NOT_CONNECTED.exec(reason);
  return match === null
    ? new Error(reason, { cause: error })
    : new ConnectError(
      reason.slice(match.index + match[0].length),
      /refused/i.test(reason),
    );
}
