/// <reference lib="dom" />
/** How the server does, at a glance: the last minutes, and what is wrong. */

import { useEffect, useState } from "preact/hooks";
import { keyCounts, keyCountTitle } from "../keys/databases.ts";
import {
  formatBytes,
  formatCount,
  formatDuration,
  formatPercent,
} from "../keys/format.ts";
import { Chart, type Line } from "../overview/chart.tsx";
import { type History, historyOf, PACES_MS } from "../overview/history.ts";
import { type Info, numberOf } from "../overview/info.ts";
import { tierFacts } from "../overview/tiers.ts";
import { formatMicroseconds, formatRate } from "../overview/units.ts";
import { warningsOf } from "../overview/warnings.ts";
import type { Session } from "../session.ts";
import { type KeyScope, statusOf } from "../status/server_status.ts";

const SPANS = [60, 300, 600];
/** Commands that have a line of their own, the busiest. */
const COMMANDS_MAX = 5;
/** Share of all calls below which a command has none: the console's own, mostly. */
const SHARE_MIN = 0.01;
/** Between two looks at figures and names: faster, nobody could read them. */
const FIGURES_MS = 1000;

const LATENCY: readonly Line[] = ["p50", "p99", "max"].map((label, index) => ({
  label,
  of: ({ latency }) => latency[index],
}));
const MEMORY: readonly Line[] = [
  { label: "used", of: ({ memory }) => memory },
  { label: "RSS", of: ({ memoryRss }) => memoryRss },
];
const CLIENTS: readonly Line[] = [
  { label: "connected", of: ({ clients }) => clients },
  { label: "blocked", of: ({ blockedClients }) => blockedClients },
];
const LOOKUPS: readonly Line[] = [
  { label: "hits", of: ({ hits }) => hits },
  { label: "misses", of: ({ misses }) => misses },
];
const NETWORK: readonly Line[] = [
  { label: "in", of: ({ inputBytes }) => inputBytes },
  { label: "out", of: ({ outputBytes }) => outputBytes },
];

/** The total, and the commands with most calls in what is kept. */
function commandLines(history: History): Line[] {
  const calls = new Map<string, number>();
  for (const { byCommand } of history.samples) {
    for (const [name, rate] of byCommand) {
      calls.set(name, (calls.get(name) ?? 0) + rate);
    }
  }
  const total = [...calls.values()].reduce((sum, rate) => sum + rate, 0);
  const busiest = [...calls].filter(([, rate]) => rate >= SHARE_MIN * total)
    .sort(([, a], [, b]) => b - a).slice(0, COMMANDS_MAX).map(([name]) => name)
    .sort();
  return [
    { label: "all", of: ({ commands }) => commands },
    ...busiest.map((name): Line => ({
      label: name.replace("|", " "),
      of: ({ byCommand }) => byCommand.get(name) ?? 0,
    })),
  ];
}

export function Overview({ session }: { session: Session }) {
  const history = historyOf(session);
  const [seconds, setSeconds] = useState(SPANS[1]);
  const [, setPace] = useState(history.paceMs);
  const [, setShownMs] = useState(0);
  useEffect(
    () =>
      history.follow(() =>
        setShownMs((shownMs) =>
          performance.now() - shownMs < FIGURES_MS * 0.9
            ? shownMs
            : performance.now()
        )
      ),
    [history],
  );
  const common = { history, seconds };
  return (
    <>
      <header class="toolbar">
        <h1>Overview</h1>
        <label>
          Last{" "}
          <select
            value={seconds}
            onChange={(event) => setSeconds(Number(event.currentTarget.value))}
          >
            {SPANS.map((span) => (
              <option key={span} value={span}>{span / 60} min</option>
            ))}
          </select>
        </label>
        <label>
          every{" "}
          <select
            value={history.paceMs}
            onChange={(event) => {
              history.paceMs = Number(event.currentTarget.value);
              setPace(history.paceMs);
            }}
          >
            {PACES_MS.map((pace) => (
              <option key={pace} value={pace}>{pace / 1000} s</option>
            ))}
          </select>
        </label>
      </header>
      {history.problem && <p class="bad" role="alert">{history.problem}</p>}
      {history.info && (
        <Figures info={history.info} scope={statusOf(session).keyScope} />
      )}
      <div class="charts">
        <Chart
          title="Commands per second"
          lines={commandLines(history)}
          format={formatRate}
          steps="counts"
          {...common}
        />
        <Chart
          title="Command latency"
          lines={LATENCY}
          format={formatMicroseconds}
          steps="orders"
          {...common}
        />
        <Chart
          title="Memory"
          lines={MEMORY}
          format={formatBytes}
          steps="bytes"
          {...common}
        />
        <Chart
          title="Clients"
          lines={CLIENTS}
          format={formatRate}
          steps="counts"
          {...common}
        />
        <Chart
          title="Key lookups per second"
          lines={LOOKUPS}
          format={formatRate}
          steps="counts"
          {...common}
        />
        <Chart
          title="Network traffic per second"
          lines={NETWORK}
          format={formatBytes}
          steps="bytes"
          {...common}
        />
      </div>
    </>
  );
}

/** Facts that need no chart, and warnings. */
function Figures({ info, scope }: { info: Info; scope: KeyScope }) {
  const keys = [...keyCounts(info).values()].reduce(
    (sum, count) => sum + count,
    0,
  );
  const hits = numberOf(info, "keyspace_hits");
  const lookups = hits + numberOf(info, "keyspace_misses");
  const limit = numberOf(info, "aikv_maxmemory_effective");
  const facts: [name: string, value: string][] = [
    [keyCountTitle(info), formatCount(keys)],
    [
      "Memory",
      formatBytes(numberOf(info, "used_memory")) +
      (limit > 0 ? ` of ${formatBytes(limit)}` : ""),
    ],
    ...tierFacts(info),
    ["Hit ratio", lookups > 0 ? formatPercent(hits / lookups) : "–"],
    ["Expired keys", formatCount(numberOf(info, "expired_keys"))],
    ["Evicted keys", formatCount(numberOf(info, "evicted_keys"))],
    ["Role", info.get("role") === "slave" ? "replica" : "master"],
    ["Uptime", formatDuration(numberOf(info, "uptime_in_seconds"))],
    ["Version", info.get("aikv_version") ?? info.get("redis_version") ?? ""],
  ];
  return (
    <>
      <dl class="facts">
        {facts.map(([name, value]) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd>{value}</dd>
          </div>
        ))}
      </dl>
      {scope !== "server" && (
        <p class="soft">
          These metrics cover this cluster node only.
          {scope === "cluster" &&
            " The Keys screen lists the keys of the whole cluster, because cluster-forward is on."}
        </p>
      )}
      {warningsOf(info).map((warning) => (
        <p key={warning} class="warn">{warning}</p>
      ))}
    </>
  );
}
