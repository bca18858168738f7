/** The console, the metrics endpoint and OpenTelemetry, with a server process. */

import assert from "node:assert/strict";
import { startConsole } from "../_support/console.ts";
import { until } from "../_support/contents.ts";
import { findFreePort, scrape, startServer } from "../_support/mod.ts";
import { Collector } from "../e2e/_collector.ts";

Deno.test("the console and the metrics are served over HTTP", async () => {
  const port = findFreePort();
  const options = ["--metrics-port", String(port)];
  const { server, address } = await startConsole({ options });
  await using _ = server;
  using client = await server.connect();
  await client.call("SET", "key", "value");
  const page = await fetch(`http://${address}/`);
  assert.equal(page.status, 200);
  assert.match(await page.text(), /<script/);
  const { values } = await scrape(port);
  assert.equal(values.get('redis_db_keys{db="db0"}'), 1);
});

Deno.test("an OpenTelemetry collector receives metrics", async () => {
  await using collector = new Collector();
  await using server = await startServer({
    environment: collector.environment,
  });
  using client = await server.connect();
  await client.call("SET", "key", "value");
  await until(
    "the collector has the number of keys",
    () => Promise.resolve(collector.value("redis.db.keys", "0") === 1),
  );
});
