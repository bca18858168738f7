/**
 * Serves the console: a page from memory, and a WebSocket behind which is an
 * ordinary client. There is nothing else to ask for: what the page shows comes from
 * commands.
 */

import { describeOptions } from "../../config/mod.ts";
import { HttpPort } from "../../http/http_port.ts";
import { pageRefusal, socketRefusal } from "./own_page.ts";
import type { Platform } from "../../base/platform.ts";
import type { Server } from "../../server/server.ts";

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

type ConsoleHost = Pick<Server, "clients" | "config" | "log">;

/** The HTTP port of the web console. */
export class ConsoleServer {
  readonly #server: ConsoleHost;
  readonly #platform: Platform;
  readonly #files = new Map<
    string,
    { readonly type: string; readonly bytes: Uint8Array<ArrayBuffer> }
  >();
  readonly #port: HttpPort;

  constructor(server: ConsoleHost, platform: Platform) {
    this.#server = server;
    this.#platform = platform;
    this.#port = new HttpPort({
      config: server.config,
      log: server.log,
      http: platform.http,
      name: "console",
      greeting: "The console is at",
      obstacle: () => this.#readFiles(),
      listen: (place) =>
        platform.http.listen(place, (request) => this.answer(request)),
    });
  }

  /** Serves where the configuration says, now and after each change of it. */
  async start(): Promise<void> {
    const { config, log } = this.#server;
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
        const bytes = this.#platform.readProgramFile(`console/dist/${name}`);
        this.#files.set(path, { type, bytes });
      }
      const groups = describeOptions(this.#server.config.table);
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
    const { clients, config } = this.#server;
    const path = new URL(request.url).pathname;
    const names = config.values.consoleHosts.split(/[ \t-\r]+/);
    const isSocket = path === SOCKET_PATH;
    const refusal = (isSocket ? socketRefusal : pageRefusal)(request, names);
    if (refusal !== undefined) return plain(403, refusal);
    if (isSocket) {
      const { response, stream } = this.#platform.http.upgrade(request);
      const client = clients.accept(stream);
      if (client !== undefined) client.isConsole = true;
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
