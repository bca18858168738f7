/**
 * HTTP servers that only answer, as the ceiling for the REST API. The arguments are a port
 * for listener.ts, which this runs too, a port for HTTP, and `Deno.serve` or `node:http`.
 */

import { createServer } from "node:http";

const [, port, kind] = Deno.args;
const BODY = '{"result":"0123456789abcdef"}';
const headers = { "content-type": "application/json" };

if (kind === "node:http") {
  createServer((_request, response) =>
    response.writeHead(200, { ...headers, "content-length": BODY.length })
      .end(BODY)
  ).listen(Number(port), "127.0.0.1");
} else {
  Deno.serve(
    { hostname: "127.0.0.1", port: Number(port), onListen: () => {} },
    () => new Response(BODY, { headers }),
  );
}
await import("./listener.ts");
