/** Requests of those who mean no good. What all platforms do is in the suites. */

import { strict as assert } from "node:assert";
import type { HttpServer, Stream } from "../../../src/base/interfaces.ts";
import {
  HTTP_CONNECTIONS_MAX,
  HTTP_HEAD_BYTES_MAX,
} from "../../../src/base/limits.ts";
import { DenoHttpServers } from "../../../src/platform/deno/http_server.ts";
import { sleep } from "../../_support/mod.ts";

const ANYWHERE = { hostname: "127.0.0.1", port: 0 };

/** Sends bytes to a server; resolves to all that it answers before it ends the connection. */
async function send(server: HttpServer, text: string): Promise<string> {
  const [hostname, port] = server.address.split(":");
  const connection = await Deno.connect({ hostname, port: Number(port) });
  await connection.write(new TextEncoder().encode(text));
  return await new Response(connection.readable).text();
}

Deno.test("connections that do not ask in time, or ask for nothing more, are ended", async () => {
  const servers = new DenoHttpServers({ requestMs: 100, idleMs: 100 });
  const server = await servers.listen(ANYWHERE, () => new Response("secret"));
  const head = "GET / HTTP/1.1\r\nHost: a\r\n";
  assert.doesNotMatch(await send(server, ""), /secret/);
  assert.doesNotMatch(await send(server, head), /secret/);
  assert.match(await send(server, `${head}\r\n`), /^HTTP\/1.1 200 .*secret$/s);
  await server.close();
});

Deno.test("who holds many connections keeps nobody out", async () => {
  const server = await new DenoHttpServers()
    .listen(ANYWHERE, () => new Response("good"));
  let held = 3 * HTTP_CONNECTIONS_MAX;
  const ended = Array.from({ length: held }, async () => {
    await send(server, "GET / HTTP/1.1\r\n").catch(() => {});
    held--;
  });
  while (held > HTTP_CONNECTIONS_MAX) await sleep(5);
  const response = await fetch(`http://${server.address}/`);
  assert.equal(await response.text(), "good");
  await server.close();
  await Promise.all(ended);
});

Deno.test("requests that no browser would send do not reach the handler", async () => {
  const asked: string[] = [];
  const server = await new DenoHttpServers().listen(ANYWHERE, (request) => {
    asked.push(
      `${request.method} ${request.url} ${request.headers.get("host")}`,
    );
    return new Response("good\n");
  });
  const long = "x".repeat(HTTP_HEAD_BYTES_MAX);
  const rest = "HTTP/1.1\r\nHost: a\r\n";
  for (
    const request of [
      `GET /${long} ${rest}\r\n`,
      `GET / ${rest}X-Long: ${long}\r\n\r\n`,
      `GET http://user@b/ ${rest}Connection: close\r\n\r\n`,
      `OPTIONS * ${rest}Connection: close\r\n\r\n`,
      "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n",
      "*1\r\n$4\r\nPING\r\n",
    ]
  ) assert.match(await send(server, request), /^HTTP\/1.1 4\d\d /, request);
  assert.deepEqual(asked, []);
  // What stands in a body is no request: a foreign page may have sent it.
  const body = `GET /2 ${rest}\r\n`;
  const answers = await send(
    server,
    `POST /1 ${rest}Connection: close\r\nContent-Length: ${body.length}\r\n\r\n${body}`,
  );
  assert.match(answers, /^HTTP\/1.1 200 .*\r\n\r\ngood\n$/s);
  assert.deepEqual(asked, ["POST http://localhost/1 a"]);
  await send(server, `GET http://b:1?c ${rest}Connection: close\r\n\r\n`);
  assert.equal(asked[1], "GET http://localhost/?c b:1");
  await server.close();
});

Deno.test("a request for another protocol may be answered as any other", async () => {
  const server = await new DenoHttpServers()
    .listen(ANYWHERE, () => new Response("no\n", { status: 403 }));
  const answer = await send(
    server,
    "GET / HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n",
  );
  assert.match(answer, /^HTTP\/1.1 403 .*\r\n\r\nno\n$/s);
  await server.close();
});

Deno.test("a WebSocket may be idle for longer than a request may take", async () => {
  const servers = new DenoHttpServers({ requestMs: 50, idleMs: 50 });
  const streams: Stream[] = [];
  const server = await servers.listen(ANYWHERE, (request) => {
    const { response, stream } = servers.upgrade(request);
    streams.push(stream);
    return response;
  });
  const client = new WebSocket(`ws://${server.address}/`);
  await new Promise((resolve) => client.onopen = resolve);
  await sleep(200);
  client.send(Uint8Array.of(7));
  const bytes = new Uint8Array(2);
  assert.equal(await streams[0].read(bytes), 1);
  const closed = new Promise((resolve) => client.onclose = resolve);
  streams[0].close();
  await closed;
  await server.close();
});

Deno.test("whoever sends while nobody reads has to wait", async () => {
  const servers = new DenoHttpServers();
  const server = await servers.listen(
    ANYWHERE,
    (request) => servers.upgrade(request).response,
  );
  const [hostname, port] = server.address.split(":");
  using connection = await Deno.connect({ hostname, port: Number(port) });
  const head = "GET / HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\n" +
    "Upgrade: websocket\r\nSec-WebSocket-Key: a\r\n\r\n";
  await connection.write(new TextEncoder().encode(head));
  // One message of a gigabyte.
  await connection.write(
    Uint8Array.of(0x82, 0xff, 0, 0, 0, 0, 0x40, 0, 0, 0, 0, 0, 0, 0),
  );
  let sent = 0;
  const part = new Uint8Array(65536);
  for (let isStuck = false; !isStuck;) {
    const waited = sleep(500).then(() => true);
    const written = connection.write(part).then((length) => {
      sent += length;
      return false;
    }, () => false);
    isStuck = await Promise.race([written, waited]);
    assert.ok(sent < 32 * 1024 * 1024, "more than the kernel's buffers");
  }
  await server.close();
});
