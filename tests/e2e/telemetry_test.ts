/** Metrics and spans of a real server, as an OpenTelemetry collector gets them. */

import { strict as assert } from "node:assert";
import { sleep, startServer } from "../_support/mod.ts";
import { goCold } from "../suites/_engines.ts";
import { Collector } from "./_collector.ts";

async function until(isDone: () => boolean, what: () => unknown) {
  for (let i = 0; i < 1000 && !isDone(); i++) await sleep(10);
  assert(isDone(), JSON.stringify(what()));
}

Deno.test("a collector gets the metrics under the names of its own receiver for Redis", async () => {
  await using collector = new Collector();
  const { environment } = collector;
  await using server = await startServer({ environment });
  using client = await server.connect();
  await client.call("SELECT", 3);
  await client.call("SET", "secret-key", "secret-value", "EX", 1000);
  await client.call("GET", "secret-key");
  await client.call("GET", "none");
  await until(
    () => collector.value("redis.cmd.calls", "get") === 2,
    () => [...collector.metrics],
  );
  assert.equal(collector.service, "aikv");
  const shown = (name: string) => {
    const { kind, unit } = collector.metrics.get(name)!;
    return `${kind} ${unit}`;
  };
  assert.equal(shown("redis.commands.processed"), "counter {command}");
  assert.equal(shown("redis.clients.connected"), "sum {client}");
  assert.equal(shown("redis.memory.used"), "gauge By");
  assert.equal(collector.value("redis.clients.connected"), 1);
  assert.equal(collector.value("redis.keyspace.hits"), 1);
  assert.equal(collector.value("redis.keyspace.misses"), 1);
  assert.equal(collector.value("redis.db.keys", "3"), 1);
  assert.equal(collector.value("redis.db.expires", "3"), 1);
  assert(collector.value("redis.memory.used")! > 0);
  assert(collector.value("redis.cpu.time", "user")! > 0);
  assert(collector.value("redis.cmd.latency", "get p99")! < 1);
  const names = `redis.clients.blocked redis.commands redis.connections.received
    redis.connections.rejected redis.db.avg_ttl redis.keys.evicted
    redis.keys.expired redis.memory.peak redis.memory.rss redis.memory.lua
    redis.memory.fragmentation_ratio redis.net.input redis.net.output
    redis.rdb.changes_since_last_save redis.replication.offset
    redis.slaves.connected redis.uptime redis.cmd.usec`.split(/\s+/);
  assert.deepEqual(names.filter((name) => !collector.metrics.has(name)), []);
});

Deno.test("a collector gets spans of slow commands and work in the background, without arguments", async () => {
  await using collector = new Collector();
  const { environment, spans } = collector;
  const options = ["--appendonly", "yes"];
  await using server = await startServer({ environment, options });
  using client = await server.connect();
  const find = (name: string) => spans.find((span) => span.name === name);
  await client.call("SELECT", 3);
  await client.call("DEBUG", "SLEEP", "0.05");
  await client.call("BGSAVE");
  await client.call("CONFIG", "SET", "slowlog-log-slower-than", 0);
  await client.call("SET", "secret", "hidden", "PX", 100_000);
  await client.call("LPUSH", "secret", "hidden").catch(() => {});
  await until(() => !!find("snapshot") && !!find("LPUSH"), () => spans);
  await client.call("BGREWRITEAOF");
  await until(() => find("aof rewrite") !== undefined, () => spans);
  const slow = find("DEBUG SLEEP") ?? find("DEBUG")!;
  assert(slow.milliseconds >= 50 && slow.milliseconds < 5000);
  assert.deepEqual(slow.attributes, {
    "db.system.name": "redis",
    "db.operation.name": slow.name,
    "db.namespace": "3",
  });
  assert(!slow.hasFailed && !find("snapshot")!.hasFailed);
  const failed = find("LPUSH")!;
  assert(failed.hasFailed);
  assert.equal(failed.attributes["db.response.status_code"], "WRONGTYPE");
  assert.equal(failed.attributes["error.type"], "WRONGTYPE");
  assert.doesNotMatch(JSON.stringify(spans), /secret|hidden/);

  await client.call("CONFIG", "SET", "telemetry-arguments", "yes");
  await client.call("GETDEL", "secret");
  await until(() => find("GETDEL") !== undefined, () => spans);
  assert.equal(find("GETDEL")!.attributes["db.query.text"], "GETDEL secret");
});

Deno.test("compactions of the LSM store are spans", async () => {
  await using collector = new Collector();
  const { environment, spans } = collector;
  const options = ["--storage-engine", "lsm"];
  await using server = await startServer({ environment, options });
  using client = await server.connect();
  for (const key of ["a", "b"]) {
    await client.call("SET", key, "value");
    await goCold({ client, isLsm: true });
  }
  await client.call("LSM", "COMPACT");
  await until(
    () => spans.some(({ name }) => name === "compaction"),
    () => spans,
  );
});

Deno.test("full syncs and failovers are spans", async () => {
  await using collector = new Collector();
  const { environment, spans } = collector;
  const options = ["--repl-diskless-sync-delay", "0"];
  await using master = await startServer({ environment, options });
  await using _replica = await startServer({
    environment,
    options: ["--replicaof", "127.0.0.1", String(master.port)],
  });
  const named = (wanted: string) => spans.filter(({ name }) => name === wanted);
  // One of the master, and one of the replica.
  await until(() => named("full sync").length >= 2, () => spans);
  using client = await master.connect();
  for (let i = 0; i < 100 && named("failover").length === 0; i++) {
    await client.call("FAILOVER").catch(() => {});
    await sleep(100);
  }
  assert.equal(named("failover")[0]?.hasFailed, false);
});

Deno.test("OTEL_TRACES_SAMPLER decides which spans are sent", async () => {
  await using collector = new Collector();
  const environment = {
    ...collector.environment,
    OTEL_TRACES_SAMPLER: "traceidratio",
    OTEL_TRACES_SAMPLER_ARG: "0.2",
  };
  const options = ["--slowlog-log-slower-than", "0"];
  await using server = await startServer({ environment, options });
  using client = await server.connect();
  for (let i = 0; i < 1000; i++) await client.call("ECHO", "x");
  const echoes = () => collector.spans.filter(({ name }) => name === "ECHO");
  await until(() => echoes().length > 100, () => echoes().length);
  await sleep(500);
  assert(echoes().length < 300, String(echoes().length));
});
