/// <reference lib="dom" />
/** Commands that took long, and why. */

import { useMemo, useState } from "preact/hooks";
import { ConfirmButton } from "../confirm_button.tsx";
import { formatMicroseconds } from "../overview/units.ts";
import { usePolling } from "../polling.ts";
import type { Session } from "../session.ts";
import { type Column, SortableTable } from "../sortable_table.tsx";
import { readSlowLog, type SlowCommand } from "../slowlog/entries.ts";
import { Reasons } from "../slowlog/reasons.ts";

const ENTRIES_MAX = 128;
const PAUSE_MS = 3000;
const THRESHOLDS_US = [1000, 10_000, 100_000, 1_000_000];

export function SlowLog({ session }: { session: Session }) {
  const reasons = useMemo(() => new Reasons(session), [session]);
  const { value, problem, refresh } = usePolling(
    async () => {
      const entries = await readSlowLog(session, ENTRIES_MAX);
      return { entries, why: await reasons.explain(entries) };
    },
    PAUSE_MS,
    [session],
  );
  const columns: Column<SlowCommand>[] = [
    {
      title: "Time",
      value: ({ id }) => id,
      cell: ({ time }) => showMoment(new Date(time * 1000)),
      class: "number",
    },
    {
      title: "Duration",
      value: ({ microseconds }) => microseconds,
      cell: ({ microseconds }) => formatMicroseconds(microseconds),
      class: "number",
    },
    {
      title: "Command and likely cause",
      cell: (entry) => (
        <>
          <code>{entry.args.join(" ")}</code>
          <br />
          <span class="soft">{value?.why.get(entry.id)}</span>
          <span class="soft narrow-only">Client: {clientOf(entry)}</span>
        </>
      ),
      class: "long",
    },
    {
      title: "Client",
      value: ({ client }) => client,
      cell: clientOf,
      class: "wide-only",
    },
  ];
  return (
    <>
      <header class="toolbar">
        <h1>Slow log</h1>
        <Threshold session={session} />
        {value !== undefined && value.entries.length > 0 && (
          <ConfirmButton
            label="Clear"
            question="Clear the slow log?"
            onConfirm={() =>
              session.call("SLOWLOG", "RESET").then(refresh, refresh)}
          />
        )}
      </header>
      {problem && <p class="bad" role="alert">{problem}</p>}
      {value?.entries.length === 0 && <p>The slow log is empty.</p>}
      {value !== undefined && value.entries.length > 0 && (
        <SortableTable
          columns={columns}
          rows={value.entries}
          keyOf={({ id }) => id}
          first="Time"
        />
      )}
    </>
  );
}

function clientOf({ client, clientName }: SlowCommand): string {
  return clientName || client;
}

/** The time of day, and the date unless it is today. */
function showMoment(time: Date): string {
  const day = time.toLocaleDateString();
  const clock = time.toLocaleTimeString();
  return day === new Date().toLocaleDateString() ? clock : `${day} ${clock}`;
}

/** From which time on commands are kept. */
function Threshold({ session }: { session: Session }) {
  const [problem, setProblem] = useState("");
  const option = "slowlog-log-slower-than";
  const { value, refresh } = usePolling(
    async () => {
      const reply = await session.call("CONFIG", "GET", option);
      return reply instanceof Map ? Number(reply.get(option)) : undefined;
    },
    0,
    [session],
  );
  // Not everybody may ask for it.
  if (value === undefined) return null;
  const choices = [...new Set([...THRESHOLDS_US, value])].sort((a, b) => a - b);
  const choose = async (event: Event) => {
    const chosen = (event.currentTarget as HTMLSelectElement).value;
    await session.call("CONFIG", "SET", option, chosen)
      .then(() => setProblem(""), (error) => setProblem(error.message));
    await refresh();
  };
  return (
    <label>
      Log commands slower than{" "}
      <select value={value} onChange={choose}>
        {choices.map((each) => (
          <option key={each} value={each}>
            {each < 0 ? "(off)" : formatMicroseconds(each)}
          </option>
        ))}
      </select>
      <span class="bad" role="alert">{problem}</span>
    </label>
  );
}
