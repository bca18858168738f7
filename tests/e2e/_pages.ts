/** Static pages for a browser. */

const TYPES: Readonly<Record<string, string>> = {
  css: "text/css",
  html: "text/html",
  js: "text/javascript",
  json: "application/json",
  mjs: "text/javascript",
  svg: "image/svg+xml",
  wasm: "application/wasm",
};

export interface Site extends AsyncDisposable {
  readonly origin: string;
  /** All paths so far. */
  readonly requested: string[];
  /** Answers for paths, in place of their files, until they are deleted. */
  readonly overrides: Map<string, () => Response | Promise<Response>>;
}

/** Serves a folder on loopback, and these texts by their paths. */
export function servePages(
  folder: string,
  texts: Readonly<Record<string, string>> = {},
  headers: Readonly<Record<string, string>> = {},
): Site {
  const requested: string[] = [];
  const overrides: Site["overrides"] = new Map();
  const server = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen() {} },
    async (request) => {
      const path = new URL(request.url).pathname.replace(/\/$/, "/index.html");
      requested.push(path);
      const override = overrides.get(path);
      if (override !== undefined) return override();
      const body = texts[path] ??
        await Deno.readFile(folder + path).catch(() => undefined);
      if (body === undefined) return new Response(null, { status: 204 });
      const type = TYPES[path.split(".").at(-1)!];
      return new Response(body, {
        headers: { "content-type": type, ...headers },
      });
    },
  );
  return {
    origin: `http://127.0.0.1:${server.addr.port}`,
    requested,
    overrides,
    [Symbol.asyncDispose]: () => server.shutdown(),
  };
}
