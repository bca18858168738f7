/** LATENCY DOCTOR: what the spikes were, and what may help. */

import type { Services } from "../../framework/services.ts";
import type { LatencySeries } from "../../monitoring/stats/latency.ts";

/** Advice, with the events that it may help against. */
interface Advice {
  readonly events: readonly string[];
  readonly text: (services: Services) => string | undefined;
}

const ADVICES: readonly Advice[] = [
  {
    events: ["command"],
    text: ({ config, latency }) => {
      const slower = config.values.slowlogLogSlowerThan;
      const microseconds = latency.thresholdMs * 1000;
      if (slower >= 0 && slower <= microseconds) return undefined;
      return `The slow log misses some commands that exceed your latency threshold. To log them, run 'CONFIG SET slowlog-log-slower-than ${microseconds}'.`;
    },
  },
  {
    events: ["command"],
    text: () =>
      "Use SLOWLOG GET to find the slow commands. Split commands that touch many elements (KEYS, large ranges, large MSET or DEL), or replace them with SCAN and related commands.",
  },
  {
    events: ["fast-command"],
    text: () =>
      "Commands that are normally fast were slow: the process was starved of CPU time or paused for garbage collection. Reduce the load on the machine, check for noisy neighbours if it is a virtual machine, and compare with 'redis-cli --intrinsic-latency 100'.",
  },
  {
    events: ["command-batch"],
    text: () =>
      "Short commands that one client sent together took long in all. Send shorter pipelines, or check whether the process is starved of CPU time or waits for a disk.",
  },
  {
    events: ["expire-cycle"],
    text: () =>
      "Many keys expire at the same time, or some expiring keys are large. Add random jitter to the TTLs to spread them out.",
  },
  {
    events: ["eviction-cycle"],
    text: ({ config }) =>
      `Many keys were evicted at once. Lower 'maxmemory-eviction-tenacity' (currently ${config.values.maxmemoryEvictionTenacity}) to evict in smaller batches, and avoid lowering 'maxmemory' in large steps.`,
  },
];

/** Sums up the spikes of an event, in whole milliseconds. */
export function summaryText(
  { samples, max }: LatencySeries,
  nowMs: number,
): string {
  const meanOf = (values: readonly number[]): number =>
    Math.floor(values.reduce((sum, value) => sum + value) / values.length);
  const values = samples.map(({ milliseconds }) => milliseconds);
  const mean = meanOf(values);
  const deviation = meanOf(values.map((value) => Math.abs(mean - value)));
  const oldest = Math.min(...samples.map(({ time }) => time));
  const seconds = Math.max(1, Math.floor(nowMs / 1000) - oldest);
  const period = (seconds / samples.length).toFixed(2);
  return `spikes ${samples.length}, one per ${period} s; mean ${mean} ms (+/- ${deviation}), longest ever ${max} ms.`;
}

/** The report, as a text of lines. */
export function latencyReport(services: Services): string {
  const { latency, clock } = services;
  const { events } = latency;
  if (events.size === 0) {
    return latency.thresholdMs === 0
      ? "Latency monitoring is disabled and no events are recorded. To enable it, run 'CONFIG SET latency-monitor-threshold <milliseconds>'.\n"
      : "No latency spikes were observed since monitoring was enabled or reset.\n";
  }
  const nowMs = clock.nowMs();
  const lines = ["Latency spikes were observed in this instance:", ""];
  let number = 0;
  for (const [event, series] of events) {
    lines.push(`${++number}. ${event}: ${summaryText(series, nowMs)}`);
  }
  const advices = ADVICES.filter((advice) =>
    advice.events.some((event) => events.has(event))
  ).map((advice) => advice.text(services)).filter((text) => text !== undefined);
  if (advices.length > 0) {
    lines.push("", "Recommendations:", "");
    for (const advice of advices) lines.push(`- ${advice}`);
  }
  return `${lines.join("\n")}\n`;
}
