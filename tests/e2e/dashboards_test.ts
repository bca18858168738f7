/** What is in deploy/ for Prometheus and Grafana, with their own checks. */

import { strict as assert } from "node:assert";
import {
  findFreePort,
  readMetrics,
  redisTest,
  repositoryRoot,
  sleep,
  startServer,
} from "../_support/mod.ts";

const RULES = `${repositoryRoot}deploy/prometheus/aikv.rules.yml`;
const DASHBOARD = `${repositoryRoot}deploy/grafana/aikv.json`;

/** Runs promtool, which says what is wrong. */
async function promtool(...args: string[]): Promise<void> {
  const { success, stdout, stderr } = await new Deno.Command("promtool", {
    args,
  }).output();
  const decoder = new TextDecoder();
  assert.ok(success, decoder.decode(stdout) + decoder.decode(stderr));
}

/** Queries of the dashboard, with values for its variables. */
function dashboardQueries(): string[] {
  const { panels } = JSON.parse(Deno.readTextFileSync(DASHBOARD)) as {
    panels: { targets?: { expr: string }[] }[];
  };
  const queries = panels.flatMap(({ targets = [] }) =>
    targets.map(({ expr }) =>
      expr.replaceAll("$__rate_interval", "1m").replace(/\$\w+/g, ".*")
    )
  );
  assert.ok(queries.length > 20);
  return queries;
}

/** What a server tells after some commands. */
async function metricsText(
  options: readonly string[],
  commands: readonly string[],
): Promise<string> {
  const port = findFreePort();
  await using server = await startServer({
    options: [...options, "--metrics-port", String(port)],
  });
  using client = await server.connect();
  for (const command of commands) await client.send(...command.split(" "));
  // The first timer of the background work.
  await sleep(200);
  return await (await fetch(`http://127.0.0.1:${port}/metrics`)).text();
}

/** The same of a node of a cluster whose data are on disk. */
async function nodeMetricsText(): Promise<string> {
  const store = await Deno.makeTempDir();
  const text = await metricsText(
    [...["--cluster-enabled", "yes", "--cluster-store", `file:${store}`], ...[
      "--storage-engine",
      "lsm",
    ]],
    ["NOSUCH", "GET a"],
  );
  await Deno.remove(store, { recursive: true });
  return text;
}

/** Names as queries use them. */
function metricNames(text: string): string[] {
  return [...readMetrics(text).types].flatMap(([name, type]) =>
    type === "histogram" ? [`${name}_bucket`] : [name]
  );
}

redisTest("the alerts are valid, and come when they should", async () => {
  await promtool("check", "rules", RULES);
  await promtool("test", "rules", RULES.replace(".yml", ".test.yml"));
}, ["promtool"]);

redisTest("Prometheus understands the dashboard's queries", async () => {
  const path = await Deno.makeTempFile({ suffix: ".yml" });
  const rules = dashboardQueries().map((expr, index) => ({
    record: `query:${index}`,
    expr,
  }));
  try {
    // JSON is YAML.
    await Deno.writeTextFile(
      path,
      JSON.stringify({ groups: [{ name: "dashboard", rules }] }),
    );
    await promtool("check", "rules", path);
  } finally {
    await Deno.remove(path);
  }
}, ["promtool"]);

redisTest(
  "names of AiKv's own metrics are as Prometheus wants them",
  async () => {
    const child = new Deno.Command("promtool", {
      args: ["check", "metrics"],
      stdin: "piped",
      stdout: "null",
      stderr: "piped",
    }).spawn();
    const writer = child.stdin.getWriter();
    await writer.write(new TextEncoder().encode(await nodeMetricsText()));
    await writer.close();
    const { stderr } = await child.output();
    const complaints = new TextDecoder().decode(stderr).trim().split("\n");
    // Those of the exporter are as people know them.
    assert.deepEqual(complaints.filter((line) => !/^redis_/.test(line)), []);
  },
  ["promtool"],
);

Deno.test("the dashboard and the alerts use only metrics that there are", async () => {
  const names = new Set([
    "up",
    ...metricNames(await nodeMetricsText()),
    ...metricNames(await metricsText([], ["ARCHIVE REPORT 1 ONCE"])),
    ...metricNames(await metricsText(["--replicaof", "127.0.0.1 1"], [])),
    // Replicas have these from their master; another test has one.
    "redis_connected_slave_offset_bytes",
  ]);
  const texts = [Deno.readTextFileSync(RULES), ...dashboardQueries()];
  const used = new Set(
    texts.flatMap((text) => text.match(/\b(?:redis|aikv)_\w+/g) ?? []),
  );
  assert.ok(used.size > 30);
  assert.deepEqual([...used].filter((name) => !names.has(name)), []);
});

Deno.test("a node reports its place in the in-sync set, and no text as a number", async () => {
  const text = await nodeMetricsText();
  for (
    const line of [
      "aikv_cluster_node_master 1",
      "aikv_cluster_node_in_sync 1",
      "aikv_cluster_min_in_sync 1",
      "aikv_cluster_format_error 0",
      "aikv_cluster_formats_held_back 0",
    ]
  ) assert.ok(text.includes(`\n${line}\n`), line);
  assert.doesNotMatch(text, /redis_cluster_(node_name|peers|format_error)/);
});
