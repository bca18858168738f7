/** `metrics-port` of a running server, beside redis_exporter. */

import { strict as assert } from "node:assert";
import {
  bytesToLatin1,
  findFreePort,
  redisTest,
  type Scrape,
  scrape,
  sleep,
  startServer,
  type TestServer,
} from "../_support/mod.ts";
import { until } from "../_support/contents.ts";

async function startWithMetrics(
  ...options: string[]
): Promise<{ server: TestServer; port: number }> {
  const port = findFreePort();
  const server = await startServer({
    options: ["--metrics-port", String(port), ...options],
  });
  return { server, port };
}

/** Has the server use many of its counters. */
async function use(server: TestServer): Promise<void> {
  using client = await server.connect();
  for (
    const command of [
      ["CONFIG", "SET", "latency-monitor-threshold", "1"],
      ["CONFIG", "SET", "slowlog-log-slower-than", "0"],
      ["SET", "a", "1"],
      ["SET", "b", "1", "EX", "1000"],
      ["INCR", "a"],
      ["GET", "a"],
      ["GET", "none"],
      ["LPUSH", "a", "1"],
      ["NOSUCH"],
      ["SET", "a"],
      ["DEBUG", "SLEEP", "0.01"],
      ["CONFIG", "SET", "slowlog-log-slower-than", "-1"],
      // A later spike would replace this one between two scrapes.
      ["CONFIG", "SET", "latency-monitor-threshold", "0"],
    ]
  ) await client.send(...command);
}

/** Metrics of the exporter that are none of the server. */
const EXPORTERS_OWN =
  /^redis_(?:exporter_|target_scrape_|last_key_groups_scrape_)/;

/** Metrics that the exporter reads wrongly, or from Redis's older names, and why. */
const MISREAD: Readonly<Record<string, string>> = {
  redis_db_keys_cached: "it is KeyDB's; the exporter takes subexpiry for it",
  redis_db0_distrib_strings_sizes: "the exporter makes a 0 of the text",
};

/** A label that the exporter of Debian does not have yet. */
const NEW_LABEL = /master_replid="\w*",/;

/** Metrics with another type in the exporter of Debian than in today's. */
const OTHER_TYPE = ["redis_expired_time_cap_reached_total"];

/** Figures of the moment, which the exporter's own connection changes. */
const MOMENTARY =
  /^redis_(?:connected_clients|client_recent|mem_|memory_used|allocator|start_time|slowlog|last_slow)/;

function nameOf(key: string): string {
  return key.replace(/\{.*/, "");
}

function withoutNewLabel({ values }: Scrape): Map<string, number> {
  return new Map(
    [...values].map(([key, value]) => [key.replace(NEW_LABEL, ""), value]),
  );
}

/** Asks the exporter until it listens. */
async function scrapeWhenReady(port: number): Promise<Scrape> {
  for (let tries = 0;; tries++) {
    try {
      return await scrape(port);
    } catch (error) {
      if (tries === 100) throw error;
      await sleep(50);
    }
  }
}

async function scrapeByExporter(
  server: TestServer,
  ...options: string[]
): Promise<Scrape> {
  const port = findFreePort();
  const exporter = new Deno.Command("prometheus-redis-exporter", {
    args: [
      `-redis.addr=redis://127.0.0.1:${server.port}`,
      `-web.listen-address=127.0.0.1:${port}`,
      "-include-system-metrics",
      ...options,
    ],
    stdout: "null",
    stderr: "null",
  }).spawn();
  try {
    return await scrapeWhenReady(port);
  } finally {
    exporter.kill();
    await exporter.status;
  }
}

redisTest(
  "redis_exporter tells the same as the server itself",
  async () => {
    const { server, port } = await startWithMetrics("--appendonly", "yes");
    await using _ = server;
    await using replica = await startServer({
      options: ["--replicaof", `127.0.0.1 ${server.port}`],
    });
    using client = await replica.connect();
    while (!/link_status:up/.test(String(await client.call("INFO")))) {
      await sleep(20);
    }
    await use(server);
    const before = await scrape(port);
    const exported = await scrapeByExporter(server);
    const after = await scrape(port);
    const lows = withoutNewLabel(before);
    const highs = withoutNewLabel(after);

    const problems: string[] = [];
    let compared = 0;
    for (const [key, value] of exported.values) {
      const name = nameOf(key);
      if (!name.startsWith("redis_") || EXPORTERS_OWN.test(name)) continue;
      if (Object.hasOwn(MISREAD, name)) continue;
      compared++;
      const low = lows.get(key) ?? 0;
      const high = highs.get(key);
      if (high === undefined) problems.push(`${key} is missing`);
      else if (
        !MOMENTARY.test(name) &&
        (value < Math.min(low, high) || value > Math.max(low, high))
      ) problems.push(`${key} is ${value}, not from ${low} to ${high}`);
    }
    for (const [name, type] of exported.types) {
      const own = after.types.get(name);
      if (own !== undefined && own !== type && !OTHER_TYPE.includes(name)) {
        problems.push(`${name} is a ${own}, not a ${type}`);
      }
    }
    assert.deepEqual(problems, []);
    assert.ok(compared > 200, `${compared} compared`);
  },
  ["prometheus-redis-exporter"],
);

redisTest(
  "consumer groups of streams that are named are as redis_exporter tells them",
  async () => {
    const streams = "jobs,db1=a%3Db,none,text,jobs";
    const { server, port } = await startWithMetrics(
      ...["--metrics-streams", streams],
    );
    await using _ = server;
    using client = await server.connect();
    const send = (command: string) => client.send(...command.split(" "));
    await send("SET text 1");
    await send("XADD other 1-1 a 1");
    await send("XGROUP CREATE other readers 0");
    for (const [db, name] of [["0", "jobs"], ["1", "a=b"]]) {
      await send(`SELECT ${db}`);
      for (const id of ["5-1", "6-1", "7-1", "8-1"]) {
        await send(`XADD ${name} ${id} a 1`);
      }
      await send(`XGROUP CREATE ${name} early 0`);
      await send(`XGROUP CREATE ${name} late $ ENTRIESREAD 4`);
      await send(`XREADGROUP GROUP early me COUNT 1 STREAMS ${name} >`);
    }
    const ofGroups = ({ values }: Scrape) =>
      [...values].filter(([name]) =>
        /^redis_stream_group_(?!consumer_)/.test(name)
      ).sort();
    const own = await scrape(port);
    const found = ofGroups(own);
    assert.equal(found.length, 5 * 4);
    assert.equal(
      own.values.get(
        'redis_stream_group_lag{db="db0",group="early",stream="jobs"}',
      ),
      3,
    );
    const exported = await scrapeByExporter(
      server,
      "-check-single-streams=jobs,db1=a%3Db",
    );
    // That of Debian does not have these yet.
    const isNew = /_(?:lag|entries_read)\{/;
    assert.deepEqual(
      found.filter(([name]) => !isNew.test(name)),
      ofGroups(exported),
    );
    // A deleted entry that is still to come: nobody knows how many there are.
    await send("SELECT 0");
    await send("XDEL jobs 7-1");
    const lags = [...(await scrape(port)).values.keys()]
      .filter((name) => /_lag\{.*"jobs"/.test(name));
    assert.deepEqual(
      lags,
      ['redis_stream_group_lag{db="db0",group="late",stream="jobs"}'],
    );
  },
  ["prometheus-redis-exporter"],
);

Deno.test("the port for metrics can be changed, unless that is taken", async () => {
  const { server, port } = await startWithMetrics();
  await using _ = server;
  using client = await server.connect();
  const set = async (option: string, value: string | number) =>
    bytesToLatin1(
      (await client.send("CONFIG", "SET", option, String(value))).raw,
    );
  const isOpen = (at: number) =>
    fetch(`http://127.0.0.1:${at}/livez`).then(
      async (response) => await response.text() === "ok\n",
      () => false,
    );
  assert.ok(await isOpen(port));

  assert.match(
    await set("metrics-port", server.port),
    /^-ERR .*Unable to listen on this port/,
  );
  assert.ok(await isOpen(port));

  const other = findFreePort();
  await set("metrics-port", other);
  assert.deepEqual([await isOpen(port), await isOpen(other)], [false, true]);
  await set("metrics-bind", "0.0.0.0");
  assert.ok(await isOpen(other));
  await set("metrics-port", 0);
  assert.equal(await isOpen(other), false);
});

Deno.test("a replica without its master lives, and is not ready", async () => {
  const { server, port } = await startWithMetrics(
    "--replicaof",
    `127.0.0.1 ${findFreePort()}`,
  );
  await using _ = server;
  const ask = async (path: string) => {
    const response = await fetch(`http://127.0.0.1:${port}/${path}`);
    return `${response.status} ${await response.text()}`;
  };
  assert.equal(await ask("livez"), "200 ok\n");
  assert.equal(await ask("readyz"), "503 the link to the master is down\n");
  using client = await server.connect();
  await client.send("REPLICAOF", "NO", "ONE");
  assert.equal(await ask("readyz"), "200 ok\n");
});

Deno.test("a server that cannot save is not ready until it can", async () => {
  const { server, port } = await startWithMetrics("--save", "3600 1");
  await using _ = server;
  const answers = (expected: string) =>
    until(`/readyz answers ${expected}`, async () => {
      const response = await fetch(`http://127.0.0.1:${port}/readyz`);
      return `${response.status} ${await response.text()}` === expected;
    });
  using client = await server.connect();
  // A snapshot cannot replace a directory.
  await Deno.mkdir(`${server.directory}/dump.rdb`);
  await client.call("BGSAVE");
  await answers("503 writes are refused after a disk error\n");
  await Deno.remove(`${server.directory}/dump.rdb`);
  await client.call("BGSAVE");
  await answers("200 ok\n");
});

Deno.test("a page that has its name lead to the server reads no metrics", async () => {
  const { server, port } = await startWithMetrics();
  await using _ = server;
  const ask = async (host: string) => {
    using connection = await Deno.connect({ port });
    const request =
      `GET /metrics HTTP/1.1\r\nHost: ${host}\r\nConnection: close\r\n\r\n`;
    await connection.write(new TextEncoder().encode(request));
    return await new Response(connection.readable).text();
  };
  assert.match(await ask(`127.0.0.1:${port}`), /^HTTP\/1.1 200 .*redis_up 1/s);
  const refusal = await ask(`evil.example:${port}`);
  assert.match(refusal, /^HTTP\/1.1 403 /);
  assert.doesNotMatch(refusal, /redis_up/);
  using client = await server.connect();
  await client.send("CONFIG", "SET", "metrics-hosts", "a.example Evil.example");
  assert.match(await ask(`evil.example:${port}`), /^HTTP\/1.1 200 /);
});
