/**
 * Threads for sockets listen one after the other, and the first one's clients were served
 * while the server waited for the last: before it had loaded its data, or heard signals.
 */

import { strict as assert } from "node:assert";
import {
  scaledUp,
  sleep,
  spawnServer,
  startServer,
  type TestServer,
} from "../_support/mod.ts";

const ROUNDS = scaledUp(2);
const START_MS_MAX = 60_000;

/** The first reply to `GET key` that is not about loading, asked for as early as can be. */
async function firstValue(server: TestServer): Promise<string> {
  for (const endMs = performance.now() + START_MS_MAX;;) {
    assert.ok(performance.now() < endMs, server.logs);
    using client = await server.connect().catch(() => undefined);
    if (client === undefined) await sleep(1);
    // The server's look whether the port is free may take a client along.
    const reply = await client?.send("GET", "key").catch(() => undefined);
    const text = reply && new TextDecoder().decode(reply.raw);
    if (text !== undefined && !text.startsWith("-LOADING")) return text;
  }
}

Deno.test("the first client finds the data, and a signal behind it ends the server in order", async () => {
  await using saver = await startServer();
  using client = await saver.connect();
  await client.call("SET", "key", "value");
  await client.call("SAVE");
  for (let round = 0; round < ROUNDS; round++) {
    await using server = await spawnServer({
      options: ["--io-threads", "8", "--dir", saver.directory],
    });
    assert.equal(await firstValue(server), "$5\r\nvalue\r\n");
    server.signal("SIGTERM");
    assert.equal((await server.waitForExit()).code, 0);
  }
});

Deno.test("a signal while data are loaded ends the server, which leaves the file alone", async () => {
  await using saver = await startServer();
  using client = await saver.connect();
  await client.call("DEBUG", "POPULATE", 1000);
  await client.call("SAVE");
  const path = `${saver.directory}/dump.rdb`;
  const saved = await Deno.readFile(path);
  await using server = await startServer({
    options: [
      ...["--dir", saver.directory, "--save", "1 1"],
      ...["--key-load-delay", "60000"],
      ...["--loading-process-events-interval-bytes", "1024"],
    ],
  });
  server.signal("SIGTERM");
  assert.equal((await server.waitForExit(30_000)).code, 0);
  assert.match(server.logs, /shutdown signal during loading/);
  assert.deepEqual(await Deno.readFile(path), saved);
});
