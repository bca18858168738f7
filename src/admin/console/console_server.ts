/**
 * Serves the console: a page from memory, and a WebSocket behind which is an
 * ordinary client. There is nothing else to ask for: what the page shows comes from
 * commands.
 */

import type { HttpServers, Stream } from "../../base/interfaces.ts";
import { type Config, describeOptions } from "../../config/mod.ts";
import { HttpPort } from "../../http/http_port.ts";
import type { Log } from "../../monitoring/log/log.ts";
import { pageRefusal, socketRefusal } from "./own_page.ts";

/** Parts of the server that the console uses. */
export interface ConsoleParts {
  readonly config: Config;
  readonly log: Log;
  readonly http: HttpServers;
  /** Reads a file of the page; throws if the page has not been built. */
  readFile(name: string): Uint8Array<ArrayBuffer>;
  /** Takes a client. */
  onStream(stream: Stream): void;
}

const SOCKET_PATH = "/client";
/** The declarations of the options. The page cannot bundle those of the data types. */
const OPTIONS_PATH = "/options.json";
const FILES: readonly { path: string; name: string; type: string }[] = [
  { path: "/", name: "index.html", type: "text/html; charset=utf-8" },
  { path: "/main.js", name: "main.js", type: "text/javascript; charset=utf-8" },
  { path: "/style.css", name: "style.css", type: "text/css; charset=utf-8" },
  { path: "/icon.svg", name: "icon.svg", type: "image/svg+xml" },
];

/** Nothing runs, loads or is sent but what this server has served itself. */
const SECURITY_HEADERS = {
  "content-security-policy": [
    "default-src 'none'",
    "script-src 'self'",
    "style-src 'self'",
    "img-src 'self'",
    "connect-src 'self'",
    "base-uri 'none'",
    "form-action 'none'",
    "frame-ancestors 'none'",
    "require-trusted-types-for 'script'",
  ].join("; "),
  "cross-origin-opener-policy": "same-origin",
  "cross-origin-resource-policy": "same-origin",
  "referrer-policy": "no-referrer",
  "x-content-type-options": "nosniff",
  "x-frame-options": "DENY",
  // After an update the next look shows the new page.
  "cache-control": "no-store",
};

/** See the top of the file. */
export class ConsoleServer {
  readonly #parts: ConsoleParts;
  readonly #files = new Map<
    string,
    { readonly type: string; readonly bytes: Uint8Array<ArrayBuffer> }
  >();
  readonly #port: HttpPort;

  constructor(parts: ConsoleParts) {
    this.#parts = parts;
    this.#port = new HttpPort({
      ...parts,
      name: "console",
      greeting: "The console is at",
      obstacle: () => this.#readFiles(),
      answer: (request) => this.answer(request),
    });
  }

  /** Serves where the configuration says, now and after each change of it. */
  async start(): Promise<void> {
    const { config, log } = this.#parts;
    const problem = await this.#port.open();
    if (problem !== undefined) {
      // The data are served all the same, and CONFIG GET tells the truth.
      log.warning(`The console is disabled: ${problem}`);
      config.assign("console-port", ["0"]);
    }
    this.#port.follow();
  }

  close(): Promise<void> {
    return this.#port.close();
  }

  /** Says why the page cannot be served. */
  #readFiles(): string | undefined {
    try {
      for (const { path, name, type } of FILES) {
        if (this.#files.has(path)) continue;
        this.#files.set(path, { type, bytes: this.#parts.readFile(name) });
      }
      const groups = describeOptions(this.#parts.config.table);
      this.#files.set(OPTIONS_PATH, {
        type: "application/json",
        bytes: new TextEncoder().encode(JSON.stringify(groups)),
      });
      return undefined;
    } catch (error) {
      return (error as Error).message;
    }
  }

  /** Answers a request of a browser. */
  answer(request: Request): Response {
    const { http, config, onStream } = this.#parts;
    const path = new URL(request.url).pathname;
    const names = config.values.consoleHosts.split(/\s+/);
    const isSocket = path === SOCKET_PATH;
    const refusal = (isSocket ? socketRefusal : pageRefusal)(request, names);
    if (refusal !== undefined) return plain(403, refusal);
    if (isSocket) {
      const { response, stream } = http.upgrade(request);
      onStream(stream);
      return response;
    }
    const file = this.#files.get(path);
    if (file === undefined) return plain(404, "Not found.");
    return new Response(request.method === "HEAD" ? null : file.bytes, {
      headers: { ...SECURITY_HEADERS, "content-type": file.type },
    });
  }
}

function plain(status: number, text: string): Response {
  return new Response(`${text}\n`, {
    status,
    headers: { ...SECURITY_HEADERS, "content-type": "text/plain" },
  });
}
