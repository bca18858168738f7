/** Static pages for a browser. */

import { repositoryRoot } from "../_support/mod.ts";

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

/** Lets `answer` replace each file of the package's program by a response or by another body. */
export function overrideProgram(
  site: Site,
  answer: (name: string, bytes: Uint8Array) => Response | string | undefined,
): void {
  for (const folder of ["/browser", "/wasm"]) {
    const directory = `${repositoryRoot}dist/npm${folder}`;
    for (const { name } of Deno.readDirSync(directory)) {
      site.overrides.set(`${folder}/${name}`, async () => {
        const bytes = await Deno.readFile(`${directory}/${name}`);
        const given = answer(name, bytes) ?? bytes;
        const headers = { "content-type": TYPES[name.split(".").at(-1)!] };
        const response = given instanceof Response
          ? given
          : new Response(given, { headers });
        response.headers.set("cache-control", "no-store");
        return response;
      });
    }
  }
}
