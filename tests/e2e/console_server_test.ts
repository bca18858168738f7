import { strict as assert } from "node:assert";
import { encodeCommand } from "../../console/resp.ts";
import {
  findFreePort,
  type RespClient,
  startServer,
  type TestServer,
} from "../_support/mod.ts";

/** Turns on the console of a server; resolves to its address. */
async function openConsole(
  server: TestServer,
  client: RespClient,
): Promise<string> {
  const port = findFreePort();
  await client.call("CONFIG", "SET", "console-port", port);
  await server.waitForLog(new RegExp(`http://127.0.0.1:${port}`));
  return `127.0.0.1:${port}`;
}

/** Status of a request whose headers no `fetch` would let through. */
async function statusOf(
  address: string,
  path: string,
  headers: Readonly<Record<string, string>>,
): Promise<number> {
  const [hostname, port] = address.split(":");
  using connection = await Deno.connect({ hostname, port: Number(port) });
  const lines = Object.entries({ host: address, ...headers })
    .map(([name, value]) => `${name}: ${value}\r\n`);
  await connection.write(
    new TextEncoder().encode(`GET ${path} HTTP/1.1\r\n${lines.join("")}\r\n`),
  );
  const bytes = new Uint8Array(64);
  const length = await connection.read(bytes) ?? 0;
  return Number(
    new TextDecoder().decode(bytes.subarray(0, length)).slice(9, 12),
  );
}

Deno.test("the console is served where the configuration says, and nowhere by default", async () => {
  await using server = await startServer();
  using client = await server.connect();
  assert.doesNotMatch(server.logs, /console/);
  const address = await openConsole(server, client);
  const page = await fetch(`http://${address}/`);
  assert.match(await page.text(), /main\.js/);
  const policy = page.headers.get("content-security-policy") ?? "";
  assert.match(policy, /default-src 'none'/);
  assert.doesNotMatch(policy, /unsafe/);
  assert.equal(await statusOf(address, "/../deno.json", {}), 404);
  await client.call("CONFIG", "SET", "console-port", 0);
  await assert.rejects(fetch(`http://${address}/`));
});

Deno.test("only the console's own page becomes a client", async () => {
  await using server = await startServer();
  using client = await server.connect();
  const address = await openConsole(server, client);
  const socket = {
    connection: "Upgrade",
    upgrade: "websocket",
    "sec-websocket-version": "13",
    "sec-websocket-key": btoa("0123456789abcdef"),
  };
  const clients = async () =>
    /total_connections_received:\d+/.exec(
      String(await client.call("INFO", "stats")),
    )?.[0];
  const before = await clients();
  const foreign: Record<string, string>[] = [
    {},
    { origin: "https://evil.example" },
    { origin: "http://evil.example", host: "evil.example" },
    { origin: `http://${address}`, "sec-fetch-site": "cross-site" },
  ];
  for (const headers of foreign) {
    assert.equal(
      await statusOf(address, "/client", { ...socket, ...headers }),
      403,
    );
  }
  assert.deepEqual(await clients(), before);
  const origin = `http://${address}`;
  assert.equal(await statusOf(address, "/client", { ...socket, origin }), 101);
});

Deno.test("a form that another site posts to the server's own port does nothing", async () => {
  await using server = await startServer();
  const body = encodeCommand(["SET", "key", "value"]);
  await fetch(`http://127.0.0.1:${server.port}/`, { method: "POST", body })
    .catch(() => {});
  using client = await server.connect();
  assert.equal(await client.call("EXISTS", "key"), 0);
});
