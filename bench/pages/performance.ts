/**
 * The generated blocks of `docs/reference/performance.md`. Every release measures their rows
 * again. Each block also shows every row of its suite that loses.
 */

import { medianOf, ratioOf, type Row } from "../runner/results.ts";
import { groupTableOf, tablesOf } from "../runner/tables.ts";
import { applicationsChartOf, recallChartOf } from "./charts.ts";
import { rateChartOf } from "./paced_summary.ts";
import { type Block, isLoss, type Page } from "./page.ts";

const APPLICATIONS = [
  ...["sessions", "cache", "rate-limiter", "leaderboard", "job-queue"],
  ...["streams", "chat"],
];

/** For each engine, the workloads of the sweep with the highest steps. */
function steepestOf(rows: readonly Row[], machine?: string): string {
  const figures = ["cpuStep", "memoryStep"];
  const engines = Map.groupBy(rows, ({ label }) => label.includes("-lsm-"));
  const steepest = [...engines.values()].flatMap((some) =>
    figures.map((figure) =>
      some.reduce((a, b) =>
        medianOf(b.sides[0], figure) > medianOf(a.sides[0], figure) ? b : a
      )
    )
  );
  return tablesOf([...new Set(steepest)], machine, figures);
}

/** A line for each group of commands, and for each form that loses, the worst first. */
function groupsAndLossesOf(rows: readonly Row[], machine?: string): string {
  const losses = rows.filter(isLoss)
    .sort((a, b) => ratioOf(a)!.value - ratioOf(b)!.value)
    .map((row) => ({ ...row, label: `\`${row.label}\``, pipeline: undefined }));
  return `${groupTableOf(rows, machine)}\n\n${tablesOf(losses, machine, [])}`;
}

/** Each has the name of its suite. */
const BLOCKS: readonly Block[] = [
  {
    suite: "applications",
    workloads: APPLICATIONS,
    atBothDepths: APPLICATIONS,
    figures: ["cpuUs", "p99Ms", "p999Ms"],
    chart: {
      file: "applications",
      text: "Operations per second in the application workloads",
      draw: applicationsChartOf,
    },
  },
  { suite: "settings", workloads: ["all"], figures: ["perSecond"] },
  { suite: "commands", text: groupsAndLossesOf },
  {
    suite: "rates",
    workloads: [
      ...[200, 1000, 10_000, 30_000].map((rate) => `get-set-${rate}`),
      ...["common-1000", "tls", "info", "start"],
    ],
    figures: ["corePercent"],
    chart: {
      file: "rates",
      text: "CPU time and p99 against the rate",
      draw: rateChartOf,
    },
  },
  {
    suite: "libraries",
    workloads: ["bullmq", "socket-io", "rate-limiter", "sidekiq", "php"],
    figures: [],
  },
  {
    suite: "latency",
    workloads: ["insert", "expire"],
    figures: ["p50Ms", "p99Ms", "stallMs"],
  },
  {
    suite: "persistence",
    workloads: ["always", "snapshot"],
    atBothDepths: ["always"],
    figures: ["perSecond", "duration, s", "stallMs", "memory growth, %"],
  },
  {
    suite: "memory",
    workloads: ["strings"],
    figures: ["residentMib", "RSS per key, bytes"],
  },
  {
    suite: "compression",
    workloads: ["packages", "definitions", "characters", "random"],
    figures: ["records", "read, µs", "pipelined read, µs"],
  },
  {
    suite: "startup",
    workloads: ["idle"],
    figures: ["startMs", "CPU to start, ms", "residentMib"],
  },
  { suite: "footprint", workloads: ["memory-256", "lsm-256", "lsm-1024"] },
  { suite: "sweep", text: steepestOf },
  {
    suite: "buffers",
    workloads: ["slow-readers", "busy-readers", "slow-replica", "document"],
  },
  {
    suite: "lsm-device",
    workloads: [
      ...["get", "get-set", "set", "hget", "hset", "sismember"],
      ...["zrangebyscore", "zadd", "zadd-warm", "lpush-rpop"],
      ...["zrank", "zrangebyscore-aged", "zadd-aged"],
    ],
    atBothDepths: ["get", "set"],
    figures: ["perSecond"],
    needs: ["kvrocks"],
  },
  {
    suite: "replicas",
    workloads: ["idle", "get-set-1000", "bullmq", "one-client", "saturated"]
      .flatMap((name) => [`${name}-file`, `${name}-etcd`])
      .concat("sidekiq-file", "php-file")
      .concat("idle-tls", "one-client-tls", "saturated-tls"),
    atBothDepths: ["saturated-file", "saturated-etcd", "saturated-tls"],
    figures: ["corePercent", "cpuUs", "p50Ms"],
  },
  {
    suite: "forwarding",
    workloads: [
      ...["get", "set", "mget", "mset", "transaction", "script", "bullmq"],
      ...["direct-set", "direct-get"],
    ],
    atBothDepths: ["direct-set", "direct-get"],
    figures: [],
  },
  {
    suite: "shards",
    workloads: ["string", "list", "mget", "mset", "one-client", "tls"],
    atBothDepths: ["string", "list", "tls"],
    figures: ["messages", "socket calls", "lock waits", "retries", "syncs"],
  },
  {
    suite: "json",
    workloads: ["small", "medium", "large", "embedding"],
    figures: ["RSS per byte", "edit, µs", "filter, µs", "multiple of `SET`"],
  },
  {
    suite: "json-paths",
    workloads: ["1kb", "8kb"],
    labels: /nested number|nested string|increment|whole/,
  },
  {
    suite: "search-servers",
    workloads: ["fashion-mnist", "gcide", "updates"],
    labels: /: ef [12]0$|top 10$|^updates|mnist: indexing/,
    figures: ["recall", "CPU per vector, µs"],
    needs: ["python", "postgres"],
  },
  {
    suite: "search-vectors",
    workloads: ["fashion-mnist"],
    labels: /ef 20$|filter, ef 10$|1% filter/,
    needs: ["python"],
    chart: {
      file: "recall",
      text: "Queries per second against recall",
      draw: recallChartOf,
    },
  },
  {
    suite: "search-text",
    workloads: ["gcide"],
    labels: /top 10$|term, count$|indexing/,
    figures: ["CPU per document, µs", "index, MiB"],
    needs: ["lucene"],
  },
  {
    suite: "embedded",
    workloads: ["calls", "mock", "writes", "http"],
    labels: /^(?!`GET`,)/,
  },
];

export const PERFORMANCE_PAGE: Page = {
  name: "performance",
  blocks: Object.fromEntries(BLOCKS.map((block) => [block.suite, block])),
  showsLosses: true,
};
