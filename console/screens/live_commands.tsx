/// <reference lib="dom" />
/** Every command that the server runs, as it runs them, for a while. */

import { useEffect, useMemo, useState } from "preact/hooks";
import { parseClients } from "../clients/clients.ts";
import { formatCount, formatDuration } from "../keys/format.ts";
import { usePolling } from "../polling.ts";
import type { Session } from "../session.ts";
import { CommandTap, type MonitorLimits } from "../taps/command_tap.ts";
import {
  matches,
  type Monitored,
  type MonitorFilter,
} from "../taps/monitored.ts";
import { useChanges } from "../taps/use_changes.ts";
import { LongText } from "./taps/long_text.tsx";
import { Refusal } from "./taps/refusal.tsx";
import { type TapColumn, TapLog } from "./taps/tap_log.tsx";
import { formatTime } from "./taps/time.ts";

const SECONDS = [10, 60, 600];
const COMMANDS = [10_000, 100_000, 1_000_000];

export function LiveCommands({ session }: { session: Session }) {
  const live = useMemo(() => new CommandTap(session), [session]);
  const [limits, setLimits] = useState<MonitorLimits>({
    seconds: SECONDS[1],
    commands: COMMANDS[1],
  });
  const [filter, setFilter] = useState(live.filter);
  const names = useClientNames(session, live.isRunning);
  useChanges(live);
  useEffect(() => () => live.stop(), [live]);
  live.filter = filter;
  return (
    <div class="taps">
      <header class="toolbar">
        <h1>Live commands</h1>
        {live.isRunning
          ? (
            <button type="button" class="primary" onClick={() => live.stop()}>
              Stop
            </button>
          )
          : (
            <button
              type="button"
              class="primary"
              onClick={() => live.start(limits)}
            >
              Start
            </button>
          )}
        <Limits
          limits={limits}
          isFixed={live.isRunning}
          onChange={setLimits}
        />
        <span role="status">
          {live.isRunning ? "Running." : !live.isRefused && live.outcome}
        </span>
      </header>
      <Refusal
        problem={live.isRefused ? live.outcome : ""}
        user={session.user}
        what="monitor commands"
      />
      <Filter
        filter={filter}
        live={live}
        names={names}
        onChange={setFilter}
      />
      <TapLog
        tap={live.tap}
        noun="commands"
        columns={columnsOf(names)}
        isShown={(command) => matches(filter, command)}
        empty={
          <p class="soft">
            {live.isRunning
              ? "Waiting for a command…"
              : "Press Start to see every command that the server runs, with its client. This uses MONITOR, which can cut a busy server's throughput by more than half, so it stops at the limits above or when you leave this screen."}
          </p>
        }
      />
    </div>
  );
}

function columnsOf(
  names: ReadonlyMap<string, string>,
): readonly TapColumn<Monitored>[] {
  return [
    {
      title: "Time",
      class: "tap-time",
      cell: ({ timeMs }) => formatTime(timeMs),
    },
    {
      title: "Client",
      class: "tap-source",
      cell: ({ client, database }) => (
        <>
          {names.get(client) ?? client}{" "}
          {database !== "0" && <span class="soft">db {database}</span>}
        </>
      ),
    },
    {
      title: "Command",
      class: "tap-text",
      cell: ({ text }) => <LongText text={text} />,
    },
  ];
}

/** Names that clients gave themselves, by address. */
function useClientNames(
  session: Session,
  isRunning: boolean,
): ReadonlyMap<string, string> {
  const { value } = usePolling(
    async () => {
      const clients = parseClients(
        String(await session.call("CLIENT", "LIST")),
      );
      return new Map(
        clients.filter(({ name }) => name !== "")
          .map(({ address, name }) => [address, name]),
      );
    },
    isRunning ? 5000 : 0,
    [session],
  );
  return value ?? new Map();
}

function Limits({ limits, isFixed, onChange }: {
  limits: MonitorLimits;
  isFixed: boolean;
  onChange: (limits: MonitorLimits) => void;
}) {
  return (
    <span>
      for at most{" "}
      <select
        aria-label="Time"
        value={limits.seconds}
        disabled={isFixed}
        onChange={(event) =>
          onChange({ ...limits, seconds: Number(event.currentTarget.value) })}
      >
        {SECONDS.map((each) => (
          <option key={each} value={each}>{formatDuration(each)}</option>
        ))}
      </select>{" "}
      and{" "}
      <select
        aria-label="Number of commands"
        value={limits.commands}
        disabled={isFixed}
        onChange={(event) =>
          onChange({ ...limits, commands: Number(event.currentTarget.value) })}
      >
        {COMMANDS.map((each) => (
          <option key={each} value={each}>{formatCount(each)} commands</option>
        ))}
      </select>
    </span>
  );
}

function Filter({ filter, live, names, onChange }: {
  filter: MonitorFilter;
  live: CommandTap;
  names: ReadonlyMap<string, string>;
  onChange: (filter: MonitorFilter) => void;
}) {
  const describe = (client: string) =>
    names.has(client) ? `${names.get(client)} (${client})` : client;
  return (
    <div class="toolbar">
      <input
        type="search"
        class="taps-name"
        aria-label="Filter commands"
        placeholder="Filter, for example: set user:1"
        value={filter.text}
        onInput={(event) =>
          onChange({ ...filter, text: event.currentTarget.value })}
      />
      <select
        aria-label="Client"
        value={filter.client}
        onChange={(event) =>
          onChange({ ...filter, client: event.currentTarget.value })}
      >
        <option value="">All clients</option>
        {[...live.clients].map((client) => (
          <option key={client} value={client}>{describe(client)}</option>
        ))}
      </select>
      <select
        aria-label="Database"
        value={filter.database}
        onChange={(event) =>
          onChange({ ...filter, database: event.currentTarget.value })}
      >
        <option value="">All databases</option>
        {[...live.databases].sort().map((database) => (
          <option key={database} value={database}>Database {database}</option>
        ))}
      </select>
    </div>
  );
}
