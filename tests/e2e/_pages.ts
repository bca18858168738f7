/** Static pages for a browser. */

const TYPES = {
  css: "text/css",
  html: "text/html",
  js: "text/javascript",
  json: "application/json",
  mjs: "text/javascript",
  svg: "image/svg+xml",
  wasm: "application/wasm",
};

/** Serves a folder on loopback, and these texts by their paths. `requested` has all paths so far. */
export function servePages(folder, texts = {}, headers = {}) {
  const requested = [];
  const server = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen() {} },
    async (request) => {
      const path = new URL(request.url).pathname.replace(/\/$/, "/index.html");
      requested.push(path);
      const body = texts[path] ??
        await Deno.readFile(folder + path).catch(() => undefined);
      if (body === undefined) return new Response(null, { status: 204 });
      const type = TYPES[path.split(".").at(-1)];
      return new Response(body, {
        headers: { "content-type": type, ...headers },
      });
    },
  );
  return {
    origin: `http://127.0.0.1:${server.addr.port}`,
    requested,
    [Symbol.asyncDispose]: () => server.shutdown(),
  };
}
